/**
 * Looks for the mutant that preload.ts has planted in this process, in clusters whose members change all the time: `find-changing.ts RUNS SEED
 * ALGORITHM` prints what gave it away as one JSON document.
 */

import fc from 'fast-check';
import { type Changing, changingMembers } from '../builtin/consensus/support/changing-members.ts';

const [runs = '200', seed = '1', algorithm = 'raft'] = process.argv.slice(2);
const outcome = fc.check(changingMembers(algorithm as Changing, new Map()), {
  numRuns: Number(runs),
  seed: Number(seed),
  endOnFailure: true,
});
const error: unknown = outcome.errorInstance;
const said = error instanceof Error ? error.message : null;
process.stdout.write(`${JSON.stringify({ runs: outcome.numRuns, said })}\n`);
