/** The finished runs of a capacity comparison: how they are stored, and their capacities. */

import { join } from 'node:path';
import { z } from 'zod';
import { type Capacity, pooledCapacity } from '#packages/core/metrics/capacity-rounds';
import { verdictName } from '#reports/compare/text';
import type { CapacityRun } from '#reports/curves/types';
import type { Results } from '#reports/run/results';
import { readTest } from '../../../run/folder/folder.ts';

/** A line of `results.jsonl`. The measurements are in the run's folder. */
export const finishedSchema = z.strictObject({
  system: z.string(),
  round: z.int(),
  kind: z.enum(['search', 'backlog']),
  fault: z.int().exactOptional(),
  folder: z.string(),
});
export type Finished = z.infer<typeof finishedSchema>;

/** `parent` is the folder of the comparison. */
export function capacityRun(parent: string, finished: Finished, results: Results): CapacityRun {
  const { spec } = readTest(join(parent, finished.folder));
  const { valid, exitCode, reasons, faults, load } = results;
  // Without its fault, a run would report the healthy cluster's figures as the degraded one's.
  const counts =
    finished.fault === undefined || faults.some(({ outcome }) => outcome.kind === 'installed');
  const verdict = verdictName(results, spec.consistencyModels ?? [spec.workload]);
  return {
    ...finished,
    valid,
    exitCode,
    verdict,
    reasons,
    steps: [],
    ...(counts && load?.openLoop),
  };
}

/** `fault`: its index, or undefined for the fault-free capacity. */
export const capacityIn = (
  runs: readonly CapacityRun[],
  { system, fault }: { readonly system: string; readonly fault?: number | undefined },
  maxP99Ms: number | undefined,
): Capacity | undefined =>
  pooledCapacity(
    runs
      .filter((run) => run.kind === 'search' && run.system === system && run.fault === fault)
      .map(({ steps }) => steps),
    maxP99Ms,
  );
