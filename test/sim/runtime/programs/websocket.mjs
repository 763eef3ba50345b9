import { once } from 'node:events';
import { WebSocket, WebSocketServer } from 'ws';

const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
server.on('connection', (socket) => socket.on('message', (data) => socket.send(`${data.length}`)));
await once(server, 'listening');
const url = `ws://127.0.0.1:${server.address().port}`;

const client = new WebSocket(url);
await once(client, 'open');
for (const message of ['short', Buffer.alloc(300_000)]) {
  client.send(message);
  console.log(String((await once(client, 'message'))[0]));
}
client.ping('alive');
console.log(String(await once(client, 'pong')));
client.close(4000, 'done');
console.log((await once(client, 'close')).map(String));

const dropped = new WebSocket(url);
await once(dropped, 'open');
for (const socket of server.clients) socket.terminate();
console.log((await once(dropped, 'close'))[0]);
server.close();
