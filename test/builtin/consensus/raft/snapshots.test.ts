/** Snapshots of one node, step by step: dissertation 5. */

import assert from 'node:assert/strict';
import type { SnapshotChunk } from '#src/builtin/consensus/snapshot-transfer';
import { Bench, diskWith, electionTimeoutMs } from '../support/raft-node.ts';

const members = ['n1', 'n2', 'n3'];
const whole = (index: number, value: unknown): SnapshotChunk => ({
  index,
  number: 0,
  size: 9,
  pieces: [{ kind: 'whole', value }],
  last: true,
});

const snapshotOf = (bench: Bench) =>
  bench.written.findLast((record) => record.kind === 'snapshot') ?? assert.fail('no snapshot');

const restored = (bench: Bench) =>
  bench.effects.flatMap((effect) =>
    effect.kind === 'restore' ? [[effect.index, effect.state]] : [],
  );

/** Five entries of term 1, four of them committed. */
const follower = (keptEntries = 0): Bench =>
  new Bench({ disk: diskWith([1, 1, 1, 1, 1], 1), limits: { keptEntries } })
    .receive('n2', { kind: 'heartbeat', term: 1, commit: 4, round: 1 })
    .clear();

describe('a compacted log', () => {
  it('is rewritten as the hard state, the snapshot and the later entries', () => {
    const bench = follower().compact(3);
    const [persist] = bench.effects;
    assert.ok(persist?.kind === 'persist');
    assert.equal(persist.supersedes, 'compacted');
    assert.deepEqual(persist.records, [
      { kind: 'hardState', term: 1, vote: null },
      { kind: 'snapshot', index: 3, term: 1, configuration: { members }, state: 'state 3' },
      { kind: 'entries', from: 4, entries: [4, 5].map((i) => ({ term: 1, command: `${i}@1` })) },
    ]);
  });

  it('restores the snapshot on restart, and commits only later entries', () => {
    const bench = follower().compact(3);
    const again = new Bench({ disk: bench.written }).tick();
    assert.deepEqual(restored(again), [[3, 'state 3']]);
    assert.equal(again.status().lastIndex, 5);
    again.receive('n2', { kind: 'heartbeat', term: 1, commit: 5, round: 2 });
    assert.deepEqual(again.committed(), [4, 5]);
  });

  it('cannot cover unapplied entries', () => {
    assert.throws(() => follower().compact(5), /snapshot of 5, which is not applied/);
  });

  it('accepts an append that starts inside the snapshot, whose entries are committed', () => {
    const bench = follower().compact(4).sync().clear();
    bench.append('n2', { term: 1, prevIndex: 1, prevTerm: 1, commit: 4 });
    assert.equal(bench.message('appendAccepted').match, 4);
  });
});

describe('a leader whose follower needs compacted entries', () => {
  const leader = (state: unknown): Bench => {
    const bench = new Bench({ disk: diskWith([1, 1, 1], 1), limits: { keptEntries: 0 } });
    bench.lead().sync().accept('n2', 4).compact(4, state).clear();
    return bench.receive('n3', {
      kind: 'appendRejected',
      term: bench.status().term,
      prevIndex: 3,
      hintIndex: 0,
      hintTerm: 0,
    });
  };

  it('sends the snapshot, then the later entries', () => {
    const bench = leader('all');
    const { chunk, lastTerm, configuration } = bench.message('snapshot', 'n3');
    assert.deepEqual([chunk.index, lastTerm, configuration], [4, 2, { members }]);
    bench.propose(1).clear().accept('n3', 4);
    assert.equal(bench.message('append', 'n3').prevIndex, 4);
  });

  it('sends one chunk at a time, and retransmits a lost one', () => {
    const big = Array.from({ length: 40 }, (_, i) => `${i}`.repeat(4000));
    const bench = leader(big);
    const { term } = bench.status();
    assert.equal(bench.sent('snapshot').length, 1);
    const first = { kind: 'snapshotWanted', term, index: 4, chunk: 0, wanted: 1 } as const;
    bench.clear().receive('n3', first);
    assert.equal(bench.message('snapshot').chunk.number, 1);
    bench.clear().receive('n3', { ...first, chunk: 1, wanted: 2 });
    assert.equal(bench.message('snapshot').chunk.number, 2);
    bench.clear().receive('n3', first);
    assert.equal(bench.sent('snapshot').length, 0, 'an old answer');
    bench.tick(40).receive('n3', { kind: 'heartbeatReply', term, round: 1 });
    assert.equal(bench.message('snapshot').chunk.number, 2);
  });

  it('abandons a snapshot that the follower no longer needs, and sends a newer one', () => {
    const bench = leader(Array.from({ length: 40 }, (_, i) => `${i}`.repeat(4000)));
    const { term } = bench.status();
    bench.receive('n3', { kind: 'snapshotWanted', term, index: 4, chunk: 0, wanted: 1 });
    bench.propose(1).sync().accept('n2', 5).compact(5, 'newer').clear().accept('n3', 4);
    const { index, number } = bench.message('snapshot', 'n3').chunk;
    assert.deepEqual([index, number], [5, 0]);
  });

  it('restarts with the newest snapshot after the follower was unresponsive', () => {
    const bench = leader('older');
    const { term } = bench.status();
    bench
      .tick(electionTimeoutMs - 1)
      .accept('n2', 4)
      .tick(1);
    bench.propose(1).sync().accept('n2', 5).compact(5, 'newer').clear();
    bench.receive('n3', { kind: 'heartbeatReply', term, round: 1 });
    assert.equal(bench.message('snapshot', 'n3').chunk.index, 5);
  });

  it('retains some entries for slightly lagging followers', () => {
    const bench = new Bench({ disk: diskWith([1, 1, 1], 1), limits: { keptEntries: 3 } });
    bench.lead().sync().accept('n2', 4).compact(4).clear();
    const { term } = bench.status();
    bench.receive('n3', { kind: 'appendRejected', term, prevIndex: 3, hintIndex: 1, hintTerm: 1 });
    assert.equal(bench.sent('snapshot').length, 0);
    assert.equal(bench.message('append', 'n3').entries.length, 3);
  });
});

describe('a follower that receives a snapshot', () => {
  const snapshot = { kind: 'snapshot', term: 2, lastTerm: 2, configuration: { members } } as const;

  it('discards a conflicting log, and acknowledges once the snapshot is durable', () => {
    const bench = follower();
    bench.receive('n3', { ...snapshot, chunk: whole(9, 'theirs') });
    assert.deepEqual(restored(bench), [[9, 'theirs']]);
    assert.equal(snapshotOf(bench).index, 9);
    const [accepted] = bench.sent('appendAccepted');
    assert.deepEqual([accepted?.message.match, accepted?.afterDurable], [9, bench.lastSequence]);
    assert.deepEqual([bench.status().lastIndex, bench.status().commitIndex], [9, 9]);
  });

  it('replies to heartbeats during the write, which may outlast an election timeout', () => {
    const bench = follower();
    bench.receive('n3', { kind: 'heartbeat', term: 2, commit: 0, round: 1 }).sync().clear();
    const before = bench.lastSequence;
    bench.receive('n3', { ...snapshot, chunk: whole(9, 'theirs') });
    bench.receive('n3', { kind: 'heartbeat', term: 2, commit: 0, round: 2 });
    assert.equal(bench.sent('heartbeatReply')[0]?.afterDurable, before);
  });

  it('keeps a log that matches the snapshot', () => {
    const bench = follower();
    bench.receive('n3', { ...snapshot, lastTerm: 1, chunk: whole(5, 'theirs') });
    assert.deepEqual(restored(bench), []);
    assert.deepEqual([bench.committed(), bench.message('appendAccepted').match], [[5], 5]);
  });

  it('ignores a snapshot below its commit index', () => {
    const bench = follower();
    bench.receive('n3', { ...snapshot, chunk: whole(2, 'old') });
    assert.deepEqual([restored(bench), bench.message('appendAccepted').match], [[], 4]);
  });

  it('acknowledges its match index if appends catch it up during the transfer', () => {
    const bench = follower();
    const chunk = {
      index: 6,
      size: 9,
      pieces: [{ kind: 'open', as: 'list' }],
      last: false,
    } as const;
    bench.receive('n3', { ...snapshot, chunk: { ...chunk, number: 0 } });
    assert.equal(bench.message('snapshotWanted').wanted, 1);
    bench.append('n3', { term: 2, prevIndex: 5, prevTerm: 1, entries: [{ term: 2 }], commit: 6 });
    bench.clear().receive('n3', { ...snapshot, chunk: { ...chunk, number: 1 } });
    assert.deepEqual([bench.message('appendAccepted').match, restored(bench)], [6, []]);
  });

  it("adopts the snapshot's configuration", () => {
    const bench = follower();
    const configuration = { members: ['n1', 'n3'] };
    bench.receive('n3', { ...snapshot, configuration, chunk: whole(9, 'theirs') });
    assert.deepEqual(bench.status().configuration, configuration);
    assert.deepEqual(new Bench({ disk: bench.written }).status().configuration, configuration);
  });
});
