import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { pathTo } from '#src/builtin/checkers/state-sizes';
import { defaultLimits, defaultTiming } from '#src/builtin/consensus/algorithm';
import {
  OutgoingSnapshots,
  type ReceiveResult,
  type SnapshotChunk,
  SnapshotReceiver,
  SnapshotSender,
} from '#src/builtin/consensus/snapshot-transfer';

const pieceSize = 20;

/** A JSON round trip, as on the wire. */
const sent = (chunk: SnapshotChunk | undefined): SnapshotChunk => {
  assert.ok(chunk);
  return JSON.parse(JSON.stringify(chunk));
};

/** Sends each requested chunk until the snapshot is complete. */
function transfer(sender: SnapshotSender, gatherer: SnapshotReceiver, from = 'n1'): unknown {
  let gathered: ReceiveResult = { wanted: 0 };
  while ('wanted' in gathered) gathered = gatherer.take(from, sent(sender.chunk(gathered.wanted)));
  return gathered.value;
}

const large = { list: Array.from({ length: 50 }, (_, i) => `item ${i}`), end: { a: 1 } };

describe('a snapshot in chunks', () => {
  it('arrives intact despite duplicate chunks and lost acknowledgements', async () => {
    const faults = fc.array(fc.constantFrom('ok', 'twice', 'answer lost'), { maxLength: 40 });
    await fc.assert(
      fc.property(fc.jsonValue(), faults, (state, schedule) => {
        const value: unknown = JSON.parse(JSON.stringify(state));
        const [sender, gatherer] = [
          new SnapshotSender(7, value, pieceSize),
          new SnapshotReceiver(),
        ];
        const steps = [...schedule];
        let wanted = 0;
        for (;;) {
          const chunk = sent(sender.chunk(wanted));
          const fault = steps.shift();
          const gathered = gatherer.take('n1', chunk);
          if (!('wanted' in gathered)) return assert.deepEqual(gathered.value, value);
          if (fault === 'twice') assert.deepEqual(gatherer.take('n1', chunk), gathered);
          if (fault !== 'answer lost') ({ wanted } = gathered);
        }
      }),
    );
  });

  it('takes few messages, also when it has many small parts', () => {
    const value = Array.from({ length: 1000 }, (_, i) => ({ deep: [[i], ['x'.repeat(200)]] }));
    const sender = new SnapshotSender(7, value, 100);
    const parts = JSON.stringify(value).length / 100;
    let chunks = 0;
    while (sender.chunk(chunks) !== undefined) chunks += 1;
    assert.ok(chunks < 2 * parts, `${chunks} chunks`);
  });

  it('is never mixed with chunks of another snapshot or sender', () => {
    const gatherer = new SnapshotReceiver();
    const older = new SnapshotSender(7, { old: large }, pieceSize);
    gatherer.take('n1', sent(older.chunk(0)));
    gatherer.take('n1', sent(older.chunk(1)));
    const newer = new SnapshotSender(9, large, pieceSize);
    assert.deepEqual(gatherer.take('n1', sent(newer.chunk(0))), { wanted: 1 });
    const twin = new SnapshotSender(9, { other: large }, pieceSize);
    twin.chunk(0);
    assert.deepEqual(gatherer.take('n2', sent(twin.chunk(1))), { wanted: 0 });
    assert.deepEqual(transfer(twin, gatherer, 'n2'), { other: large });
  });

  it('is discarded once the node has what it covers, and then starts over', () => {
    const gatherer = new SnapshotReceiver();
    const sender = new SnapshotSender(7, large, pieceSize);
    for (const number of [0, 1, 2]) gatherer.take('n1', sent(sender.chunk(number)));
    gatherer.discardThrough(6);
    assert.ok(pathTo('item 0', gatherer, []));
    gatherer.discardThrough(7);
    assert.equal(pathTo('item 0', gatherer, []), undefined);
    assert.deepEqual(gatherer.take('n1', sent(sender.chunk(3))), { wanted: 0 });
    assert.deepEqual(transfer(sender, gatherer), large);
  });

  it('resumes after a sender restart, unless the chunk size changed', () => {
    const gatherer = new SnapshotReceiver();
    const sender = new SnapshotSender(7, large, pieceSize);
    for (const number of [0, 1, 2]) gatherer.take('n1', sent(sender.chunk(number)));
    const restarted = new SnapshotSender(7, large, pieceSize);
    assert.deepEqual(gatherer.take('n1', sent(restarted.chunk(3))), { wanted: 4 });
    // A delayed duplicate is ignored.
    assert.deepEqual(gatherer.take('n1', sent(restarted.chunk(0))), { wanted: 4 });
    const other = new SnapshotSender(7, large, 2 * pieceSize);
    assert.deepEqual(gatherer.take('n1', sent(other.chunk(4))), { wanted: 0 });
    assert.deepEqual(transfer(other, gatherer), large);
  });

  it('starts over and completes after a receiver restart', () => {
    const sender = new SnapshotSender(7, large, pieceSize);
    for (const number of [0, 1, 2]) sender.chunk(number);
    assert.equal(sender.chunk(1)?.number, 1);
    assert.equal(sender.chunk(1000), undefined);
    assert.deepEqual(transfer(sender, new SnapshotReceiver()), large);
    assert.deepEqual(transfer(sender, new SnapshotReceiver()), large);
  });
});

describe('snapshot transfers at the sender', () => {
  const newest = { index: 7, value: large };
  const begin = (): OutgoingSnapshots => {
    const limits = { ...defaultLimits, pieceSize };
    const sendings = new OutgoingSnapshots({
      self: 'n1',
      members: ['n1'],
      timing: defaultTiming,
      limits,
    });
    for (const number of [0, 1, 2]) {
      const wanted = number === 0 ? undefined : { index: 7, number };
      assert.equal(sendings.answer('n2', { known: 3, wanted }, newest, 0)?.number, number);
    }
    return sendings;
  };

  it('ignore a stale chunk request while the transfer progresses', () => {
    const sendings = begin();
    const request = { known: 3, wanted: { index: 7, number: 1 } };
    assert.equal(sendings.answer('n2', request, newest, 1), undefined);
    assert.equal(
      sendings.answer('n2', request, newest, defaultTiming.electionTimeoutMs)?.number,
      1,
    );
  });

  it('offer the newest snapshot to a receiver that has not started on the older one', () => {
    const limits = { ...defaultLimits, pieceSize };
    const about = { self: 'n1', members: ['n1'], timing: defaultTiming, limits };
    const sendings = new OutgoingSnapshots(about);
    const request = { known: 3, wanted: undefined };
    assert.equal(sendings.answer('n2', request, newest, 0)?.index, 7);
    assert.equal(sendings.answer('n2', request, { index: 9, value: large }, 1)?.index, 9);
  });

  it('switch to the next snapshot once the receiver has all that the current one covers', () => {
    const later = { index: 9, value: large };
    const chunk = begin().answer('n2', { known: 7, wanted: undefined }, later, 1);
    assert.deepEqual([chunk?.index, chunk?.number], [9, 0]);
  });
});
