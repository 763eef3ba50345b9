/**
 * Multi-Paxos under random steps: any message may be next, late, lost or doubled, any write may be the last before a crash. The number of
 * worlds and the first seed come from DISSENT_CONSENSUS_RUNS and DISSENT_CONSENSUS_SEED.
 */

import assert from 'node:assert/strict';
import { playSteps } from '../support/paxos-steps.ts';

const runs = Number(process.env['DISSENT_CONSENSUS_RUNS'] ?? 120);
const first = Number(process.env['DISSENT_CONSENSUS_SEED'] ?? 1);

function playAll(nodes: number, corners: readonly string[]): void {
  const totals = new Map<string, number>();
  for (let seed = first; seed < first + runs; seed += 1) {
    try {
      const { counts } = playSteps(seed, nodes);
      for (const [what, count] of counts) totals.set(what, (totals.get(what) ?? 0) + count);
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
    }
  }
  for (const corner of corners) assert.ok(totals.has(corner), `never reached: ${corner}`);
}

describe('paxos under random steps', function () {
  this.timeout(0);

  it('keeps its promises with snapshots at any time', () => {
    playAll(3, ['crash', 'preempted', 'holeFilled', 'read', 'renamed', 'snapshot', 'restored']);
  });

  it('keeps them while the members change, and old ones are turned off for good', () => {
    playAll(7, ['changed', 'turned off', 'extended', 'handOver', 'snapshot', 'not-caught-up']);
  });
});
