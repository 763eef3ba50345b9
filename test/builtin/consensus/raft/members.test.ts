/** Membership changes and leadership transfer, step by step: dissertation 4 and 3.10. */

import assert from 'node:assert/strict';
import { quorumsOf } from '#packages/core/quorum';
import type { Leader, Raft } from '#src/builtin/consensus/raft/core';
import type { Entry } from '#src/builtin/consensus/raft/messages';
import { defaultRaftOptions } from '#src/builtin/consensus/raft/options';
import { startRound } from '#src/builtin/consensus/raft/reads';
import { Bench, type BenchSetup, electionTimeoutMs } from '../support/raft-node.ts';

const single = { options: { changes: 'single-server' } } as const;

/** The configuration entries in the log, oldest first. */
const changes = (bench: Bench) =>
  bench.written.flatMap((record) =>
    record.kind === 'entries'
      ? record.entries.flatMap(({ configuration }: Entry<string>) => configuration ?? [])
      : [],
  );

/** n1 leads n2 and n3, and everything is committed. */
const leading = (setup: BenchSetup = {}): Bench => new Bench(setup).leadAndCommit();

describe('raft membership change', () => {
  it('uses joint consensus, which needs majorities of both configurations', () => {
    const bench = leading().change(1, 'n1', 'n2', 'n4').accept('n4', 1).sync();
    const [joint] = changes(bench);
    assert.deepEqual(joint, { members: ['n1', 'n2', 'n3'], next: ['n1', 'n2', 'n4'] });
    bench.accept('n3', 2);
    assert.deepEqual(bench.committed(), [], 'n1 and n3 are two of the old, but one of the new');
    bench.accept('n4', 2);
    assert.deepEqual(bench.committed(), [2]);
    assert.deepEqual(changes(bench)[1], { members: ['n1', 'n2', 'n4'] });
    bench.sync().accept('n3', 3);
    assert.deepEqual(bench.committed(), [2], 'n3 counts no more');
    bench.accept('n4', 3);
    assert.deepEqual(bench.committed(), [2, 3]);
    const commit = bench.effects.findLast((effect) => effect.kind === 'commit');
    assert.ok(commit?.kind === 'commit');
    assert.deepEqual([commit.request, commit.configuration?.members], [1, ['n1', 'n2', 'n4']]);
  });

  it('skips joint consensus for a one-node change in single-server mode', () => {
    const bench = leading(single).change(1, 'n1', 'n2');
    assert.deepEqual(changes(bench), [{ members: ['n1', 'n2'] }]);
    const two = leading(single).change(1, 'n1');
    assert.ok(changes(two)[0]?.next, 'a change by two needs it');
  });

  it('waits for a new member to catch up, and aborts if it does not respond', () => {
    const bench = leading({ options: { checkQuorum: false } }).change(1, 'n1', 'n2', 'n3', 'n4');
    assert.deepEqual(changes(bench), []);
    assert.ok(bench.message('append', 'n4'));
    bench.propose(2).sync().accept('n2', 2);
    assert.deepEqual(bench.committed(), [2], 'who catches up does not count');
    bench.tick(electionTimeoutMs);
    assert.deepEqual(bench.rejected()[0], { request: 1, reason: 'not-caught-up' });
    assert.deepEqual(changes(bench), []);
  });

  it("is rejected during another change, and before the leader's no-op commits", () => {
    const busy = leading().change(1, 'n1', 'n2').change(2, 'n1', 'n3');
    assert.deepEqual(busy.rejected(), [{ request: 2, reason: 'change-under-way' }]);
    const early = new Bench().lead().clear().change(1, 'n1', 'n2');
    assert.deepEqual(early.rejected(), [{ request: 1, reason: 'change-under-way' }]);
  });

  it('a removed leader commits the change without counting itself, then transfers leadership', () => {
    const bench = leading(single).change(1, 'n2', 'n3').sync();
    bench.accept('n2', 2);
    assert.deepEqual([bench.committed(), bench.status().role], [[], 'leader']);
    bench.accept('n3', 2);
    assert.deepEqual([bench.committed(), bench.status().role], [[2], 'follower']);
    assert.ok(bench.message('timeoutNow'));
    bench.clear().tick(3 * electionTimeoutMs);
    assert.deepEqual(bench.effects, [], 'it never campaigns again');
  });

  it('a node campaigns while its removal is uncommitted, since only it may have the entry', () => {
    const bench = leading(single).change(1, 'n2', 'n3').sync();
    const again = new Bench({ ...single, disk: bench.written }).tick(3 * electionTimeoutMs);
    assert.deepEqual(
      again.sent('preVote').map(({ to }) => to),
      ['n2', 'n3'],
    );
  });

  it('reverts to the previous configuration if the entry is truncated, also after a restart', () => {
    const bench = leading(single).change(1, 'n1', 'n2');
    assert.deepEqual(bench.status().configuration?.members, ['n1', 'n2']);
    bench.append('n3', { term: 2, prevIndex: 1, prevTerm: 1, entries: [{ term: 2 }] });
    assert.deepEqual(bench.status().configuration?.members, ['n1', 'n2', 'n3']);
    const again = new Bench({ disk: bench.written });
    assert.deepEqual(again.status().configuration?.members, ['n1', 'n2', 'n3']);
  });

  it("a removed node's higher term does not depose the leader", () => {
    const bench = leading(single).change(1, 'n1', 'n2').sync().accept('n2', 2);
    assert.ok(bench.message('heartbeat', 'n3'), 'the last that it hears');
    bench.receive('n3', { kind: 'heartbeatReply', term: 7, round: 0 });
    assert.deepEqual([bench.status().role, bench.status().term], ['leader', 1]);
    bench.receive('n2', { kind: 'heartbeatReply', term: 7, round: 0 });
    assert.deepEqual([bench.status().role, bench.status().term], ['follower', 7]);
  });

  it("a follower ignores a higher term in a removed node's pre-vote reply", () => {
    const follower = new Bench({ members: ['n1', 'n2'] });
    follower.receive('n2', { kind: 'heartbeat', term: 1, commit: 0, round: 1 });
    follower.receive('n3', { kind: 'preVoteReply', term: 7, granted: false });
    assert.deepEqual([follower.status().term, follower.status().leader], [1, 'n2']);
    follower.receive('n2', { kind: 'preVoteReply', term: 7, granted: false });
    assert.equal(follower.status().term, 7);
  });

  it('a non-member votes but never campaigns', () => {
    const spare = new Bench({ members: ['n2', 'n3'] })
      .tick()
      .clear()
      .tick(3 * electionTimeoutMs);
    assert.deepEqual(spare.effects, []);
    spare.receive('n2', { kind: 'vote', term: 1, lastIndex: 0, lastTerm: 0 });
    assert.equal(spare.message('voteReply').granted, true);
  });
});

describe('raft leadership transfer', () => {
  it('sends TimeoutNow once the target has caught up, and rejects commands meanwhile', () => {
    const bench = leading().propose(1).sync().transfer(2, 'n3').propose(3);
    assert.deepEqual(bench.rejected(), [{ request: 3, reason: 'not-leader' }]);
    assert.equal(bench.sent('timeoutNow').length, 0);
    bench.accept('n3', 2);
    assert.ok(bench.message('timeoutNow', 'n3'));
    bench.receive('n3', { kind: 'vote', term: 2, lastIndex: 2, lastTerm: 1, transfer: true });
    assert.equal(bench.message('voteReply').granted, true);
    bench.receive('n3', { kind: 'heartbeat', term: 2, commit: 0, round: 1 });
    assert.ok(bench.effects.some(({ kind }) => kind === 'transferred'));
  });

  it('aborts after an election timeout, and accepts commands again', () => {
    const bench = leading({ options: { checkQuorum: false } }).transfer(1, 'n3');
    bench.tick(electionTimeoutMs);
    assert.deepEqual(bench.rejected(), [{ request: 1, reason: 'transfer-timeout' }]);
    assert.equal(bench.propose(2).rejected().length, 1);
  });

  it('the target campaigns immediately, without a pre-vote', () => {
    const bench = new Bench().receive('n2', { kind: 'heartbeat', term: 1, commit: 0, round: 1 });
    bench.receive('n2', { kind: 'timeoutNow', term: 1 });
    assert.equal(bench.message('vote', 'n3').transfer, true);
    assert.equal(bench.status().term, 2);
  });

  it('disables lease reads for the term, even if it aborts', () => {
    const bench = leading({ options: { reads: 'lease' } });
    const confirm = (round: number): void => {
      bench.receive('n2', { kind: 'heartbeatReply', term: 1, round });
      bench.receive('n3', { kind: 'heartbeatReply', term: 1, round });
    };
    bench.tick(20);
    confirm(1);
    assert.equal(bench.read(1).traced('leaseRead').length, 1);
    bench.accept('n3', 1).transfer(2, 'n3');
    for (let round = 2; bench.rejected().length === 0; round += 1) {
      bench.tick(20);
      confirm(round);
    }
    bench.clear().read(3);
    assert.equal(bench.traced('leaseRead').length, 0);
  });

  it('stops recording lease rounds, which would accumulate for the rest of the term', () => {
    const transferring = {
      round: 0,
      followers: [],
      begun: [],
      leaseUntilMs: 0,
      hasSentTimeoutNow: true,
    };
    const leader = transferring as Partial<Leader> as Leader;
    const { config } = new Bench();
    const options = { ...defaultRaftOptions, reads: 'lease' } as const;
    const alone = { weight: 1, quorums: quorumsOf({ members: ['n1'] }) };
    const raft = { config, options, nowMs: 0, ...alone } as Partial<Raft<string>> as Raft<string>;
    startRound(raft, leader);
    assert.deepEqual([leader.begun, leader.leaseUntilMs], [[], 0]);
  });
});
