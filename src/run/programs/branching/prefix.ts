/**
 * How long two jobs have the same execution. A field that is not listed here makes them differ
 * from the start, so a new one can cost time but cannot change a result.
 */

import { isDeepStrictEqual } from 'node:util';
import { sparesSetUp } from '#nemesis/power-loss';
import { amendableEntriesMax } from '#nemesis/schedule/player';
import { triggersOf } from '#nemesis/schedule/trigger';
import { defaultGoroutines } from '../../../sim/options.ts';
import { defaultSimOptions, type SimOptions } from '../../../sim/test-options.ts';
import { planFields } from '../../../system-kind/stage.ts';
import { usesOneKey } from '../../recovery/sentinel.ts';
import { spareNames } from '../../spec/spares.ts';
import type { TestSpec } from '../../spec/spec.ts';
import { erasesStorage } from '../../violation-watch.ts';
import type { ProgramJob } from '../jobs.ts';

/** A place in a run at which it can continue as another job. */
export type BranchPoint = { readonly timeNs: number } & (
  | /** The cluster serves, and has no clients yet. */ { readonly kind: 'start' }
  /**
   * An operation is due at `ms` of the history. A process that was in a blocking call has run
   * until `reachedMs`.
   */
  | { readonly kind: 'workload'; readonly ms: number; readonly reachedMs: number }
  /** Between any two events, where only the debug task can change. */
  | { readonly kind: 'event' }
);

const clientFields = [
  'seed',
  'sim',
  'workload',
  'workloadOptions',
  'consistencyModels',
  'oddValues',
  'nemesis',
  'require',
  'clients',
  'rate',
  'closedLoop',
  'bursts',
  'leaderBursts',
  'preload',
  'operationsPerConnection',
  'opTimeoutMs',
  'longOpTimeoutMs',
  'sentinel',
] as const;

const without = (spec: TestSpec, fields: readonly (keyof TestSpec)[]) => ({
  ...spec,
  ...Object.fromEntries(fields.map((name) => [name, undefined])),
});

/**
 * Returns the simulator options under which a cluster starts. With `startSeed`, the options that a
 * hunt varies take effect only once the cluster serves.
 */
export function startOptionsOf({ startSeed, sim = defaultSimOptions }: TestSpec): SimOptions {
  if (startSeed === undefined) return sim;
  const { clientRestartMs: _, continuesPast: __, goroutines, network, disk, ...rest } = sim;
  const { stalledBufferBytes: _room, ...links } = network;
  const { cutWrites: _share, ...drive } = disk;
  return {
    ...rest,
    clients: defaultSimOptions.clients,
    network: { ...links, latencyMs: defaultSimOptions.network.latencyMs },
    disk: { ...drive, fsyncMs: defaultSimOptions.disk.fsyncMs },
    goroutines: { ...defaultGoroutines, atEveryCall: goroutines?.atEveryCall === true },
  };
}

/** Whether a job needs the nodes' events: for crash points or triggers. */
export const watchesNodes = ({ findsPoints, spec }: ProgramJob): boolean =>
  findsPoints || spec.schedule.flatMap(triggersOf).length > 0;

/** Whether a job needs the nodes' disk calls: for crash points, or for a trigger before a call. */
export const watchesDisks = ({ findsPoints, spec }: ProgramJob): boolean =>
  findsPoints || spec.schedule.flatMap(triggersOf).some(({ before }) => before);

/** A run's limit on virtual time has room for a workload that is this much longer. */
const slackSeconds = 600;

function startInputs(job: ProgramJob): unknown {
  const { spec, stopsAtCrash, findsPoints, coversLines, logsEvents } = job;
  return [
    without(spec, [...planFields, ...clientFields]),
    [spec.startSeed ?? spec.seed, startOptionsOf(spec), spareNames(spec)],
    [watchesNodes(job), Math.floor(spec.time / slackSeconds)],
    [stopsAtCrash, findsPoints, coversLines, logsEvents, job.debug].map(Boolean),
  ];
}

function workloadInputs(job: ProgramJob): unknown {
  const { spec } = job;
  return [
    without(spec, planFields),
    [usesOneKey(spec), Boolean(spec.operations)],
    [sparesSetUp(spec.schedule), erasesStorage(spec), watchesDisks(job)],
  ];
}

/** Retries and turns depend on the whole schedule. */
const isAmendable = ({ spec }: ProgramJob): boolean =>
  spec.nemesis.length === 0 &&
  spec.schedule.length <= amendableEntriesMax &&
  !(spec.inTurn || spec.openLoop);

/** The earliest time at which two lists differ. `timeOf` gives it for unequal elements. */
function firstDifference<T extends { readonly at: number }>(
  a: readonly T[] = [],
  b: readonly T[] = [],
  timeOf = (one: T, other: T): number => Math.min(one.at, other.at),
): number {
  const [shorter, longer] = a.length < b.length ? [a, b] : [b, a];
  return longer.reduce((ms, one, i) => {
    const other = shorter[i];
    if (isDeepStrictEqual(one, other)) return ms;
    return Math.min(ms, other === undefined ? one.at : timeOf(one, other));
  }, Infinity);
}

const firstOtherFault = (a: TestSpec, b: TestSpec): number =>
  firstDifference(a.schedule, b.schedule, (one, other) =>
    one.until === undefined && isDeepStrictEqual({ ...one, for: other.for }, other)
      ? one.at + Math.min(one.for, other.for)
      : Math.min(one.at, other.at),
  );

/** Covers the rounding of times to nanoseconds. */
const marginMs = 0.001;

/** Returns whether both runs pass a point of either one in the same state. */
export function commonPrefix(a: ProgramJob, b: ProgramJob): (point: BranchPoint) => boolean {
  const agree = (inputs: (job: ProgramJob) => unknown) => isDeepStrictEqual(inputs(a), inputs(b));
  if (!agree(startInputs)) return () => false;
  if (a.debug) return () => agree(({ spec }) => spec);
  if (!agree(workloadInputs) || ![a, b].every(isAmendable)) return ({ kind }) => kind === 'start';
  const [one, other] = [a.spec, b.spec];
  const endMs = 1000 * Math.min(one.time, other.time);
  const untilMs = Math.min(
    // A long timeout is cut short at the end of the workload.
    endMs - (one.time === other.time ? 0 : (one.longOpTimeoutMs ?? 0)),
    firstOtherFault(one, other),
    firstDifference(one.operations, other.operations),
  );
  return (point) =>
    point.kind === 'workload'
      ? point.ms + marginMs < untilMs && point.reachedMs + marginMs < endMs
      : point.kind === 'start';
}
