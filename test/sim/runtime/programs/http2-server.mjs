// What gRPC needs of an HTTP/2 server.
import { once } from 'node:events';
import { connect, constants, createServer } from 'node:http2';

const server = createServer({ settings: { maxConcurrentStreams: 2 } }).listen(0, '127.0.0.1');
await once(server, 'listening');
const client = connect(`http://127.0.0.1:${server.address().port}`);
const [{ maxConcurrentStreams }] = await once(client, 'remoteSettings');
console.log(maxConcurrentStreams);

async function call(body, serve) {
  const request = client.request({ ':method': 'POST', ':path': '/call' });
  const seen = { bytes: 0 };
  request.on('response', (headers) => Object.assign(seen, { status: headers[':status'] }));
  request.on('trailers', ({ result }) => Object.assign(seen, { result }));
  request.on('data', ({ length }) => Object.assign(seen, { bytes: seen.bytes + length }));
  request.end(body);
  const [stream, headers] = await once(server, 'stream');
  serve(stream, request);
  await Promise.all([once(request, 'close'), once(stream, 'close')]);
  console.log(headers[':path'], seen, stream.rstCode);
}

await call(Buffer.alloc(300_000), (stream) => {
  stream.respond({}, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ result: 'done' })).pipe(stream);
});
await call('unread', (stream) => stream.respond({ ':status': 404 }, { endStream: true }));
await call('no content', (stream) => stream.resume().respond({ ':status': 204 }));
await call('closed early', (stream) => stream.resume().end(Buffer.alloc(200_000)).close());
await call('cancelled', (_, request) => request.close(constants.NGHTTP2_CANCEL));
client.once('goaway', (code, lastId) => console.log('goaway', code, lastId));
await call('during a shutdown', (stream) => {
  stream.session.close();
  setTimeout(() => stream.resume().end('last'), 20);
});

const second = connect(`http://127.0.0.1:${server.address().port}`);
await once(second, 'remoteSettings');
await new Promise((resolve) => second.ping(resolve));
second.request().on('error', () => {});
const [doomed] = await once(server, 'stream');
doomed.on('error', () => {}).session.destroy(new Error('broken'));
const [{ message }] = await once(second, 'error');
console.log(message);
server.close(() => console.log('closed'));
