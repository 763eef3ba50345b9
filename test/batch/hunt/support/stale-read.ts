/** A failing simulated run in which a deposed leader serves a read. */

import type { Repro } from '#src/batch/hunt/repro/repro';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';

/**
 * Isolates n1, writes through another node, then reads from n1. The read is stale if n1 was the
 * leader, as for a third of the seeds.
 */
const staleRead = (seed: number): TestSpec => ({
  ...buildSpec(
    {
      system: 'raft',
      systemOptions: { reads: 'local-leader', checkQuorum: false },
      world: 'sim',
      nodes: 3,
      clients: 3,
      time: 4,
      schedule: [{ at: 1500, for: 2500, fault: { kind: 'partition' }, target: 'n1' }],
    },
    seed,
  ),
  operations: [
    { at: 1000, thread: 1, f: 'write', key: 'k', value: 1 },
    { at: 3000, thread: 1, f: 'write', key: 'k', value: 2 },
    { at: 3500, thread: 0, f: 'read', key: 'k', value: null },
  ],
});

export async function staleReadRepro(): Promise<Repro> {
  for (let seed = 1; seed < 30; seed += 1) {
    const spec = staleRead(seed);
    const { verdict } = await runSimulated(spec, { by: ['invariant'] });
    if (verdict.kind !== 'failed') continue;
    const origin = { seed, faults: 1, operations: 3, tried: 0 };
    return { kind: 'dissent-repro', spec, failure: verdict, traceHash: '', operations: 3, origin };
  }
  throw new Error('n1 never led');
}
