/** Lease reads, step by step. The election timeout is 100 ms, and the maximum clock drift 10 %. */

import assert from 'node:assert/strict';
import { Configurations, initialHistory } from '#src/builtin/consensus/paxos/configurations';
import type { Leader, Paxos } from '#src/builtin/consensus/paxos/core';
import { beginRound, newLease } from '#src/builtin/consensus/paxos/leases';
import { Bench, ballot, electionTimeoutMs, heartbeatMs } from '../support/paxos-node.ts';

const leased = (size = 3) => new Bench({ size, options: { reads: 'lease', window: 4 } });

/** Each peer replies to this heartbeat round. */
const grant = (bench: Bench, round: number, ...peers: readonly string[]): Bench => {
  for (const peer of peers) {
    bench.receive(peer, { kind: 'heartbeatReply', ballot: bench.own, known: 1, round });
  }
  return bench;
};

/** Sends n1 a heartbeat, and returns the round for which it grants a lease. */
const granted = (bench: Bench, round = 1): unknown =>
  bench
    .receive('n2', { kind: 'heartbeat', ballot: ballot(1, 'n2'), decided: 1, round })
    .message('heartbeatReply', 'n2').round;

describe('paxos leases', () => {
  it('allow local reads, and run from the start of a round that a majority acknowledged', () => {
    const bench = leased().lead().read(1);
    assert.deepEqual(bench.readsReady(), [], 'nobody has answered');
    bench.readReply('n2', 0).tick(heartbeatMs).tick(10);
    grant(bench, 2, 'n2').clear().read(2);
    assert.deepEqual([bench.readsReady(), bench.sent('readQuery').length], [[2], 0]);
    // 10 ms of the lease had elapsed when the reply arrived.
    bench.tick(79).read(3);
    assert.deepEqual(bench.readsReady(), [2, 3]);
    bench.tick(1).read(4);
    assert.deepEqual([bench.readsReady(), bench.sent('readQuery').length], [[2, 3], 2]);
  });

  it('are not renewed by a reply to an older round, or by one without a grant', () => {
    const bench = leased(5).lead();
    grant(bench.tick(heartbeatMs), 2, 'n2');
    grant(bench, 1, 'n3').receive('n4', { kind: 'heartbeatReply', ballot: bench.own, known: 1 });
    bench.tick(electionTimeoutMs * 0.9 - heartbeatMs).read(1);
    assert.deepEqual(bench.readsReady(), []);
  });

  it('serve no read until the slots of earlier ballots are decided', () => {
    const bench = leased().scout().sync();
    bench.promise('n2', { accepted: [{ slot: 1, command: 'theirs', ballot: ballot(1, 'n2') }] });
    grant(bench, 1, 'n2').read(7);
    assert.deepEqual(bench.readsReady(), []);
    bench.sync().p2b('n2', 1).clear().read(8);
    assert.deepEqual(bench.readsReady(), [8]);
  });

  it('stop an acceptor from promising to another node for an election timeout', () => {
    const bench = leased().tick(electionTimeoutMs - 1);
    assert.equal(
      bench.p1a('n2', 1).sent('p1b').length,
      0,
      'it may have granted one before it started',
    );
    bench.tick(1).p1a('n2', 1);
    assert.equal(bench.sent('p1b').length, 1);
    assert.equal(granted(bench), 1);
    bench
      .clear()
      .tick(electionTimeoutMs - 1)
      .p1a('n3', 5);
    bench.heartbeat('n3', 5).p2a('n3', 5, [{ slot: 1 }]);
    assert.deepEqual([bench.sent('p1b'), bench.sent('p2b'), bench.status().term], [[], [], 1]);
    assert.equal(bench.p1a('n2', 4).sent('p1b').length, 1, 'its own leader may begin again');
    bench.tick(1).p1a('n3', 5);
    assert.equal(bench.sent('p1b').length, 2);
  });

  it('are granted only by nodes with leases enabled', () => {
    assert.equal(granted(new Bench()), undefined);
  });

  it('are revoked for the whole ballot by a leadership transfer, which releases the acceptors', () => {
    const bench = leased().lead();
    grant(bench, 1, 'n2', 'n3').transfer(9, 'n2').read(1);
    assert.deepEqual(bench.readsReady(), []);
    bench.tick(heartbeatMs);
    assert.equal(bench.message('heartbeat').round, undefined);
    const acceptor = leased().tick(electionTimeoutMs).p1a('n2', 1);
    granted(acceptor);
    const asked = { kind: 'p1a', ballot: ballot(5, 'n3'), fromSlot: 1 } as const;
    // A p1a from an earlier transfer.
    acceptor.clear().receive('n3', { ...asked, wantedBy: ballot(0, 'n2') });
    assert.equal(acceptor.sent('p1b').length, 0);
    acceptor.receive('n3', { ...asked, wantedBy: ballot(1, 'n2') });
    assert.equal(acceptor.sent('p1b').length, 1);
    const next = leased().tick(electionTimeoutMs).heartbeat('n2', 1);
    next.receive('n2', { kind: 'handOver', ballot: ballot(1, 'n2') });
    assert.deepEqual(next.message('p1a').wantedBy, ballot(1, 'n2'));
  });

  it('track a bounded number of unacknowledged rounds', () => {
    const config = { timing: { heartbeatMs, electionTimeoutMs } };
    const paxos = { self: 'n1', nowMs: 0, config, options: { reads: 'lease', maxClockDrift: 0.1 } };
    const configurations = new Configurations(initialHistory(['n1', 'n2', 'n3'], 4));
    const node = { ...paxos, learner: { configurations } } as unknown as Paxos<string>;
    const leader = { lease: newLease(node), ballot: ballot(3, 'n1') } as Leader<string>;
    for (; node.nowMs < 100 * electionTimeoutMs; node.nowMs += heartbeatMs) {
      beginRound(node, leader);
    }
    assert.equal(leader.lease?.begun.length, electionTimeoutMs / heartbeatMs);
  });

  it('must be granted again after a reconfiguration', () => {
    const bench = leased().lead();
    grant(bench, 1, 'n2', 'n3').change(9, 'n1', 'n2').sync().p2b('n2', 1);
    bench.read(1);
    assert.deepEqual(bench.readsReady(), []);
  });
});
