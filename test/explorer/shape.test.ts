import assert from 'node:assert/strict';
import { shapeOf } from '#src/adapter/stepped/explorer/shape';

const base64 = (...bytes) => Buffer.from(bytes).toString('base64');

/** As etcd's Raft encodes a message: its type, recipient, sender and term. */
const protobuf = (type, to = 2, term = 1) => base64(0x08, type, 0x10, to, 0x18, 1, 0x20, term);

const assertDistinct = (...payloads) =>
  assert.equal(new Set(payloads.map(shapeOf)).size, payloads.length);
const assertSame = (...payloads) => assert.equal(new Set(payloads.map(shapeOf)).size, 1);

describe('the shape of a payload', () => {
  it('never changes, because stored repros contain it', () => {
    for (const [payload, shape] of [
      [{ type: 'Vote', term: 3, granted: true }, -243906882],
      [{ type: 'Append', entries: [], leader: null }, 1888419302],
      [{ msg_type: 3, entries: [{ term: 1 }] }, 32829],
      [{ RequestVote: { term: 3 } }, 419020224],
      [{ from: 1, msg: { Paxos: { Promise: { accepted: [] } } } }, 314006089],
      [['prepare', 7], -453522295],
      ['{"kind":"ping"}', -1192692907],
      [protobuf(3), -882297867],
      [7, 0],
    ])
      assert.equal(shapeOf(payload), shape, JSON.stringify(payload));
  });

  it('tells apart types, flags and empty lists', () => {
    assertDistinct({ type: 'Vote' }, { type: 'Append' }, { type: 1 }, { type: 2 });
    assertDistinct({ granted: true }, { granted: false }, { entries: [] }, { entries: [1] });
  });

  it("tells apart the variants of Rust's enums", () => {
    assertDistinct({ Prepare: { n: 1 } }, { Promise: { n: 1 } }, { Accept: { n: 1 } }, 'Heartbeat');
  });

  it('tells apart the messages in an envelope', () => {
    assertDistinct(...['Vote', 'Append'].map((type) => ({ from: 1, message: { type } })));
    assertDistinct(
      ...['Prepare', 'Promise'].map((name) => ({ from: 1, msg: { Paxos: { [name]: {} } } })),
    );
  });

  it('tells apart many nested variants, numbered types, and encoded bodies', () => {
    assertDistinct(
      ...'abcdefghijklmnopqrstuvwxyz'.split('').map((name) => ({ msg: { [name]: {} } })),
    );
    assertDistinct({ type: 'Phase1' }, { type: 'Phase2' });
    assertDistinct({ to: 1, data: protobuf(3) }, { to: 1, data: protobuf(4) });
  });

  it('tells apart the types of protobuf messages in base64', () => {
    assertDistinct(...[3, 4, 5, 6, 8, 9].map((type) => protobuf(type)));
  });

  it('is that of the JSON in a string or in base64', () => {
    const text = '{"type":"Vote"}';
    assertSame(JSON.parse(text), text, Buffer.from(text).toString('base64'));
  });

  it('ignores numbers, values, and the sizes of lists and maps', () => {
    assertSame(
      { type: 'Append', term: 1, key: 'a', entries: [1] },
      { type: 'Append', term: 9, key: 'b', entries: [2, 3] },
    );
    assertSame({ votes: { n1: { term: 1 } } }, { votes: { n2: { term: 2 }, n3: { term: 3 } } });
    assertSame(protobuf(3), protobuf(3, 3, 99));
  });
});
