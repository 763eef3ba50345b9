import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { gzipSync } from 'node:zlib';

let connections = 0;
const server = http.createServer(async (request, response) => {
  const { url, method, headers } = request;
  const body = Buffer.concat(await request.toArray());
  if (url === '/hang') return;
  if (url === '/reset') return request.socket.destroy();
  if (url === '/moved') return response.writeHead(307, { location: '/there' }).end();
  if (url === '/empty') return response.writeHead(204).end();
  if (url === '/gzip') return response.setHeader('content-encoding', 'gzip').end(gzipSync('small'));
  if (url === '/cut') return response.write('part', () => setTimeout(() => response.destroy(), 20));
  if (url === '/parts')
    return response.write('one ', () => setTimeout(() => response.end('two'), 5));
  response.writeHead(url === '/missing' ? 404 : 200, { 'x-reply': ['a', 'b'] });
  const { host: _, ...others } = headers;
  response.end(JSON.stringify([method, url, String(body), Object.entries(others).sort()]));
});
server.on('connection', () => connections++).listen(0, '127.0.0.1');
await once(server, 'listening');
const base = `http://127.0.0.1:${server.address().port}`;

for (const path of ['/a', '/parts']) {
  const [response] = await once(http.get(base + path), 'response');
  console.log(response.statusCode, (await response.toArray()).join(''), connections);
  await new Promise((done) => setImmediate(done));
}

const show = async (path, init) => {
  try {
    const response = await fetch(typeof path === 'string' ? base + path : path, init);
    const { status, statusText, ok, redirected, headers, url } = response;
    console.log(
      status,
      statusText,
      ok,
      redirected,
      url.replace(/.*:\d+/, ''),
      headers.get('x-reply'),
    );
    console.log(await response.text(), response.bodyUsed, response instanceof Response);
  } catch (error) {
    console.log(error.name, error.message, error.cause instanceof Error);
  }
};
await show('/b?q=é#hash');
await show('/missing', { method: 'put', body: 'é', headers: { 'X-One': '1' } });
await show('/c', { method: 'POST', body: Buffer.from('bytes'), headers: [['accept', 'a/b']] });
await show('/d', { method: 'POST', body: new URLSearchParams({ a: '1' }) });
await show('/plain', { method: 'PUT', body: 'é', headers: { 'X-One': '1', Accept: 'a/b' } });
await show('/plain', { method: 'DELETE' });
await show('/plain', { method: 'DELETE', body: 'x' });
await show('/e', { method: 'POST' });
await show('/e', { method: 'PATCH' });
await show('/e', { method: 'PATCH', redirect: 'error' });
await show('/e', { method: 'DELETE', body: '' });
await show('/stream', {
  method: 'POST',
  body: ReadableStream.from([Buffer.from('a'), Buffer.from('é')]),
  duplex: 'half',
});
await show('/f', { body: 'not allowed' });
await show(new Request(`${base}/g`, { method: 'DELETE' }));
await show('/moved', { method: 'POST', body: 'again' });
await show('/moved', { redirect: 'manual' });
for (const path of ['/empty', '/gzip', '/parts', '/reset', '/cut']) await show(path);
await show('/hang', { signal: AbortSignal.timeout(50) });
await show('/h', { signal: AbortSignal.abort() });

const response = await fetch(`${base}/parts`);
const copy = response.clone();
console.log(Buffer.concat(await Array.fromAsync(response.body)).toString(), await copy.bytes());
await copy.json().catch((error) => console.log(error.name));
const used = await fetch(`${base}/missing`);
console.log((await used.json())[1], used.type, [...used.headers.keys()].includes('x-reply'));
await used.arrayBuffer().catch((error) => console.log(error.name));
await show('/head', { method: 'HEAD' });

// Responses as other servers frame them, each sent in two parts.
const ok = 'HTTP/1.1 200 OK\r\n';
const framings = [
  'HTTP/1.0 200\r\n\r\nuntil the end',
  `HTTP/1.1 103 Early Hints\r\n\r\n${ok}x-reply:  c\r\nContent-Length: 2\r\n\r\nok`,
  `${ok}Transfer-Encoding: chunked\r\n\r\nA;x=y\r\n0123456789\r\n1\r\n!\r\n0\r\nx-sum: 1\r\n\r\n`,
  `${ok}Content-Length: 9\r\n\r\nshort`,
  `${ok}Content-Length: many\r\n\r\n`,
  'not HTTP at all\r\n\r\n',
];
for (const text of framings) {
  const raw = net.createServer((socket) => {
    socket.on('error', () => {});
    const rest = () => socket.end(text.slice(-7));
    socket.once('data', () => socket.write(text.slice(0, -7), () => setTimeout(rest, 2)));
  });
  await once(raw.listen(0, '127.0.0.1'), 'listening');
  await show(new URL(`http://127.0.0.1:${raw.address().port}/raw`));
  raw.close();
}
server.close();
server.closeAllConnections();
await once(server, 'close');
await new Promise((done) => setTimeout(done, 50));
await show('/gone');
