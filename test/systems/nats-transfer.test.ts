import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { nats } from '#src/systems/nats/nats';

/** Returns the requests to a server that responds to a preferred successor with this error. */
async function requestsOfTransfer(description?: string) {
  const requests = [];
  await using server = createServer((socket) => {
    socket.write('INFO {"max_payload":1000,"headers":true,"version":"2.10.0"}\r\n');
    let inbox = '';
    const lines = createInterface({ input: socket, crlfDelay: Infinity });
    lines.on('error', () => undefined);
    lines.on('line', (line) => {
      if (line === 'PING') socket.write('PONG\r\n');
      if (line.startsWith('PUB')) inbox = line.split(' ')[2];
      if (!line.startsWith('{')) return;
      requests.push(JSON.parse(line));
      const body = JSON.stringify(description && line !== '{}' ? { error: { description } } : {});
      socket.write(`MSG ${inbox} 1 ${body.length}\r\n${body}\r\n`);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = { host: '127.0.0.1', port: server.address().port };
  await nats.transfer({ node: 'n2' }, { listen: { client } });
  return requests;
}

describe('a leadership transfer in NATS', () => {
  it('omits its successor only for a server that cannot take one', async () => {
    const named = { placement: { preferred: 'n2' } };
    assert.deepEqual(await requestsOfTransfer(), [named]);
    assert.deepEqual(await requestsOfTransfer('bad request'), [named, {}]);
    await assert.rejects(requestsOfTransfer('stream is offline'), /offline/);
  });
});
