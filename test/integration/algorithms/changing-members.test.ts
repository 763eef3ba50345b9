/**
 * Random schedules with membership changes. DISSENT_CONSENSUS_RUNS and DISSENT_CONSENSUS_SEED set
 * the number of runs and the seed.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { changingMembers } from '../../builtin/consensus/support/changing-members.ts';

const numRuns = Number(process.env['DISSENT_CONSENSUS_RUNS'] ?? 80);
const seed = Number(process.env['DISSENT_CONSENSUS_SEED'] ?? 20262);

/** Coverage points that the runs must reach, or a pass proves little. */
const coveragePoints = {
  raft: ['snapshotInstalled', 'snapshotNotNeeded', 'configCutOff', 'transferEnded'],
  paxos: ['restored', 'extended', 'caughtUp'],
  'omni-paxos': ['restored', 'stopSign', 'configured'],
} as const;

for (const algorithm of ['raft', 'paxos', 'omni-paxos'] as const) {
  describe(`${algorithm} under membership changes @nightly`, function () {
    this.timeout(0);

    it('violates no property, and reaches the required coverage points', async () => {
      const totals = new Map<string, number>();
      // No shrinking: it takes minutes, and the seed and path identify the failing plan.
      await fc.assert(changingMembers(algorithm, totals), { numRuns, seed, endOnFailure: true });
      const offered = algorithm === 'omni-paxos' ? ['changed'] : ['changed', 'transferred'];
      for (const point of [...offered, ...coveragePoints[algorithm]]) {
        assert.ok(totals.get(point), `never reached: ${point}`);
      }
    });
  });
}
