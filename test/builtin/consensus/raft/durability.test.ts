/** Raft's log records, its durable index and crash recovery. */

import assert from 'node:assert/strict';
import { RaftLog } from '#src/builtin/consensus/raft/log';
import { raftOptions } from '#src/builtin/consensus/raft/options';
import { recover } from '#src/builtin/consensus/raft/recovery';
import { Bench, diskWith, entries } from '../support/raft-node.ts';

describe('raft log on disk', () => {
  it('an overwritten index is durable only once its latest write completes', () => {
    const log = new RaftLog<string>();
    log.replaceFrom(1, entries(1, [1, 1]), 1);
    log.replaceFrom(2, entries(2, [2]), 2);
    log.replaceFrom(2, entries(2, [3]), 3);
    log.completed(1);
    assert.equal(log.durableIndex, 1, 'write 1 held index 2, but not what is there now');
    log.completed(2);
    assert.equal(log.durableIndex, 1);
    log.completed(3);
    assert.equal(log.durableIndex, 2);
  });

  it('truncation lowers the durable index', () => {
    const log = new RaftLog<string>();
    log.replaceFrom(1, entries(1, [1, 1, 1]), 1);
    log.completed(1);
    log.replaceFrom(2, entries(2, [2]), 2);
    assert.equal(log.durableIndex, 1);
    log.completed(1);
    assert.equal(log.durableIndex, 1, 'told twice');
  });

  it('a node does not count a stale write completion for an overwritten entry', () => {
    const bench = new Bench({ size: 5 });
    bench.append('n2', { term: 1, entries: entries(1, [1, 1]) });
    bench.append('n3', { term: 2, prevIndex: 1, prevTerm: 1, entries: entries(2, [2]) });
    bench.append('n4', { term: 3, prevIndex: 1, prevTerm: 1, entries: entries(2, [1, 3]) });
    bench.tick(1000).sync(1);
    assert.equal(bench.traced('durable').at(-1)?.['durableIndex'], 1);
    bench.sync();
    assert.equal(bench.traced('durable').at(-1)?.['durableIndex'], 3);
  });

  it('a completion for an unknown write violates an invariant', () => {
    assert.throws(() => new Bench().sync(3), /sequence 3 is durable, but only 0 were written/);
  });

  it('all records of one step are one write', () => {
    const bench = new Bench().append('n2', { term: 4, entries: entries(1, [3, 4]) });
    const persists = bench.effects.filter((effect) => effect.kind === 'persist');
    assert.deepEqual(persists, [
      {
        kind: 'persist',
        sequence: 1,
        records: [
          { kind: 'hardState', term: 4, vote: null },
          { kind: 'entries', from: 1, entries: entries(1, [3, 4]) },
        ],
      },
    ]);
    assert.equal(
      bench.effects.findIndex((effect) => effect.kind === 'persist'),
      0,
      'and come first',
    );
  });

  it('overwriting a committed entry violates an invariant', () => {
    const bench = new Bench().append('n2', { term: 1, entries: entries(1, [1, 1]), commit: 2 });
    assert.throws(
      () => bench.append('n3', { term: 2, prevIndex: 1, prevTerm: 1, entries: entries(2, [2]) }),
      /would overwrite index 2, but everything up to 2 is committed/,
    );
  });
});

describe('raft recovery', () => {
  it('replays terms, votes, entries and truncations', () => {
    const { term, votedFor, log } = recover<string>([
      ...diskWith([1, 1, 1], 1, 'n3'),
      { kind: 'hardState', term: 2, vote: null },
      { kind: 'entries', from: 2, entries: entries(2, [2]) },
    ]);
    assert.deepEqual([term, votedFor, log.lastIndex, log.lastTerm], [2, undefined, 2, 2]);
    assert.equal(log.durableIndex, 2);
  });

  it('restores the term and log, but not the commit index', () => {
    const before = new Bench().leadAndCommit().propose(1).propose(2);
    const after = new Bench({ disk: before.written });
    assert.deepEqual([after.status().term, after.status().lastIndex], [1, 3]);
    assert.equal(after.status().commitIndex, 0, 'learnt anew from the leader');
  });

  it("keeps a snapshot's configuration without retaining its state", () => {
    const configuration = { members: ['n1'] };
    const { configurations } = recover([
      { kind: 'hardState', term: 1, vote: null },
      { kind: 'snapshot', index: 3, term: 1, configuration, state: 'large' },
    ]);
    assert.deepEqual(configurations.newest, { index: 3, configuration });
  });

  it('rejects foreign and inconsistent records', () => {
    assert.throws(() => recover([{ kind: 'promise' }]), /record 0 is not Raft's/);
    assert.throws(
      () => recover([...diskWith([], 4), ...diskWith([], 3)]),
      /term falls from 4 to 3/,
    );
    assert.throws(() => recover(diskWith([5], 4)), /holds term 5 but the term is 4/);
    assert.throws(
      () => recover([{ kind: 'entries', from: 3, entries: entries(3, [1]) }]),
      /cannot write at 3/,
    );
  });
});

describe('raft options', () => {
  it('have defaults, and errors that name what is allowed', () => {
    assert.deepEqual(raftOptions({}), {
      reads: 'read-index',
      maxClockDrift: 0.1,
      preVote: true,
      checkQuorum: true,
      quorums: 'majority',
      changes: 'joint',
      ownTermFirst: true,
    });
    assert.equal(raftOptions({ reads: 'local-leader' }).reads, 'local-leader');
    assert.throws(
      () => raftOptions({ reads: 'dirty' }),
      /reads of raft is "dirty"; allowed are "read-index", "follower", "lease", "local-leader"/,
    );
    assert.throws(
      () => raftOptions({ reads: 'lease', maxClockDrift: 1 }),
      /maxClockDrift of raft is 1; allowed are numbers from 0 on and below 1/,
    );
    assert.throws(
      () => raftOptions({ reads: 'lease', checkQuorum: false }),
      /"lease", which needs checkQuorum/,
    );
    assert.throws(
      () => raftOptions({ prevote: true }),
      /unknown option of raft: prevote; allowed are reads, maxClockDrift, preVote, checkQuorum/,
    );
  });

  it('an empty membership is rejected', () => {
    assert.throws(() => new Bench({ size: 0 }), /node n1 is not among the members/);
  });
});
