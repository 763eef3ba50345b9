/** A worker thread of `dissent shrink`. */

import type { FoundBy } from '../../run/analyze/verdict.ts';
import { loadParts } from '../../run/spec/parts.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { KnownFailure } from '../hunt/known/match.ts';
import {
  inconclusive,
  recordSimulated,
  runSimulated,
  type SimulatedOutcome,
} from '../hunt/run-simulated.ts';
import { runCandidate } from '../hunt/shrink/shrink-simulated.ts';
import { serveJobs } from '../pool.ts';

export type ShrinkJob = {
  readonly spec: TestSpec;
  readonly knownFailures?: readonly KnownFailure[];
} & (
  | { readonly kind: 'stored' }
  | { readonly kind: 'candidate'; readonly by: readonly FoundBy[] }
  | { readonly kind: 'record'; readonly traceHash: string | undefined }
);

serveJobs(async (job: ShrinkJob): Promise<SimulatedOutcome> => {
  const { spec, knownFailures } = job;
  await loadParts(spec);
  if (job.kind === 'stored') return runSimulated(spec, { hash: true, knownFailures });
  if (job.kind === 'record') return recordSimulated(spec, job.traceHash);
  return runCandidate(spec, { by: job.by, knownFailures }).catch(inconclusive);
});
