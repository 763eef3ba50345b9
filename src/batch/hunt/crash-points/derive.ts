/**
 * Derives a test that injects a fault at a crash point, which is a disk call or a log line of a
 * node. It copies an earlier test that reached the point (the route), keeps its faults up to there,
 * and adds one that the point triggers. In simulation, the two runs are identical up to the point.
 *
 * The aim is the point and the kind of fault. An anchor says when a sequence of faults begins: at
 * the first occurrence of its trigger after a time. `t` is the election timeout in ms.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { compose, place } from '../generate/compose.ts';
import { powerLoss } from '../generate/faults.ts';
import { crashAt } from '../generate/recovery-sequences.ts';
import { between } from '../generate/sampling.ts';
import { type Anchor, afterwards, endOf } from '../generate/sequence.ts';
import { chooseSequence, fits } from '../generate/sequences.ts';
import type { FaultSpace } from '../generate/space.ts';
import { type Aim, isInRecovery, type Route } from './catalog.ts';

/** The input of `deriveTest` and `deriveChain`. */
export interface Derivation {
  readonly aim: Aim;
  readonly route: Route;
  /** Further crashes, which the test injects if it happens to reach their points. */
  readonly others: readonly Aim[];
  readonly space: FaultSpace;
  /** The duration in seconds, if the user has set it. */
  readonly time: number | undefined;
}

/**
 * A trigger is armed this many ms after the previous occurrence of its event, so that it fires at
 * the intended one.
 */
const armingDelayMs = 1e-5;

const crashOf = (random: Random, { kind }: Aim): FaultSpec =>
  kind === 'kill' ? { kind } : powerLoss(random);

/**
 * Returns faults that make one disk call fail. The node handles the error and keeps running, and is
 * then restarted, so that it must recover from its disk.
 */
function failedCall(random: Random, anchor: Anchor, space: FaultSpace): readonly ScheduleEntry[] {
  const [operation] = anchor.on?.before?.split(' ') ?? [];
  const code = operation === 'create' ? 'ENOSPC' : pick(random, ['EIO', 'ENOSPC']);
  const error = operation === 'fsync' ? { code: 'EIO', only: 'fsync' } : { code };
  const fault = { kind: 'disk', mode: 'error', once: true, ...error };
  const durationMs = between(random, space.t / 10, space.t);
  // The node either becomes the leader after its restart, or restarts once more.
  const name =
    fits('victim-leads', space) && random.below(3) > 0 ? 'victim-leads' : 'second-restart';
  const restart = afterwards(anchor, durationMs + 1);
  return [
    { ...anchor, for: durationMs, fault, sequence: 'failed-call' },
    ...place(name, random, { ...space, anchor: restart }),
  ];
}

const anchorOf = ({ point }: Aim, { sinceMs }: Route): Anchor => ({
  at: sinceMs + armingDelayMs,
  on: point.on,
  target: triggerTarget,
});

function aimedEntries(random: Random, { aim, route, space }: Derivation): readonly ScheduleEntry[] {
  const anchor = anchorOf(aim, route);
  if (aim.kind === 'disk') return failedCall(random, anchor, space);
  const name = chooseSequence(random, 'crash-point', space);
  return place(name, random, { ...space, anchor, fault: crashOf(random, aim) });
}

/**
 * Returns the route's faults up to the point, shortened to end soon after it. They keep their
 * indices in the schedule, on which their random choices depend.
 */
const prefixOf = ({ spec, ms }: Pick<Route, 'spec' | 'ms'>, t: number): readonly ScheduleEntry[] =>
  spec.schedule
    .filter(({ at }) => at <= ms)
    .map((entry) => ({ ...entry, for: Math.min(entry.for, Math.ceil(ms + t / 2 - entry.at)) }));

/** Returns a test that repeats the route up to a crash point, and injects the aimed fault there. */
export function deriveTest(random: Random, derivation: Derivation): TestSpec {
  const { aim, route, space, others, time } = derivation;
  const { t } = space;
  const entries = aimedEntries(random, derivation);
  const lastSequence = entries.at(-1)?.sequence;
  // The other replicas need time to reach the point.
  const sequenceEndMs =
    route.ms + endOf(entries) - route.sinceMs + (lastSequence === 'every-replica' ? 3 * t : 0);
  // A real cluster reaches the point at an unpredictable time, and starts too slowly to be used for
  // only one point. So its test keeps its full length, and gets further crashes.
  const isReal = worldKindOf(route.spec).hasHosts;
  const endMs =
    time === undefined
      ? Math.ceil(Math.max(sequenceEndMs, isReal ? route.spec.time * 1000 : 0))
      : time * 1000;
  // After a failed call there is no recovery yet, and a crash would preempt the node's reaction.
  const interruptsRecovery = lastSequence === 'second-restart' && aim.kind !== 'disk';
  const furtherCrashTimes = isReal
    ? Array.from(
        { length: (endMs - sequenceEndMs) / (3 * t) },
        (_, i) => sequenceEndMs + (3 * i + 1) * t,
      )
    : interruptsRecovery
      ? [route.ms + 1, route.ms + 1]
      : [];
  const further = shuffle(random, others.slice(0, 4 * furtherCrashTimes.length))
    .slice(0, furtherCrashTimes.length)
    .map((other, i) => ({
      ...crashAt(
        { at: Math.ceil(furtherCrashTimes[i] ?? 0), on: other.point.on, target: triggerTarget },
        crashOf(random, other),
      ),
      sequence: 'crash-point',
    }));
  return testWith([...entries, ...further], derivation, endMs);
}

/**
 * Returns a crash chain: a test with many crashes, each of which costs only a restart. The victim
 * stays down until it has fallen behind. After each further crash it begins to recover and to catch
 * up again, and reaches the next crash point. The points of normal operation come last, because
 * crashes of a leader stop the writes.
 */
export function deriveChain(random: Random, derivation: Derivation): TestSpec {
  const { aim, route, others, space, time } = derivation;
  const { t, nodes } = space;
  const downMs = nodes.length > 2 ? 3 * t : t / 10;
  const backMs = Math.ceil(route.ms + downMs);
  const further = others.map((other) => {
    const { on } = other.point;
    const anchor = isInRecovery(other.point)
      ? { at: backMs - 1, on: { ...on, node: route.node } }
      : { at: backMs + between(random, 2 * t, 3 * t), on };
    return crashAt({ ...anchor, target: triggerTarget }, crashOf(random, other));
  });
  const entries = [
    { ...anchorOf(aim, route), for: downMs, fault: crashOf(random, aim) },
    ...further,
  ];
  return testWith(
    entries.map((entry) => ({ ...entry, sequence: 'crash-chain' })),
    derivation,
    time === undefined ? backMs + 6 * t : time * 1000,
  );
}

/**
 * Returns the route's test with its faults up to the point, followed by `entries`, and ending at
 * `endMs`.
 */
export function testWith(
  entries: readonly ScheduleEntry[],
  { route, space }: { readonly route: Pick<Route, 'spec' | 'ms'>; readonly space: FaultSpace },
  endMs: number,
): TestSpec {
  const schedule = [...prefixOf(route, space.t), ...compose(entries, space, endMs)];
  // Final checks are dropped, because they would cost more than this test. They stay if
  // `reconfiguration` is among them, whose spare node affects the whole run.
  const { finalChecks, ...plain } = route.spec;
  const spec = finalChecks?.includes('reconfiguration') ? route.spec : plain;
  return { ...spec, focus: 'crash-point', time: endMs / 1000, schedule };
}

/**
 * Returns a derived test with the same execution, but with triggers that are armed just before the
 * point, so that it can branch from a checkpoint of its route. Returns undefined if that gains
 * nothing.
 */
export function armedLate(test: TestSpec, route: Route, t: number): TestSpec | undefined {
  // A process that blocks in disk calls reaches the point ahead of the simulated time. So the
  // trigger is armed half an election timeout early, and a test with disk faults is not armed late
  // at all.
  const prefix = prefixOf(route, t);
  const hasDiskFaults = prefix.some(({ fault }) => fault.kind === 'disk');
  const [earlyMs, lateMs] = [route.sinceMs + armingDelayMs, Math.floor(route.ms - t / 2)];
  if (worldKindOf(test).hasHosts || hasDiskFaults || lateMs <= earlyMs) return undefined;
  const schedule = test.schedule.map((entry, i) =>
    i >= prefix.length && entry.on && entry.at === earlyMs ? { ...entry, at: lateMs } : entry,
  );
  return { ...test, schedule };
}
