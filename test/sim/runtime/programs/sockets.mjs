import { once } from 'node:events';
import net from 'node:net';

const listen = async (handle, options = {}) => {
  const server = net.createServer(options, handle).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return [server, { host: '127.0.0.1', port: server.address().port }];
};
const closed = (emitter) => new Promise((done) => emitter.once('close', done));
const eventsOf = async (socket) => {
  const seen = [];
  for (const name of ['connect', 'end', 'timeout']) socket.on(name, () => seen.push(name));
  socket.on('error', (error) => seen.push(error.code));
  socket.resume();
  seen.push(`close ${await closed(socket)}`);
  return seen.join(' ');
};

const [echo, echoAt] = await listen((socket) => socket.pipe(socket));
const client = new net.Socket().setEncoding('utf8');
client.connect(echoAt.port, echoAt.host).end('héllo');
console.log(client.readyState, (await client.toArray()).join(''), client.bytesRead);
const [taken] = await once(net.createServer().listen(echoAt), 'error');
console.log(taken.code, client instanceof net.Socket);

const large = net.connect(echoAt);
console.log(large.write(Buffer.alloc(20_000_000)), (await once(large.resume(), 'drain')).length);
await closed(large.end());
console.log(large.bytesRead, large.bytesWritten);

const idle = net.connect({ ...echoAt, timeout: 300 }).on('timeout', () => idle.destroy());
console.log(await eventsOf(idle));
await closed(echo.close());
console.log(echo.listening, await eventsOf(net.connect(echoAt)));

const [half, halfAt] = await listen(
  (socket) => socket.resume().on('end', () => setTimeout(() => socket.end('after the end'), 5)),
  { allowHalfOpen: true },
);
console.log(String(await net.connect(halfAt).end().toArray()));
half.close();

const [rude, rudeAt] = await listen((socket) => socket.on('data', () => socket.resetAndDestroy()));
const victim = net.connect(rudeAt);
victim.write('x');
console.log(await eventsOf(victim));
rude.unref();
