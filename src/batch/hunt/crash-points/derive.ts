/**
 * Derives the test of a crash point from a test that reached it. In simulation, the two runs are
 * identical up to the point.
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
import { type Aim, followsReturn, type Route } from './catalog.ts';

/** What `deriveTest` makes a test from. */
export interface Derivation {
  readonly aim: Aim;
  readonly route: Route;
  /** Further crashes, which the test injects if it happens to reach their points. */
  readonly others: readonly Aim[];
  readonly space: FaultSpace;
  /** The duration in seconds, if the user has set it. */
  readonly time: number | undefined;
}

/** The trigger is armed this long after the previous occurrence of its event, ms. */
const armingMs = 1e-5;

const crashOf = (random: Random, { kind }: Aim): FaultSpec =>
  kind === 'kill' ? { kind } : powerLoss(random);

/**
 * Only this one call fails. The node runs on with whatever it makes of that, and then has to
 * recover from its disk.
 */
function failedCall(random: Random, anchor: Anchor, space: FaultSpace): readonly ScheduleEntry[] {
  const [operation] = anchor.on?.before?.split(' ') ?? [];
  const code = operation === 'create' ? 'ENOSPC' : pick(random, ['EIO', 'ENOSPC']);
  const error = operation === 'fsync' ? { code: 'EIO', only: 'fsync' } : { code };
  const fault = { kind: 'disk', mode: 'error', once: true, ...error };
  const durationMs = between(random, space.t / 10, space.t);
  const name =
    fits('victim-leads', space) && random.below(3) > 0 ? 'victim-leads' : 'second-restart';
  const restart = afterwards(anchor, durationMs + 1);
  return [
    { ...anchor, for: durationMs, fault, sequence: 'failed-call' },
    ...place(name, random, { ...space, anchor: restart }),
  ];
}

const anchorOf = ({ point }: Aim, { sinceMs }: Route): Anchor => ({
  at: sinceMs + armingMs,
  on: point.on,
  target: triggerTarget,
});

function aimedSlots(random: Random, { aim, route, space }: Derivation): readonly ScheduleEntry[] {
  const anchor = anchorOf(aim, route);
  if (aim.kind === 'disk') return failedCall(random, anchor, space);
  const name = chooseSequence(random, 'crash-point', space);
  return place(name, random, { ...space, anchor, fault: crashOf(random, aim) });
}

/**
 * Earlier entries keep their indices, on which their random choices depend. Their faults end soon
 * after the point.
 */
const prefixOf = ({ spec, ms }: Pick<Route, 'spec' | 'ms'>, t: number): readonly ScheduleEntry[] =>
  spec.schedule
    .filter(({ at }) => at <= ms)
    .map((entry) => ({ ...entry, for: Math.min(entry.for, Math.ceil(ms + t / 2 - entry.at)) }));

/** Returns a test that repeats the route up to a crash point, and injects the aimed fault there. */
export function deriveTest(random: Random, derivation: Derivation): TestSpec {
  const { aim, route, space, others, time } = derivation;
  const { t } = space;
  const slots = aimedSlots(random, derivation);
  const last = slots.at(-1)?.sequence;
  // The other replicas need time to reach the point.
  const exposedMs =
    route.ms + endOf(slots) - route.sinceMs + (last === 'every-replica' ? 3 * t : 0);
  // A real cluster reaches the point at another time, and starts too slowly to be used for only
  // one.
  const isReal = worldKindOf(route.spec).hasHosts;
  const endMs =
    time === undefined
      ? Math.ceil(Math.max(exposedMs, isReal ? route.spec.time * 1000 : 0))
      : time * 1000;
  // After a failed call there is no recovery yet, and a crash would preempt the node's reaction.
  const interruptsRecovery = last === 'second-restart' && aim.kind !== 'disk';
  const times = isReal
    ? Array.from({ length: (endMs - exposedMs) / (3 * t) }, (_, i) => exposedMs + (3 * i + 1) * t)
    : interruptsRecovery
      ? [route.ms + 1, route.ms + 1]
      : [];
  const further = shuffle(random, others.slice(0, 4 * times.length))
    .slice(0, times.length)
    .map((other, i) => ({
      ...crashAt(
        { at: Math.ceil(times[i] ?? 0), on: other.point.on, target: triggerTarget },
        crashOf(random, other),
      ),
      sequence: 'crash-point',
    }));
  return testWith([...slots, ...further], derivation, endMs);
}

/**
 * Many crashes in one test, each for the cost of a restart. The victim stays down until it has
 * fallen behind. After each further crash it begins to recover and to catch up again, and gets one
 * point further. The points of normal operation come last, because crashes of a leader stop the
 * writes.
 */
export function deriveChain(random: Random, derivation: Derivation): TestSpec {
  const { aim, route, others, space, time } = derivation;
  const { t, nodes } = space;
  const awayMs = nodes.length > 2 ? 3 * t : t / 10;
  const backMs = Math.ceil(route.ms + awayMs);
  const further = others.map((other) => {
    const { on } = other.point;
    const anchor = followsReturn(other.point)
      ? { at: backMs - 1, on: { ...on, node: route.node } }
      : { at: backMs + between(random, 2 * t, 3 * t), on };
    return crashAt({ ...anchor, target: triggerTarget }, crashOf(random, other));
  });
  const slots = [{ ...anchorOf(aim, route), for: awayMs, fault: crashOf(random, aim) }, ...further];
  return testWith(
    slots.map((slot) => ({ ...slot, sequence: 'crash-chain' })),
    derivation,
    time === undefined ? backMs + 6 * t : time * 1000,
  );
}

/**
 * Returns the route's test with its faults up to the point, followed by `slots`, and ending at
 * `endMs`.
 */
export function testWith(
  slots: readonly ScheduleEntry[],
  { route, space }: { readonly route: Pick<Route, 'spec' | 'ms'>; readonly space: FaultSpace },
  endMs: number,
): TestSpec {
  const schedule = [...prefixOf(route, space.t), ...compose(slots, space, endMs)];
  // Final checks would cost more than this test, but the spare node of one affects the whole run.
  const { finalChecks, ...plain } = route.spec;
  const spec = finalChecks?.includes('reconfiguration') ? route.spec : plain;
  return { ...spec, focus: 'crash-point', time: endMs / 1000, schedule };
}

/**
 * A derived test with the same execution, whose triggers are armed just before the point, so that
 * it can branch from its route there. Undefined if that gains nothing.
 */
export function armedLate(test: TestSpec, route: Route, t: number): TestSpec | undefined {
  // A process that blocks in disk calls reaches the point ahead of the timeline, and on a slow disk
  // far ahead.
  const prefix = prefixOf(route, t);
  const isSlow = prefix.some(({ fault }) => fault.kind === 'disk');
  const [earlyMs, lateMs] = [route.sinceMs + armingMs, Math.floor(route.ms - t / 2)];
  if (worldKindOf(test).hasHosts || isSlow || lateMs <= earlyMs) return undefined;
  const schedule = test.schedule.map((entry, i) =>
    i >= prefix.length && entry.on && entry.at === earlyMs ? { ...entry, at: lateMs } : entry,
  );
  return { ...test, schedule };
}
