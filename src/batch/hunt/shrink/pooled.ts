/** The simulations of a shrinker whose search runs in the main thread. */

import type { FoundBy } from '../../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { KnownFailure } from '../known/match.ts';
import { inconclusive, recordSimulated, runSimulated } from '../run-simulated.ts';
import type { Run } from '../runner.ts';
import { Lookahead } from './lookahead.ts';
import type { Candidates } from './shrink-failure.ts';
import { candidatesOf, runCandidate } from './shrink-simulated.ts';

export type ShrinkJob = { readonly spec: TestSpec } & (
  | { readonly kind: 'stored' }
  | { readonly kind: 'candidate'; readonly by: readonly FoundBy[] }
  | { readonly kind: 'record'; readonly traceHash: string | undefined }
);

/** The side of a worker thread. */
export function runShrinkJob(
  job: ShrinkJob,
  knownFailures: readonly KnownFailure[],
): Promise<SimulatedOutcome> {
  if (job.kind === 'stored') return runSimulated(job.spec, { hash: true, knownFailures });
  if (job.kind === 'record') return recordSimulated(job.spec, job.traceHash);
  return runCandidate(job.spec, { by: job.by, knownFailures }).catch(inconclusive);
}

export const pooledCandidates = (
  failed: Run<SimulatedOutcome>,
  by: FoundBy,
  request: (job: ShrinkJob) => Promise<SimulatedOutcome>,
  workers: number,
): Candidates<SimulatedOutcome> => ({
  ...candidatesOf(failed.spec.system, failed.outcome, by, (checks) => {
    const ahead = new Lookahead(
      (spec) => request({ kind: 'candidate', spec, by: checks }),
      workers,
    );
    return (spec, _signal, upcoming) => ahead.run(spec, upcoming);
  }),
  record: (spec, traceHash) => request({ kind: 'record', spec, traceHash }),
});
