/** A decoder that splits a stream without lengths, during a run. */

import assert from 'node:assert/strict';
import { LiveDecoder } from '#src/run/messages/live';
import { assertReads, bytesOf, read } from './support.ts';

const hello = bytesOf([0xf7, 9, 9]);
const vote = (term) => bytesOf([0xf1, term], Buffer.alloc(30));
const ack = (term) => bytesOf([0xf2, term]);
const sizes = { 247: 3, 241: 32, 242: 2, 243: 300_000 };
const types = { 247: 'Hello', 241: 'Vote', 242: 'Ack', 243: 'Snapshot' };

/** Like a user's decoder, it reads a stream from its start. `inputs` collects their sizes. */
function decoderOf({ needsHello = false, messageOf = (one) => one, inputs = [] } = {}) {
  return (input) => {
    const { kind, hex, isResponse, from } = JSON.parse(input);
    const bytes = Buffer.from(hex, 'hex');
    inputs.push(bytes.length);
    assert.equal(from, isResponse ? 'b' : 'a');
    if (kind !== 'stream' || (needsHello && bytes[0] !== hello[0])) return { line: '' };
    const list = [];
    for (let at = 0; at + sizes[bytes[at]] <= bytes.length; at += sizes[bytes[at]]) {
      const message = messageOf({ type: types[bytes[at]], term: bytes[at + 1] });
      list.push({ length: sizes[bytes[at]], message });
    }
    return { line: JSON.stringify(list) };
  };
}

/** The labels that the sink gets once all writes have arrived, with `?` for undecoded traffic. */
function arrived(writes, decoder): string[] {
  const labels = [];
  const live = new LiveDecoder({ decoder }, ({ label, isUndecoded }) => ({
    arrive: () => labels.push(isUndecoded ? '?' : label),
  }));
  const arrivals = writes.map((bytes) => live.onWrite({ from: 'a', to: 'b' }, bytes, writes));
  for (const arrive of arrivals) arrive?.();
  return labels;
}

describe('a decoder without `framing`', () => {
  it('splits messages after a handshake, however they are written', () => {
    const decoder = decoderOf({ needsHello: true });
    const expected = ['Hello term=9', 'Vote term=1', 'Ack term=2', 'Vote term=3'];
    assertReads([bytesOf(hello, vote(1), ack(2), vote(3))], expected, { decoder });
  });

  it('reads a connection with one request and its response', () => {
    const texts = [];
    const live = new LiveDecoder({ decoder: decoderOf() }, ({ label, request }) => {
      texts.push(`${label} ${request?.label}`);
      return { label, arrive: () => undefined };
    });
    live.onWrite({ from: 'a', to: 'b' }, vote(4), texts, false);
    live.onWrite({ from: 'b', to: 'a' }, ack(4), texts, true);
    assert.deepEqual(texts, ['Vote undefined', 'Ack Vote']);
  });

  it('is not asked about a stream whose format is detected', () => {
    const inputs = [];
    const texts = read(['{"type":"a"}\n{"type":"b"}\n'], 13, { decoder: decoderOf({ inputs }) });
    assert.deepEqual([texts, inputs], [['a ', 'b '], []]);
  });

  it('gets input in proportion to the stream', () => {
    const inputs = [];
    const votes = Array(200).fill(vote(1));
    const stream = bytesOf(
      hello,
      ...votes,
      [0xf3],
      Buffer.alloc(299_999),
      ...Array(9000).fill(vote(2)),
    );
    const texts = read([stream], 16_384, { decoder: decoderOf({ inputs }) });
    assert.equal(texts.length, 9202);
    assert.ok(inputs.reduce((a, b) => a + b) < 4 * stream.length);
  });

  it('leaves traffic undecoded, and so no rule relies on its absence', () => {
    const writes = [vote(1), vote(2)];
    assert.deepEqual(arrived(writes, decoderOf()), ['Vote', 'Vote']);
    assert.deepEqual(arrived(writes, decoderOf({ messageOf: () => 'text' })), ['?', '?']);
    const usual = decoderOf();
    let calls = 0;
    const failing = (input) => (++calls > 1 ? { problem: 'exited' } : usual(input));
    assert.deepEqual(arrived(writes, failing), ['Vote', '?']);
  });
});
