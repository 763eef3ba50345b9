import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const spin = (ms) => {
  for (const until = Date.now() + ms; Date.now() < until;);
};

for (const read of [() => process.hrtime.bigint(), () => performance.now()]) {
  const [first, second] = [read(), read()];
  console.log('advances', second > first);
}

const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const client = connect(server.address().port, '127.0.0.1').setNoDelay();
const [[peer]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);

/**
 * Prints the order in which the event loop handles events that became ready during a long callback.
 */
function afterBlocking(label, done) {
  const order = [];
  const note = (what) => () => order.push(what) === 3 && done(console.log(label, order));
  peer.once('data', note('data'));
  client.write('x');
  setTimeout(note('timer'), 20);
  spin(60);
  setImmediate(note('immediate'));
}

await new Promise((done) => {
  client.once('data', () => afterBlocking('in I/O', done));
  peer.write('x');
});
await new Promise((done) => setTimeout(afterBlocking, 5, 'in a timer', done));
await new Promise((done) => setImmediate(afterBlocking, 'in an immediate', done));
client.destroy();
server.close();
