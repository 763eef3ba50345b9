/**
 * `compare --capacity`. Each run is one search (`src/run/load`) on a fresh cluster, and is checked
 * like any other.
 */

import { randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fewestRounds } from '#packages/core/metrics/significance';
import { relabeller } from '#reports/compare/labelled';
import { systemLabels } from '#reports/compare/labels';
import { runInWords } from '#reports/curves/capacity-text';
import type { CapacityComparison, CapacityRun } from '#reports/curves/types';
import { duration, listed, plain, plural } from '#reports/kit/text';
import { hostShare } from '../../../run/load/node-cpu.ts';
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
import { agendaOf, type Job, nextTimeoutFactor, type Scope } from './agenda.ts';
import { concludeCapacity, type StoredCapacity } from './conclude.ts';
import { longerTimeoutsOf, withLongerTimeout } from './election-timeouts.ts';
import {
  aroundFault,
  type CapacityPlan,
  type CapacityRequest,
  planCapacity,
  throttled,
  underFault,
} from './plan.ts';
import {
  capacitiesIn,
  capacityRun,
  commonRate,
  type Finished,
  finishedSchema,
  runsWith,
} from './runs.ts';
import { faultTitle } from './words.ts';

export type CapacityInput = CompareInput & Pick<CapacityRequest, 'maxP99Ms'>;

/**
 * Finds the highest rate that each system sustains, without faults and under each fault.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws.
 */
export function compareCapacity(
  input: CapacityInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<CapacityComparison>> {
  return measureCapacity(input, options);
}

/** `shared`: what gives the values of `--vary` the same allowance. */
export async function measureCapacity(
  input: CapacityInput,
  options: RunOptions & ResumeOptions,
  shared: { readonly nodes?: number | undefined; readonly nodeCpu?: number | undefined } = {},
): Promise<BatchResult<CapacityComparison>> {
  const { rounds = fewestRounds, seed = randomInt(2 ** 31) } = input;
  const given = { ...input, systems: await systemsGiven(input.systems), rounds, seed };
  // Fitting the workload may start a cluster, so a bad request is refused first.
  const { searches, faults } = planCapacity(given);
  const labels = [...searches.keys()];
  const kinds = given.systems.map((name) => subjectOf(name).system);
  const plan = planCapacity(await fittedToAll(given, kinds, options));
  const longerTimeouts = longerTimeoutsOf(plan.searches);
  const scope: Scope = {
    longerTimeouts,
    labels,
    rounds,
    faults: faults.length,
    maxP99Ms: input.maxP99Ms,
    nodeCpu: shared.nodeCpu ?? plan.nodeCpu ?? (options.hosts && 'none'),
    hostShare: hostShare(shared.nodes ?? Math.max(...searches.values().map(({ nodes }) => nodes))),
  };
  const request: StoredCapacity = {
    ...given,
    ...systemFilesOf(given.systems),
    capacity: {
      labels,
      withTimeoutOption: longerTimeouts.systems,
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
        `${plain(`Measuring the capacity of ${listed(systemLabels(labels))}: ${plural(agendaOf(scope, []).length, 'run')}, seed ${seed}`)}\n`,
      );
      return batchOf({ plan, scope, runs, request, folder: own }, options);
    },
  );
  if (runs.length === 0) {
    if (failure !== undefined) throw failure;
    options.signal?.throwIfAborted();
  }
  return concludeCapacity(folder, { checks: false }, failure?.message);
}

interface State {
  readonly plan: CapacityPlan;
  readonly scope: Scope;
  /** Grows as runs finish. */
  readonly runs: CapacityRun[];
  readonly request: StoredCapacity;
  readonly folder: string;
}

function nameOf(
  { system, round, kind, fault, nodeCpu, timeoutFactor, isRepeat }: Job,
  plan: CapacityPlan,
): string {
  const parts = [
    nodeCpu !== undefined && `cpu-${nodeCpu}`,
    timeoutFactor !== undefined && `timeouts-x${timeoutFactor}`,
    fault !== undefined && `${kind === 'search' ? 'fault' : kind}-${fault + 1}`,
    isRepeat && 'repeated',
    `round-${round}-${plan.searches.get(system)?.name}`,
  ];
  return parts.filter(Boolean).join('-');
}

/** Undefined for the backlog of a system that sustains no load. */
function specOf(job: Job, { plan, scope, runs, request }: State): TestSpec | undefined {
  const { system, round, kind, fault, nodeCpu, timeoutFactor } = job;
  const planned = plan.searches.get(system) as TestSpec;
  const isLonger = timeoutFactor !== undefined && scope.longerTimeouts?.systems.includes(system);
  const first = isLonger ? withLongerTimeout(planned, timeoutFactor) : planned;
  const entry = fault === undefined ? undefined : plan.faults[fault];
  const own = { ...first, name: nameOf(job, plan), seed: first.seed + round - 1 };
  const referenceRate = entry ? undefined : commonRate(runs);
  const endsAtElection = nextTimeoutFactor(scope, job) !== undefined;
  const search = nodeCpu ? throttled(own, nodeCpu, { referenceRate, endsAtElection }) : own;
  if (entry === undefined) return search;
  if (kind === 'search') return underFault(search, entry);
  const maxP99Ms = nodeCpu ? undefined : request.maxP99Ms;
  const capacity = capacitiesIn(runsWith(runs, nodeCpu), undefined, maxP99Ms)[system];
  return capacity?.perSecond ? aroundFault(search, entry, capacity) : undefined;
}

function batchOf(state: State, { words, ...options }: RunOptions): Batch<Job, Finished> {
  const { plan, scope, runs, request, folder } = state;
  let begun = 0;
  const spent = { runs: 0, ms: 0 };
  return {
    next: () => agendaOf(scope, runs)[begun++],
    nameOf: (job) => nameOf(job, plan),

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
      const finished = { ...job, folder: relative(folder, own) };
      const run = capacityRun(folder, finished, results);
      runs.push(run);
      spent.runs += 1;
      spent.ms += performance.now() - startMs;
      const { length } = agendaOf(scope, runs);
      const leftMs = Math.ceil(((length - begun) * spent.ms) / spent.runs / 1000) * 1000;
      const { name, result } = runInWords(run, { ...request, ...request.capacity });
      const line = `run ${begun} of ${length}, ${relabeller(scope.labels)(name)}: ${run.verdict}, ${result}`;
      words?.write(`${plain(line)}${leftMs > 0 ? `; about ${duration(leftMs)} left` : ''}\n`);
      return finished;
    },

    async restore(finished) {
      const { results } = await analyzed(join(folder, finished.folder), { checks: false });
      runs.push(capacityRun(folder, finished, results));
    },
  };
}
