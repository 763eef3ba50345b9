/** Algorithms while their members change. The number of runs and the seed come from DISSENT_CONSENSUS_RUNS and DISSENT_CONSENSUS_SEED. */

import assert from 'node:assert/strict';
import fc from 'fast-check';
import { changingMembers } from '../../builtin/consensus/support/changing-members.ts';

const numRuns = Number(process.env['DISSENT_CONSENSUS_RUNS'] ?? 80);
const seed = Number(process.env['DISSENT_CONSENSUS_SEED'] ?? 20262);

/** A set of runs that never reached them is no evidence. */
const corners = {
  raft: ['snapshotInstalled', 'snapshotNotNeeded', 'configCutOff', 'transferEnded'],
  paxos: ['restored', 'extended', 'caughtUp'],
  'omni-paxos': ['restored', 'stopSign', 'configured'],
} as const;

for (const algorithm of ['raft', 'paxos', 'omni-paxos'] as const) {
  describe(`${algorithm} while its members change @nightly`, function () {
    this.timeout(0);

    it('keeps its promises, and reaches the corners where they could break', () => {
      const totals = new Map<string, number>();
      // A smaller failing plan takes minutes to find, and the failing one is known by its seed and path.
      fc.assert(changingMembers(algorithm, totals), { numRuns, seed, endOnFailure: true });
      const offered = algorithm === 'omni-paxos' ? ['changed'] : ['changed', 'transferred'];
      for (const corner of [...offered, ...corners[algorithm]]) {
        assert.ok(totals.get(corner), `never reached: ${corner}`);
      }
    });
  });
}
