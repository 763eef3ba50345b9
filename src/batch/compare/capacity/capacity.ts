/**
 * `compare --capacity`. Each run is one search (`src/run/load`) on a fresh cluster, and is checked like any other. Rounds are interleaved.
 *
 *     without faults   a search per round and system
 *     for each fault   the same while it lasts; then a brief injection at 80 % of the fault-free capacity
 */

import { randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { fewestRounds } from '#packages/core/metrics/significance';
import { runInWords } from '#reports/curves/capacity-text';
import type { CapacityComparison, CapacityRun } from '#reports/curves/types';
import { duration, listed, plain, plural } from '#reports/kit/text';
import { type RunOptions, runTest } from '../../../run/run-test.ts';
import { fittedToAll } from '../../../run/spec/abilities.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { folderPart, subjectOf } from '../../../run/spec/subjects.ts';
import { type BatchResult, type ResumeOptions, runInFolder } from '../../batch-folder.ts';
import type { Batch } from '../../run-batch.ts';
import { systemsGiven } from '../../system-argument.ts';
import type { CompareInput } from '../compare.ts';
import { analyzed } from '../conclude-again.ts';
import { prepareFolder, systemFilesOf } from '../folder.ts';
import { concludeCapacity, type StoredCapacity } from './conclude.ts';
import {
  aroundFault,
  type CapacityPlan,
  type CapacityRequest,
  planCapacity,
  underFault,
} from './plan.ts';
import { capacityIn, capacityRun, type Finished, finishedSchema } from './runs.ts';
import { faultTitle } from './words.ts';

export type CapacityInput = CompareInput & Pick<CapacityRequest, 'maxP99Ms'>;

/**
 * Finds the highest rate that each system sustains, without faults and under each fault.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws.
 */
export async function compareCapacity(
  input: CapacityInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<CapacityComparison>> {
  const { rounds = fewestRounds, seed = randomInt(2 ** 31) } = input;
  const given = { ...input, systems: await systemsGiven(input.systems), rounds, seed };
  // Fitting the workload may start a cluster, so a bad request is refused first.
  const { searches, faults } = planCapacity(given);
  const labels = [...searches.keys()];
  const kinds = given.systems.map((name) => subjectOf(name).system);
  const plan = planCapacity(await fittedToAll(given, kinds, options));
  const jobs = jobsOf(plan, rounds);
  const request: StoredCapacity = {
    ...given,
    ...systemFilesOf(given.systems),
    capacity: {
      labels,
      faults: faults.map((entry) => ({ entry, title: faultTitle(entry, plan) })),
    },
  };
  const name = `capacity-${labels.map(folderPart).join('-').slice(0, 100)}`;
  const runs: CapacityRun[] = [];
  const { folder, failure } = await runInFolder(
    { name, request, schema: finishedSchema },
    options,
    (own) => {
      prepareFolder(own, faults);
      options.words?.write(
        `${plain(`Measuring the capacity of ${listed(labels)}: ${plural(jobs.length, 'run')}, seed ${seed}`)}\n`,
      );
      return batchOf({ jobs, runs, request, folder: own }, options);
    },
  );
  if (runs.length === 0) {
    if (failure !== undefined) throw failure;
    options.signal?.throwIfAborted();
  }
  return concludeCapacity(folder, { checks: false }, failure?.message);
}

interface Job extends Omit<Finished, 'folder'> {
  /** The fault-free search with the job's name and seed. */
  readonly search: TestSpec;
  readonly entry?: ScheduleEntry;
}

function jobsOf({ searches, faults }: CapacityPlan, rounds: number): Job[] {
  const stage = (part: Pick<Job, 'kind' | 'fault' | 'entry'>, prefix: string): Job[] =>
    Array.from({ length: rounds }, (_, at) =>
      [...searches].map(([system, spec]) => {
        const name = `${prefix}round-${at + 1}-${spec.name}`;
        return { ...part, system, round: at + 1, search: { ...spec, name, seed: spec.seed + at } };
      }),
    ).flat();
  return [
    ...stage({ kind: 'search' }, ''),
    ...faults.flatMap((entry, fault) => [
      ...stage({ kind: 'search', fault, entry }, `fault-${fault + 1}-`),
      ...stage({ kind: 'backlog', fault, entry }, `backlog-${fault + 1}-`),
    ]),
  ];
}

interface State {
  readonly jobs: readonly Job[];
  /** Grows as runs finish. */
  readonly runs: CapacityRun[];
  readonly request: StoredCapacity;
  readonly folder: string;
}

/** Undefined for the backlog of a system that sustains no load. */
function specOf(
  { kind, system, search, entry }: Job,
  { runs, request }: State,
): TestSpec | undefined {
  if (entry === undefined) return search;
  if (kind === 'search') return underFault(search, entry);
  const capacity = capacityIn(runs, { system }, request.maxP99Ms);
  return capacity?.perSecond ? aroundFault(search, entry, capacity) : undefined;
}

function batchOf(state: State, { words, ...options }: RunOptions): Batch<Job, Finished> {
  const { jobs, runs, request, folder } = state;
  const left = [...jobs];
  const spent = { runs: 0, ms: 0 };
  return {
    next: () => left.shift(),
    nameOf: ({ search }) => search.name,

    async run(job) {
      const spec = specOf(job, state);
      if (spec === undefined) return undefined;
      const store = join(folder, 'runs');
      const startMs = performance.now();
      // Removes the remains of an interrupted attempt.
      rmSync(join(store, spec.name), { recursive: true, force: true });
      const status = words?.isTTY === true && { words };
      const { folder: own, results } = await runTest(spec, {
        ...options,
        ...status,
        store,
        summary: false,
      });
      // Half a search measures nothing, but its violation counts.
      if (options.signal?.aborted === true && results.valid !== false) return undefined;
      const { search: _, entry: __, ...place } = job;
      const finished = { ...place, folder: relative(folder, own) };
      const run = capacityRun(folder, finished, results);
      runs.push(run);
      spent.runs += 1;
      spent.ms += performance.now() - startMs;
      const leftMs = Math.ceil((left.length * spent.ms) / spent.runs / 1000) * 1000;
      const { name, result } = runInWords(run, { ...request, ...request.capacity });
      const line = `run ${jobs.length - left.length} of ${jobs.length}, ${name}: ${run.verdict}, ${result}`;
      words?.write(`${plain(line)}${leftMs > 0 ? `; about ${duration(leftMs)} left` : ''}\n`);
      return finished;
    },

    async restore(finished) {
      const { results } = await analyzed(join(folder, finished.folder), { checks: false });
      runs.push(capacityRun(folder, finished, results));
    },
  };
}
