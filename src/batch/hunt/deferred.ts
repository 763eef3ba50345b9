/** Failures that are saved at once but shrunk after the search, so that shrinking does not use up a short time budget. */

import { type HuntCounts, type HuntFailure, noCounts } from '../formats/hunt-result.ts';
import type { Batch } from '../run-batch.ts';

export interface Deferred {
  readonly seed: number;
  finish(): Promise<HuntFailure>;
}

/** Shrinking is deferred if it could take more than this fraction of the remaining search. */
const inlineFractionMax = 0.1;

export const isWorthDeferring = (shrinkMs: number, leftSeconds: number, workers: number): boolean =>
  shrinkMs / 1000 > inlineFractionMax * leftSeconds * workers && leftSeconds > 0;

const nameOf = ({ seed }: Deferred): string => `shrink ${seed}`;

/** Each result replaces the unshrunk failure of its seed. */
export const deferredBatch = (
  waiting: Deferred[],
  onFinished: (job: string, counts: HuntCounts) => void,
): Batch<Deferred, never> => ({
  next: () => waiting.shift(),
  nameOf,
  async run(job) {
    onFinished(nameOf(job), { ...noCounts, failures: [await job.finish()] });
    return undefined;
  },
  restore: () => undefined,
});
