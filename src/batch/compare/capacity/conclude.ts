/** From the folder of a capacity comparison to its results and reports. */

import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { clearingOf } from '#packages/core/metrics/backlog';
import { capacityDifferences } from '#packages/core/metrics/capacity-rounds';
import { costsAt } from '#packages/core/metrics/common-load';
import { capacitySheet } from '#reports/curves/capacity-sheet';
import { runInWords } from '#reports/curves/capacity-text';
import { capacityCsv } from '#reports/curves/csv';
import type {
  Capacities,
  CapacityComparison,
  CapacityRun,
  FaultCapacities,
  Measurement,
} from '#reports/curves/types';
import { readTest } from '../../../run/folder/folder.ts';
import type { BatchResult } from '../../batch-folder.ts';
import { readHead, storedResults } from '../../results-file.ts';
import { type AgainOptions, analyzed } from '../conclude-again.ts';
import { durabilityWarning, type MeasuredRun } from '../durability.ts';
import { outcomeOf, writeResults } from '../folder.ts';
import { backlogLoad, type CapacityRequest } from './plan.ts';
import {
  capacitiesIn,
  capacityRun,
  commonRate,
  finishedSchema,
  level,
  runsWith,
  searchesIn,
} from './runs.ts';
import { unequalWorkIn } from './unequal-work.ts';
import { environmentInWords } from './words.ts';

/** The request in `results.jsonl`, with what a report needs when the user's files are gone. */
export interface StoredCapacity extends CapacityRequest {
  readonly capacity: {
    readonly labels: readonly string[];
    /** Those of the systems whose election timeout can be lengthened. */
    readonly withTimeoutOption?: readonly string[];
    readonly faults: readonly Pick<FaultCapacities, 'entry' | 'title'>[];
  };
}

/** Omits the systems without runs. */
const bySystem = <Value>(runs: readonly CapacityRun[], of: (run: CapacityRun) => Value[]) =>
  Object.fromEntries(
    [...Map.groupBy(runs, ({ system }) => system)].map(([system, own]) => [
      system,
      own.flatMap(of),
    ]),
  );

/** From the runs with this allowance, or without any. */
function measurementOf(
  { capacity: { faults }, maxP99Ms }: StoredCapacity,
  all: readonly CapacityRun[],
  nodeCpu?: number,
): Measurement {
  const invalid = all.filter(({ valid }) => valid === false).map(({ system }) => system);
  const runs = runsWith(all, nodeCpu);
  const under = (fault?: number): Capacities => {
    const capacity = capacitiesIn(runs, fault, nodeCpu ? undefined : maxP99Ms);
    return {
      capacity,
      differences: capacityDifferences(capacity, invalid, level / (1 + faults.length)),
    };
  };
  return {
    ...under(),
    faults: faults.map((fault, at) => ({
      ...fault,
      ...under(at),
      load: backlogLoad,
      backlog: bySystem(runs, (run) =>
        run.fault === at && run.backlog ? [clearingOf(run.backlog)] : [],
      ),
    })),
    runs,
  };
}

export function measurementsOf(request: StoredCapacity, all: readonly CapacityRun[]) {
  const unthrottled = measurementOf(request, all);
  const nodeCpu = all.at(-1)?.nodeCpu;
  const last = nodeCpu ? measurementOf(request, all, nodeCpu) : unthrottled;
  const discarded = all.filter((run) => run.nodeCpu && !last.runs.includes(run));
  const factor = all.at(-1)?.timeoutFactor;
  const longerTimeouts = factor !== undefined && {
    factor,
    systems: request.capacity.withTimeoutOption ?? [],
    fromRound: last.runs.find((run) => run.timeoutFactor === factor)?.round ?? 1,
  };
  const rate = commonRate(all);
  const commonLoad = rate === undefined ? undefined : costsAt(rate, searchesIn(last.runs), level);
  return {
    ...unthrottled,
    ...(nodeCpu !== undefined && {
      throttled: { nodeCpu, ...last, discarded, ...(longerTimeouts && { longerTimeouts }) },
    }),
    ...(commonLoad && { commonLoad }),
    verdicts: bySystem(all, ({ verdict }) => [verdict]),
  };
}

/** How many runs the last measurement lacks, at least. */
export function missingRuns(
  { rounds, nodeCpu = 'none', capacity: { labels, faults } }: StoredCapacity,
  measured: Measurement & Pick<CapacityComparison, 'throttled'>,
): number {
  if (nodeCpu !== 'none' && measured.throttled === undefined) return 1;
  const { capacity, runs } = measured.throttled ?? measured;
  const serving = Object.values(capacity).filter(({ perSecond }) => perSecond > 0);
  return rounds * (labels.length + (labels.length + serving.length) * faults.length) - runs.length;
}

/** Throws BadInput if no run has finished. */
export async function concludeCapacity(
  folder: string,
  options: AgainOptions,
  harnessFailure?: string,
): Promise<BatchResult<CapacityComparison>> {
  const head = await readHead(folder);
  const request = head.asked as unknown as StoredCapacity;
  const runs: CapacityRun[] = [];
  const sources: MeasuredRun[] = [];
  for await (const { result } of storedResults(folder, finishedSchema)) {
    const own = join(folder, result.folder);
    const { results } = await analyzed(own, options);
    runs.push(capacityRun(folder, result, results));
    sources.push({ system: result.system, spec: readTest(own).spec, folder: own, results });
  }
  const unequalDurability = durabilityWarning(sources);
  const unequalWork = unequalWorkIn(sources);
  const tests = runs.map((run) => readTest(join(folder, run.folder)));
  const { spec } = tests[0] ?? {};
  if (spec === undefined)
    throw new BadInput(
      `no run of ${folder} has finished.\nnext: continue it with \`dissent resume\``,
    );
  const { rounds, seed, maxP99Ms } = request;
  const { labels } = request.capacity;
  const measured = measurementsOf(request, runs);
  const planned = runs.length + missingRuns(request, measured);
  const parts = runs.map((run) => ({ ...run, name: runInWords(run, measured).name }));
  const result: CapacityComparison = {
    ...outcomeOf({ folder, head, systems: labels, parts, planned, harnessFailure }),
    rounds,
    seed,
    world: spec.world,
    workload: spec.workload,
    nodes: spec.nodes,
    ...(maxP99Ms !== undefined && { maxP99Ms }),
    environment: [...new Set(tests.flatMap(environmentInWords))],
    ...(unequalDurability !== undefined && { unequalDurability }),
    ...(unequalWork.length > 0 && { unequalWork }),
    ...measured,
  };
  return writeResults(folder, result, {
    sheet: capacitySheet(result),
    csv: capacityCsv(result),
    parts,
  });
}
