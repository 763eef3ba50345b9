/** From the request of a capacity comparison to the specs of its runs. */

import { faults } from '#nemesis/index';
import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { validateSchedule } from '#nemesis/schedule/validate';
import { BadInput } from '#packages/core/errors';
import type { Capacity } from '#packages/core/metrics/capacity-rounds';
import { throttleObstacle } from '../../../run/load/node-cpu.ts';
import type { SearchOptions } from '../../../run/load/search.ts';
import { buildSpec, isLeaderless, nodesOf, withoutRoles } from '../../../run/spec/build-spec.ts';
import { known } from '../../../run/spec/known.ts';
import { bypassesProxies } from '../../../run/spec/network-of.ts';
import { refuseUnsupportedHere } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { folderParts, labelOf, subjectName, subjectOf } from '../../../run/spec/subjects.ts';
import { systems } from '../../../systems/index.ts';
import { requireIntegers } from '../../require-integers.ts';
import type { CompareRequest } from '../comparison.ts';
import { withFixedMix } from '../same-mix.ts';

/**
 * `time` is the length of one load step, `clients` the largest client pool, and `nemesis` may name
 * targets: `kill:leader`.
 */
export interface CapacityRequest extends CompareRequest {
  /** A rate counts as sustained only if its p99 latency is at most this. */
  readonly maxP99Ms?: number;
}

export interface CapacityPlan {
  /** By label, the fault-free search of the first round. */
  readonly searches: ReadonlyMap<string, TestSpec>;
  /** Each entry is measured by itself. Its times are those of the brief injection. */
  readonly faults: Schedule;
  /** As requested. If undefined, the nodes are throttled if that is needed for a ranking. */
  readonly nodeCpu: CapacityRequest['nodeCpu'];
}

/** A simulation has less noise, and each of its requests costs CPU time. */
const stepSeconds = { real: 1.5, sim: 1 } as const;

function defaultClients({ world, workload }: TestSpec, names: readonly string[]): number {
  // Each of them is a process.
  if (names.some((name) => systems.get(name)?.hasClientProgram)) return 32;
  // The checks and final operations of other workloads grow too fast with the clients.
  return world === 'real' && workload === 'register' ? 2048 : 64;
}

/**
 * Hundreds of concurrent operations on a few keys could not be checked. Every key also costs a
 * final read on each node.
 */
const keysFor = (clients: number): number =>
  Math.ceil(Math.max(Math.min(clients / 2, 64), clients / 16));

/** The times of a brief fault, in ms. */
const brief = { at: 4000, for: 2000 } as const;

/** The fraction of the capacity at which a brief fault is injected. */
export const backlogLoad = 0.8;

/** At that load the backlog of an outage ideally clears in 4 times its length. */
const backlogPatience = 15;

/** Throws BadInput for a request that cannot be run. Starts nothing. */
export function planCapacity(request: CapacityRequest): CapacityPlan {
  checkRequest(request);
  const { systems: names, seed, maxP99Ms, nemesis: _, schedule: __, ...asked } = request;
  const subjects = names.map(subjectOf);
  const alike = subjects.map(({ system }) => system);
  const test = {
    opTimeoutMs: 5000,
    recoveryTimeoutMs: 60_000,
    ...asked,
    ...(names.length > 1 && { alike }),
    trace: false,
  };
  const first = buildSpec({ ...test, system: '', ...subjects[0] }, seed);
  const { time = stepSeconds[first.world], clients = defaultClients(first, alike) } = request;
  const { activeKeys } = first.workloadOptions;
  const keys = typeof activeKeys === 'number' && {
    activeKeys: Math.max(activeKeys, keysFor(clients)),
  };
  const load = withFixedMix(first, { ...keys, ...request.workloadOptions });
  const schedule = faultsOf(request, first);
  const nemesis = schedule.map(({ fault }) => fault.kind);
  const specs = subjects.map((subject) =>
    buildSpec(
      { ...test, ...load, ...subject, clients, time: 600, nemesis, schedule, bypassProxies: true },
      seed,
    ),
  );
  for (const spec of specs) refuseUnsupportedHere(spec);
  const mayThrottle = specs.length > 1 && !specs.some((spec) => throttleObstacle(spec));
  const { nodeCpu = mayThrottle ? undefined : 'none' } = request;
  const search = {
    nodeCpu: undefined,
    nemesis: [],
    schedule: [],
    // An upper bound: the search ends the run.
    time: 600 + 1000 * time,
    openLoop: {
      kind: 'search' as const,
      stepMs: time * 1000,
      ...(nodeCpu !== 'none' && { endsAtLowerBound: true }),
      ...(maxP99Ms !== undefined && { maxP99Ms }),
    },
    // Curves are comparable only over the same network.
    bypassProxies: request.bypassProxies !== false && specs.every(bypassesProxies),
  };
  const parts = folderParts(specs.map(subjectName));
  return {
    searches: new Map(
      specs.map((spec, at) => [
        labelOf(spec, specs.slice(0, at)),
        { ...spec, ...search, name: parts[at] as string },
      ]),
    ),
    faults: schedule,
    nodeCpu,
  };
}

const unusedFlags = {
  rate: '--rate',
  closedLoop: '--closed-loop',
  intensity: '--intensity',
  interval: '--interval',
  require: '--require',
} as const;

function checkRequest(request: CapacityRequest): void {
  const { rounds, time = 1, maxP99Ms = 1 } = request;
  if (request.systems.length === 0) throw new BadInput('--capacity needs at least one system');
  requireIntegers(1, { rounds }, 1000);
  for (const [field, flag] of Object.entries(unusedFlags)) {
    if ((Reflect.get(request, field) ?? false) === false) continue;
    throw new BadInput(
      `${flag} does not apply to --capacity, which sets the load and the timing of faults.\nnext: omit ${flag}`,
    );
  }
  if (!(time >= 0.1 && time <= 600)) {
    throw new BadInput(
      `--time ${time}: with --capacity it is the length of one load step; allowed: 0.1 to 600 s`,
    );
  }
  if (!(maxP99Ms > 0 && maxP99Ms < Infinity))
    throw new BadInput(`--max-p99 ${maxP99Ms}: must be above 0 ms`);
}

function faultsOf({ nemesis = [], schedule }: CapacityRequest, spec: TestSpec): Schedule {
  const named = [...new Set(nemesis)].filter((name) => name !== 'none');
  const entries: Schedule = schedule ?? named.map((name) => entryOf(name, spec));
  for (const { on, until, fault } of entries) {
    if (on !== undefined || until !== undefined) {
      throw new BadInput(
        '--capacity times its faults itself.\nnext: remove the triggers from the schedule',
      );
    }
    if (
      known(faults, 'fault', fault.kind).onRequest &&
      fault['everyMs'] === undefined &&
      fault.kind !== 'byzantine'
    ) {
      throw new BadInput(
        `--capacity needs a fault that lasts, and ${fault.kind} happens once.\nnext: name one such as kill, pause or slow-link`,
      );
    }
  }
  const timed = entries.map((entry) => ({ ...entry, at: brief.at }));
  for (const entry of timed)
    validateSchedule([entry], { nodes: nodesOf(spec) }, `the fault ${entry.fault.kind}`);
  return timed;
}

function entryOf(name: string, { nodes }: TestSpec): ScheduleEntry {
  if (name === 'all') {
    throw new BadInput(
      '--capacity measures each fault by itself.\nnext: name them, such as --nemesis kill,pause:leader',
    );
  }
  const [kind = '', ...target] = name.split(':');
  return {
    ...brief,
    fault: { kind },
    target: target.join(':') || (nodes === 1 ? 'one' : 'follower'),
  };
}

/**
 * The same search with an allowance. It has no latency objective, because every stop adds latency.
 */
export function throttled(
  search: TestSpec,
  nodeCpu: number,
  more: Pick<SearchOptions, 'referenceRate' | 'endsAtElection'>,
): TestSpec {
  if (search.openLoop?.kind !== 'search') return search;
  const { kind, stepMs } = search.openLoop;
  return { ...search, nodeCpu, openLoop: { kind, stepMs, ...more } };
}

const withEntry = (spec: TestSpec, entry: ScheduleEntry): TestSpec => ({
  ...spec,
  schedule: [isLeaderless(spec) ? withoutRoles(entry) : entry],
});

/** The same search while the fault lasts. */
export const underFault = (search: TestSpec, entry: ScheduleEntry): TestSpec =>
  withEntry(search, { ...entry, at: 1000, for: search.time * 1000 });

/** A brief fault under a constant load below the fault-free capacity. */
export const aroundFault = (
  search: TestSpec,
  entry: ScheduleEntry,
  { perSecond, clients }: Capacity,
): TestSpec => ({
  ...withEntry(search, entry),
  clients,
  rate: backlogLoad * perSecond,
  time: search.time + ((1 + backlogPatience) * entry.for) / 1000,
  openLoop: { kind: 'steady', waitMs: Math.max(10_000, backlogPatience * entry.for) },
});
