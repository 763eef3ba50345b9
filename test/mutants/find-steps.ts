/**
 * Hunts the mutant that preload.ts loaded, in random interleavings of Multi-Paxos with
 * reconfiguration. `find-steps.ts RUNS SEED` prints the failure as JSON.
 */

import { playSteps } from '../builtin/consensus/support/paxos-steps.ts';

const [runs, first] = [process.argv[2] ?? 400, process.argv[3] ?? 1].map(Number) as [
  number,
  number,
];

function find(): { readonly runs: number; readonly said: string | null } {
  for (let seed = first; seed < first + runs; seed += 1) {
    try {
      playSteps(seed, 7);
    } catch (error) {
      const said = error instanceof Error ? error.message : String(error);
      return { runs: seed - first + 1, said };
    }
  }
  return { runs, said: null };
}

process.stdout.write(`${JSON.stringify(find())}\n`);
