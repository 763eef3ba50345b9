/** Multi-Paxos reconfiguration, leadership transfer and snapshots, step by step. */

import assert from 'node:assert/strict';
import { initialHistory } from '#src/builtin/consensus/paxos/configurations';
import {
  Bench,
  ballot,
  electionTimeoutMs,
  heartbeatMs,
  proposals,
  pvalue,
} from '../support/paxos-node.ts';

const started = (size = 3) => new Bench({ size, options: { window: 4, checkQuorum: false } });

/** Each peer replies to a heartbeat that all slots below `known` are durable. */
const replyToHeartbeat = (bench: Bench, known: number, ...peers: readonly string[]): Bench => {
  for (const peer of peers) {
    bench.receive(peer, { kind: 'heartbeatReply', ballot: bench.own, known });
  }
  return bench;
};

describe('paxos reconfiguration', () => {
  it('new members catch up first, and a change decided in slot s applies from s + window', () => {
    const bench = started().lead().propose(1).sync().p2b('n2', 1).clear();
    bench.change(9, 'n1', 'n2', 'n4').tick(heartbeatMs);
    assert.equal(bench.sent('p2a').length, 0, 'n4 knows nothing yet');
    assert.equal(bench.message('heartbeat', 'n4').decided, 2);
    replyToHeartbeat(bench, 2, 'n4').tick(heartbeatMs);
    const members = ['n1', 'n2', 'n4'];
    assert.deepEqual(bench.message('p2a', 'n4').proposals, [{ slot: 2, members }]);
    bench.sync().p2b('n4', 2);
    assert.equal(bench.committed().length, 0, 'n4 does not count yet');
    bench.p2b('n3', 2);
    assert.equal(bench.committed().length, 1);
    const next = { members: ['n1', 'n2', 'n3'], next: members };
    assert.deepEqual(bench.status().configuration, next);
    assert.deepEqual(bench.changed(), [], 'the old members are needed');
  });

  it('no-ops fill the window, and need a majority of the old configuration', () => {
    const bench = started().lead().change(9, 'n4').tick(heartbeatMs);
    replyToHeartbeat(bench, 1, 'n4').tick(heartbeatMs).sync().p2b('n2', 1);
    bench.sync().p2b('n4', 2, 3);
    assert.equal(bench.status().commitIndex, 1);
    bench.p2b('n3', 2, 3).sync().p2b('n3', 4);
    assert.equal(bench.status().commitIndex, 4);
    assert.deepEqual(bench.status().configuration, { members: ['n4'] });
  });

  it("nothing is proposed in the new configuration's slots before its acceptors promise", () => {
    const bench = started().lead().change(9, 'n4').tick(heartbeatMs);
    replyToHeartbeat(bench, 1, 'n4')
      .tick(heartbeatMs)
      .sync()
      .p2b('n2', 1)
      .sync()
      .p2b('n3', 2, 3, 4);
    bench.sync().p2b('n3', 2, 3, 4).clear().propose(5);
    assert.deepEqual(bench.rejected(), [{ request: 5, reason: 'overloaded' }]);
    assert.equal(bench.tick(heartbeatMs).message('p1a', 'n4').ballot.node, 'n1');
    const accepted = [{ slot: 5, command: 'theirs', ballot: ballot(1, 'n2') }];
    bench.promise('n4', { accepted, gcSlot: 1 }).sync();
    assert.deepEqual(bench.message('p2a', 'n4').proposals, proposals(5, 'theirs'));
  });

  it('completes once a majority of the new members has all earlier decisions', () => {
    const bench = started().lead().change(9, 'n2', 'n4').tick(heartbeatMs);
    replyToHeartbeat(bench, 1, 'n4').tick(heartbeatMs).sync().p2b('n2', 1).sync().p2b('n2', 2, 3);
    bench.sync().p2b('n2', 4).tick(heartbeatMs);
    replyToHeartbeat(bench, 5, 'n2').tick(heartbeatMs);
    assert.deepEqual(bench.changed(), []);
    replyToHeartbeat(bench, 4, 'n4').tick(heartbeatMs);
    assert.deepEqual(bench.changed(), []);
    replyToHeartbeat(bench, 5, 'n4').tick(heartbeatMs);
    assert.deepEqual(bench.changed(), [9]);
    assert.equal(bench.sent('handOver').length, 1, 'and n1 looks for a successor');
  });

  it('a pending read stops waiting for removed members', () => {
    const bench = started().lead().change(9, 'n1').sync().p2b('n2', 1).read(7).sync();
    assert.equal(bench.sent('readQuery').length, 2);
    bench.p2b('n2', 2, 3).sync().p2b('n2', 4);
    assert.deepEqual(bench.status().configuration, { members: ['n1'] });
    assert.deepEqual(bench.readsReady(), [7]);
  });

  it('allows one change at a time, and aborts it if a new node does not respond', () => {
    const bench = started().lead().change(8, 'n1', 'n5').change(9, 'n1', 'n2');
    assert.deepEqual(bench.rejected(), [{ request: 9, reason: 'change-under-way' }]);
    for (let i = 0; i < 12; i += 1) bench.tick(heartbeatMs);
    assert.deepEqual(bench.rejected().at(-1), { request: 8, reason: 'not-caught-up' });
    replyToHeartbeat(bench.change(10, 'n1', 'n2', 'n3'), 1, 'n2').tick(heartbeatMs);
    assert.deepEqual(bench.changed(), [10], 'as it is');
  });

  it('rejects a second change while the first is decided but follows a gap', () => {
    const bench = started().scout().sync();
    const members = ['n1', 'n2'];
    const theirs = ballot(1, 'n2');
    const accepted = [pvalue(1, 'a', 1, 'n2'), { slot: 2, members, ballot: theirs }];
    bench.promise('n2', { accepted }).sync().p2b('n2', 2).change(9, 'n1', 'n3');
    assert.deepEqual(bench.rejected(), [{ request: 9, reason: 'change-under-way' }]);
  });

  it('a new leader rejects even a no-op change until it has learnt all decisions', () => {
    // Slot 1, which it has not learnt, may hold a reconfiguration.
    const bench = started().scout().sync().promise('n2', { gcSlot: 2 });
    assert.equal(bench.status().role, 'leader');
    replyToHeartbeat(bench.change(9, 'n1', 'n2', 'n3'), 2, 'n2').tick(heartbeatMs);
    assert.deepEqual(bench.changed(), []);
    assert.deepEqual(bench.rejected(), [{ request: 9, reason: 'change-under-way' }]);
  });

  it('a non-member promises but never campaigns', () => {
    const bench = new Bench({ members: ['n2', 'n3'] });
    for (let i = 0; i < 20; i += 1) bench.tick(electionTimeoutMs);
    assert.equal(bench.effects.filter(({ kind }) => kind === 'send').length, 0);
    assert.equal(bench.p1a('n2', 2).sent('p1b').length, 1, 'but promises to whoever asks');
  });

  it('a node with a newer configuration rejects an outdated canvass, whose sender then catches up', () => {
    const bench = new Bench({ options: { window: 1 } }).receive('n2', {
      kind: 'learned',
      decisions: [{ slot: 1, members: ['n4', 'n5'], round: 1 }],
      more: false,
    });
    const answer = (slotOut: number) =>
      bench.receive('n3', { kind: 'canvass', canvass: 1, slotOut }).message('canvassReply', 'n3');
    assert.deepEqual(answer(1), { kind: 'canvassReply', canvass: 1, willing: false, decided: 2 });
    assert.equal(answer(2).willing, true, 'it asks those who govern too');
    const old = new Bench().tick(electionTimeoutMs).receive('n2', answer(1));
    assert.equal(old.message('learn', 'n2').fromSlot, 1);
  });

  it('a higher ballot from a removed node does not preempt the leader', () => {
    const bench = started().lead().change(9, 'n1', 'n2').sync().p2b('n2', 1);
    const preempted = { kind: 'preempted', ballot: ballot(7, 'n3') } as const;
    bench.sync().p2b('n2', 2, 3).sync().p2b('n2', 4);
    assert.deepEqual(bench.status().configuration, { members: ['n1', 'n2'] });
    assert.equal(bench.receive('n3', preempted).status().role, 'leader');
    assert.equal(bench.receive('n2', preempted).status().role, 'follower');
  });

  it('a removed node that starts phase 1 learns of its removal, and canvasses from then on', () => {
    const learned = (...members: readonly string[]) =>
      ({
        kind: 'learned',
        decisions: [{ slot: 1, members, round: 1 }],
        more: false,
      }) as const;
    const options = { window: 1, canvass: false };
    const member = new Bench({ options }).receive('n3', learned('n1', 'n3')).p1a('n2', 9);
    assert.deepEqual(member.message('learned', 'n2').decisions, learned('n1', 'n3').decisions);
    assert.equal(member.sent('p1b').length, 0);
    assert.equal(member.p1a('n2', 9, 2).sent('p1b').length, 1, 'it knows, and may be needed');
    const removed = new Bench({ options }).tick(electionTimeoutMs);
    assert.equal(removed.sent('p1a').length, 2);
    assert.equal(removed.receive('n2', learned('n2', 'n3')).status().role, 'follower');
    removed.clear().tick(2 * electionTimeoutMs);
    assert.deepEqual([removed.sent('p1a').length, removed.sent('canvass').length], [0, 2]);
  });

  it('a window mismatch is an error that names both sizes', () => {
    const heartbeat = {
      kind: 'heartbeat',
      ballot: ballot(1, 'n2'),
      decided: 1,
      window: 8,
    } as const;
    assert.throws(() => started().receive('n2', heartbeat), /a window of 4, n2 with 8/);
  });
});

describe('paxos leadership transfer', () => {
  it('drains pending proposals, rejects new ones, and completes when the target leads', () => {
    const bench = started().lead().propose(1).transfer(9, 'n3').propose(2);
    assert.deepEqual(bench.rejected(), [{ request: 2, reason: 'overloaded' }]);
    assert.equal(bench.sent('handOver').length, 0);
    bench.sync().p2b('n2', 1);
    assert.deepEqual(
      bench.sent('handOver').map(({ to }) => to),
      ['n3'],
    );
    bench.p1a('n3', 5).heartbeat('n3', 5, 2);
    assert.deepEqual(bench.transferred(), [9]);
  });

  it('is not blocked by a slot that was decided after a gap in an earlier ballot', () => {
    const bench = new Bench({ limits: { maxBatchEntries: 1 } }).lead().propose(1).propose(2);
    bench
      .sync()
      .p2b('n2', 2)
      .receive('n2', { kind: 'preempted', ballot: ballot(4, 'n2') });
    bench.scout().sync().promise('n2').sync().p2b('n2', 1);
    // The p2b for slot 2 is lost.
    bench.clear().tick(electionTimeoutMs / 2);
    for (const { message } of bench.sent('p2a')) {
      bench.p2b('n2', ...message.proposals.map(({ slot }) => slot));
    }
    assert.equal(bench.transfer(9, 'n2').sent('handOver').length, 1);
  });

  it('times out, and the leader resumes, if the target does not take over', () => {
    const bench = started().lead().transfer(9, 'n3');
    for (let i = 0; i < 7; i += 1) bench.tick(heartbeatMs);
    assert.deepEqual(bench.rejected(), [{ request: 9, reason: 'transfer-timeout' }]);
    assert.equal(bench.clear().propose(2).sent('p2a').length, 2);
  });

  it("the target starts phase 1 immediately, but only for its current leader's ballot", () => {
    const bench = started().heartbeat('n2', 4);
    bench.receive('n2', { kind: 'handOver', ballot: ballot(1, 'n2') });
    assert.equal(bench.sent('p1a').length, 0, 'an old word');
    bench.receive('n2', { kind: 'handOver', ballot: ballot(4, 'n2') });
    assert.equal(bench.sent('p1a').length, 2);
  });

  it('a target that has not learnt of its membership owns no ballots, and ignores it', () => {
    const bench = new Bench({ members: ['n2', 'n3'] }).heartbeat('n2', 2);
    bench.receive('n2', { kind: 'handOver', ballot: ballot(2, 'n2') });
    assert.equal(bench.sent('p1a').length, 0);
  });
});

describe('paxos snapshots', () => {
  it('a node that needs compacted decisions installs the snapshot, and continues after it', () => {
    const leader = new Bench({ limits: { keptEntries: 0 } }).lead().propose(1).propose(2).sync();
    leader.p2b('n2', 1, 2).compact(2, { sum: 3 }).clear();
    leader.receive('n3', { kind: 'learn', fromSlot: 1 });
    const lagging = new Bench().receive('n2', leader.message('snapshot', 'n3'));
    assert.deepEqual(lagging.restored(), [{ index: 2, state: { sum: 3 } }]);
    assert.equal(lagging.message('learn', 'n2').fromSlot, 3);
    assert.deepEqual(lagging.learned('n2', 3, ['c']).committed(), ['c']);
    const again = lagging.restarted().tick();
    assert.deepEqual(again.restored(), [{ index: 2, state: { sum: 3 } }]);
    assert.deepEqual(again.committed(), ['c']);
  });

  it('installation time does not depend on the number of slots covered', function () {
    this.timeout(2000);
    const value = {
      slot: 1e9,
      round: 1,
      configurations: initialHistory(['n1', 'n2', 'n3'], 4096),
      state: 'S',
    };
    const piece = { kind: 'whole', value } as const;
    const chunk = { index: 1e9, number: 0, size: 65_536, pieces: [piece], last: true };
    const lagging = new Bench().receive('n2', { kind: 'snapshot', chunk });
    assert.deepEqual(lagging.restarted().tick().restored(), [{ index: 1e9, state: 'S' }]);
  });

  it('decisions are reported as durable only after a write that a crash cannot undo', () => {
    const known = (bench: Bench) =>
      bench.sync().heartbeat('n2', 1, 3).sync().heartbeat('n2', 1, 3).message('heartbeatReply')
        .known;
    const bench = new Bench().p2a('n2', 1, proposals(1, 'a', 'b'), 1).heartbeat('n2', 1, 3);
    assert.equal(known(bench.compact(2, 'AB')), 1);
    assert.equal(known(bench.p2a('n2', 1, proposals(3, 'c'), 3)), 3);
  });

  it('the durable slot advances with each of two pending decision records', () => {
    const bench = new Bench().p2a('n2', 1, proposals(1, 'a', 'b', 'c'), 1);
    bench.p2a('n2', 1, proposals(4, 'd'), 2).p2a('n2', 1, proposals(5, 'e'), 4);
    const known = () => bench.heartbeat('n2', 1, 4).message('heartbeatReply').known;
    assert.deepEqual([known(), bench.sync(2) && known(), bench.sync() && known()], [1, 2, 4]);
  });

  it('a duplicate chunk gets no second reply', () => {
    const limits = { keptEntries: 0, pieceSize: 20 };
    const leader = new Bench({ limits }).lead().propose(1).sync().p2b('n2', 1);
    leader
      .compact(
        1,
        Array.from({ length: 50 }, (_, i) => i),
      )
      .clear();
    const chunk = leader.receive('n3', { kind: 'learn', fromSlot: 1 }).message('snapshot', 'n3');
    const lagging = new Bench().receive('n2', chunk).receive('n2', chunk);
    assert.equal(lagging.sent('learn').length, 1);
  });

  /** A leader whose snapshot of slot 1 has several chunks. n3 has requested the first. */
  const sendingLeader = (): Bench => {
    const leader = new Bench({ limits: { keptEntries: 0, pieceSize: 20 } }).lead();
    const state = Array.from({ length: 50 }, (_, i) => i);
    leader.propose(1).sync().p2b('n2', 1).compact(1, state).clear();
    return leader.receive('n3', { kind: 'learn', fromSlot: 1 });
  };

  it('a node abandons a transfer once it has learnt the covered slots elsewhere', () => {
    const lagging = new Bench().receive('n2', sendingLeader().message('snapshot', 'n3'));
    assert.deepEqual(lagging.message('learn', 'n2').chunk, { index: 1, number: 1 });
    lagging.learned('n3', 1, ['c1']).tick(electionTimeoutMs).clear().heartbeat('n2', 1, 9);
    assert.deepEqual(lagging.message('learn', 'n2'), { kind: 'learn', fromSlot: 2 });
  });

  it("a node that already has an older snapshot's slots gets the newer snapshot immediately", () => {
    const leader = sendingLeader().propose(2).sync().p2b('n2', 2).compact(2, 'newer').clear();
    leader.receive('n3', { kind: 'learn', fromSlot: 1, chunk: { index: 1, number: 1 } });
    assert.equal(leader.message('snapshot', 'n3').chunk.index, 1, 'a transfer goes on');
    leader.receive('n3', { kind: 'learn', fromSlot: 2, chunk: { index: 1, number: 2 } });
    const { index, number } = leader.message('snapshot', 'n3').chunk;
    assert.deepEqual([index, number], [2, 0]);
  });

  it('accepted but undecided values survive compaction', () => {
    const bench = new Bench().p2a('n2', 1, proposals(1, 'a', 'b'), 2).compact(1, 'A');
    const [state] = bench.written.slice(-1);
    const after = new Bench({ disk: state === undefined ? [] : [state] }).tick().p1a('n3', 5);
    assert.deepEqual(after.message('p1b').accepted, [
      { slot: 2, command: 'b', ballot: ballot(1, 'n2') },
    ]);
    assert.equal(after.p1a('n2', 4).sent('p1b').length, 1, 'nor is the promise forgotten');
  });
});
