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
  nodeCpu: z.number().exactOptional(),
  timeoutFactor: z.number().exactOptional(),
  isRepeat: z.literal(true).exactOptional(),
  folder: z.string(),
});
export type Finished = z.infer<typeof finishedSchema>;

/** `parent` is the folder of the comparison. */
export function capacityRun(parent: string, finished: Finished, results: Results): CapacityRun {
  const { spec } = readTest(join(parent, finished.folder));
  const { valid, exitCode, reasons, faults, load } = results;
  // Without its fault, a run would report the healthy cluster's figures as the degraded one's.
  const hasFault =
    finished.fault === undefined || faults.some(({ outcome }) => outcome.kind === 'installed');
  const isHeld = Object.values(results.nodeCpu?.nodes ?? {}).every((use) => use.isHeld);
  const verdict = verdictName(results, spec.consistencyModels ?? [spec.workload]);
  return {
    ...finished,
    valid,
    exitCode,
    verdict,
    reasons,
    steps: [],
    ...(hasFault && isHeld && load?.openLoop),
  };
}

/** The probability of any false difference in capacity in one comparison, and of any in cost. */
export const level = 0.05;

/**
 * The runs with this allowance, or without any. A repeated run or round counts by its repetition.
 */
export function runsWith(runs: readonly CapacityRun[], nodeCpu?: number): CapacityRun[] {
  const own = runs.filter((run) => run.nodeCpu === nodeCpu);
  const roundOf = ({ round, fault }: CapacityRun): string => `${round} ${fault}`;
  const lastFactors = new Map(own.map((run) => [roundOf(run), run.timeoutFactor]));
  return own.filter(
    (run, at) => !own[at + 1]?.isRepeat && run.timeoutFactor === lastFactors.get(roundOf(run)),
  );
}

/** By system, the steps of each search. `fault`: its index, or undefined for none. */
export function searchesIn(runs: readonly CapacityRun[], fault?: number) {
  const searches = runs.filter((run) => run.kind === 'search' && run.fault === fault);
  const bySystem = [...Map.groupBy(searches, ({ system }) => system)];
  return Object.fromEntries(bySystem.map(([system, own]) => [system, own.map((run) => run.steps)]));
}

/** Omits the systems without a finished search. */
export const capacitiesIn = (
  runs: readonly CapacityRun[],
  fault?: number,
  maxP99Ms?: number,
): Record<string, Capacity> =>
  Object.fromEntries(
    Object.entries(searchesIn(runs, fault)).flatMap(([system, rounds]) => {
      const capacity = pooledCapacity(rounds, maxP99Ms);
      return capacity ? [[system, capacity]] : [];
    }),
  );

/**
 * A rate that every system sustains with ease when it is not throttled; undefined if there is none.
 */
export function commonRate(runs: readonly CapacityRun[]): number | undefined {
  const rates = Object.values(capacitiesIn(runsWith(runs))).map(({ perSecond }) => perSecond);
  return (rates.length > 1 && Number((Math.min(...rates) / 2).toPrecision(2))) || undefined;
}
