/**
 * Hunts the mutant that preload.ts loaded, under constant membership changes. `find-changing.ts
 * RUNS SEED ALGORITHM` prints the failure as JSON.
 */

import { type Changing, changingMembers } from '../builtin/consensus/support/changing-members.ts';
import { runDetailsOf } from '../support/run-details.ts';

const [runs = '200', seed = '1', algorithm = 'raft'] = process.argv.slice(2);
const outcome = await runDetailsOf(changingMembers(algorithm as Changing, new Map()), {
  numRuns: Number(runs),
  seed: Number(seed),
  endOnFailure: true,
});
const error: unknown = outcome.errorInstance;
const said = error instanceof Error ? error.message : null;
process.stdout.write(`${JSON.stringify({ runs: outcome.numRuns, said })}\n`);
