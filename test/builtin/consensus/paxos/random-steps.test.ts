/**
 * Multi-Paxos under random interleavings: messages are reordered, lost and duplicated, and a node
 * may crash after any write. DISSENT_CONSENSUS_RUNS and DISSENT_CONSENSUS_SEED set the number of
 * runs and the first seed.
 */

import assert from 'node:assert/strict';
import { playSteps } from '../support/paxos-steps.ts';

const runs = Number(process.env['DISSENT_CONSENSUS_RUNS'] ?? 40);
const first = Number(process.env['DISSENT_CONSENSUS_SEED'] ?? 1);

function playAll(nodes: number, coveragePoints: readonly string[]): void {
  const totals = new Map<string, number>();
  for (let seed = first; seed < first + runs; seed += 1) {
    try {
      const { counts } = playSteps(seed, nodes);
      for (const [what, count] of counts) totals.set(what, (totals.get(what) ?? 0) + count);
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
    }
  }
  for (const point of coveragePoints) assert.ok(totals.has(point), `never reached: ${point}`);
}

describe('paxos under random steps', function () {
  this.timeout(0);

  it('is safe and live with snapshots at any time', () => {
    playAll(3, ['crash', 'preempted', 'holeFilled', 'read', 'renamed', 'snapshot', 'restored']);
  });

  it('is safe and live under reconfiguration, with removed nodes decommissioned', () => {
    playAll(7, ['changed', 'turned off', 'extended', 'handOver', 'snapshot', 'not-caught-up']);
  });
});
