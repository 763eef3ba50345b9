/** A worker thread of `dissent shrink`. */

import { workerData } from 'node:worker_threads';
import { loadParts } from '../../run/spec/parts.ts';
import type { KnownFailure } from '../hunt/known/match.ts';
import { runShrinkJob, type ShrinkJob } from '../hunt/shrink/pooled.ts';
import { serveJobs } from '../pool.ts';

serveJobs(async (job: ShrinkJob) => {
  await loadParts(job.spec);
  return runShrinkJob(job, workerData as readonly KnownFailure[]);
});
