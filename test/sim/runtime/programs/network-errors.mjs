import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

const attempt = (work) =>
  Promise.try(work).then(console.log, (error) => console.log(error.name, error.code));

let requests = 0;
const server = http.createServer((request, response) => {
  requests += 1;
  request.resume().on('end', () => response.writeHead(Number(request.url.slice(1))).end('body'));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const url = `http://127.0.0.1:${server.address().port}`;

for (const status of [400, 401, 407, 408, 421, 425, 429, 503]) {
  for (const init of [{}, { method: 'POST', body: 'x' }]) {
    requests = 0;
    await attempt(async () => (await fetch(`${url}/${status}`, init)).text());
    console.log(status, init.method, requests);
  }
}
for (const read of ['text', 'arrayBuffer']) {
  const controller = new AbortController();
  const response = await fetch(`${url}/200`, { signal: controller.signal });
  await delay(20);
  controller.abort(new DOMException('late', 'TimeoutError'));
  await attempt(() => response[read]());
}
// No connection is attempted.
await fetch('http://127.0.0.1:6000/').catch((error) => console.log(error.cause.message));

await attempt(() => server.listen(0, '127.0.0.1'));
await attempt(() => net.createServer().listen(70_000, '127.0.0.1'));
// Reserved for documentation, so no interface has it.
await attempt(() => once(net.createServer().listen(0, '192.0.2.1'), 'listening'));
server.close();
server.closeAllConnections();

const closing = net.createServer((socket) => socket.end()).listen(0, '127.0.0.1');
await once(closing, 'listening');
const socket = net.connect(closing.address().port, '127.0.0.1').resume();
await once(socket, 'close');
socket.write('late', (error) => console.log(error.code));
closing.close();
