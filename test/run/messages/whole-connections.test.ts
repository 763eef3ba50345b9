/** With `framing: connection`, the end of a connection delimits its only message. */

import assert from 'node:assert/strict';
import { LiveDecoder } from '#src/run/messages/live';
import { recordingOf } from '#src/run/messages/propose/recording';
import { bytesOf, decoded } from './support.ts';

/** Every prefix of these messages is valid too, so only its end says how many entries one has. */
const decoder = (input) => {
  const { kind, hex } = JSON.parse(input);
  assert.equal(kind, 'message');
  const [tag, ...entries] = Buffer.from(hex, 'hex');
  return { line: JSON.stringify({ type: tag === 0xc1 ? 'Append' : 'Ack', count: entries.length }) };
};
const format = { framing: 'connection', decoder } as const;
const [there, back] = [
  { from: 'a', to: 'b' },
  { from: 'b', to: 'a' },
];

function watched() {
  const seen = [];
  const live = new LiveDecoder(format, ({ label, fields, request, isUndecoded }) => {
    const text = isUndecoded ? '?' : `${label} ${Object(fields).count}`;
    if (!isUndecoded) seen.push(`sent ${text}${request ? ` to ${Object(request).text}` : ''}`);
    return { text, arrive: () => seen.push(`arrived ${text}`) };
  });
  return { live, seen };
}

describe('a connection that is one message', () => {
  it('is sent at its end, and arrives with its last write', () => {
    const { live, seen } = watched();
    const [first, last] = [
      [0xc1, 1],
      [2, 3],
    ].map((part) => live.onWrite(there, bytesOf(part), seen));
    first();
    assert.deepEqual(seen, []);
    live.onEnd(seen, false);
    last();
    assert.deepEqual([seen, live.undecoded()], [['sent Append 3', 'arrived Append 3'], []]);
  });

  it('is undecoded while its receiver can read it before its end', () => {
    const { live, seen } = watched();
    live.onWrite(there, bytesOf([0xc1, 1]), seen)();
    assert.deepEqual(seen, ['arrived ?']);
    live.onWrite(back, bytesOf([0xc1]), seen, true);
    live.onEnd(seen, true);
    live.onEnd(seen, false);
    assert.deepEqual(seen.slice(1), [
      'sent Append 1',
      'arrived Append 1',
      'sent Append 0 to Append 1',
    ]);
    assert.match(live.undecoded().join(), /before the end of its connection/);
  });

  it('leaves HTTP to its own framing', () => {
    const { live, seen } = watched();
    const body = '{"type":"Ping","count":7}';
    const request = `POST /raft HTTP/1.1\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    live.onWrite(there, bytesOf(request), seen);
    assert.match(seen.join(), /^sent .*7$/);
  });

  it('ends with its last write in a recording, and in a report', async () => {
    const writes = [1, 2, 1].map((connection, i) => ({
      ...there,
      connection,
      isResponse: false,
      bytes: bytesOf(i < 2 ? [0xc1, 1] : [2, 3]),
    }));
    const { messages, undecoded } = recordingOf(writes, format);
    assert.deepEqual(
      [messages.map(({ message }) => Object(message.fields).count), undecoded],
      [[1, 3], []],
    );
    const shown = await decoded(bytesOf([0xc1], Buffer.alloc(40, 0xc1)), {
      sizes: [7],
      format: { framing: 'connection' },
    });
    assert.equal(shown.messages.length, 1);
  });
});
