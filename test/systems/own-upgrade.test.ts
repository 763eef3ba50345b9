import assert from 'node:assert/strict';
import { paxos } from '#src/builtin/consensus/paxos/index';
import { raft } from '#src/builtin/consensus/raft/index';
import { ownSystem } from '#src/builtin/own';

describe('an upgrade to other options', () => {
  for (const algorithm of [raft, paxos]) {
    const system = ownSystem(algorithm);
    const change = (given: object, wanted: Readonly<Record<string, unknown>>) =>
      system.upgraded?.(system.options.parse(given), wanted) as Readonly<Record<string, unknown>>;

    it(`of ${algorithm.name} may change per-node options but not quorum sizes`, () => {
      assert.equal(change({}, { reads: 'follower' })['reads'], 'follower');
      assert.equal(change({}, { electionTimeoutMs: 900 })['electionTimeoutMs'], 900);
      assert.throws(() => change({}, { quorums: '4/2' }), /quorums of .* cannot change/);
    });

    it(`of ${algorithm.name} may not change options that leases depend on`, () => {
      const leased = { reads: 'lease' };
      assert.equal(change(leased, { maxBatchEntries: 8 })['maxBatchEntries'], 8);
      assert.throws(() => change(leased, { reads: 'follower' }), /reads of .* cannot change/);
      assert.throws(() => change(leased, { electionTimeoutMs: 200 }), /electionTimeoutMs of/);
    });
  }
});
