/**
 * Layouts decide which sequences a short test gets, and where: one after another, densely
 * packed, or waiting for events.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { compose, inTimeOrder, place } from './compose.ts';
import { expectedEndOf } from './election-sequences.ts';
import { type Anchor, between, type FaultSequence, logUniform, type Slot } from './sequence.ts';
import { chooseSequence, familyOf, fits, type SequenceName } from './sequences.ts';
import type { FaultSpace } from './space.ts';

/** The time for which a sequence is expected to last. */
export interface Span {
  readonly sequence: SequenceName;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Consecutive sequences: their slots, the time of each, and the end of the last. */
export interface Chain {
  readonly slots: readonly Slot[];
  readonly spans: readonly Span[];
  readonly endMs: number;
}

/**
 * One sequence after another, each aimed at the leader and starting before `untilMs`. `next` gets
 * the name of the previous one. The pauses between them are in election timeouts.
 */
export function chain(
  random: Random,
  space: FaultSpace,
  [fromMs, untilMs]: readonly [number, number],
  next: (previous?: string) => SequenceName,
  pauses = { min: 1, max: 2.5 },
): Chain {
  const slots: Slot[] = [];
  const spans: Span[] = [];
  let at = fromMs;
  do {
    const anchor = { at, target: 'leader' };
    const sequence = next(slots.at(-1)?.sequence);
    const placed = place(sequence, random, { ...space, anchor, endMs: untilMs });
    const span = { sequence, fromMs: at, untilMs: Math.max(at, expectedEndOf(placed, space)) };
    slots.push(...placed);
    spans.push(span);
    at = span.untilMs + between(random, pauses.min * space.t, pauses.max * space.t);
  } while (at < untilMs);
  return { slots, spans, endMs: at };
}

/**
 * Up to three chains at once: of election or recovery sequences, of a few fault kinds, and of
 * administrative operations. In some tests the disks are slow, so that responses arrive after a
 * restart and a new leader finds its disk busy.
 */
export function layered(
  random: Random,
  space: FaultSpace,
  fromMs: number,
  endMs: number,
): ScheduleEntry[] {
  const layer = (family: FaultSequence['family'], faults = space.faults): readonly Slot[] => {
    const some = { ...space, faults };
    if (!familyOf(family).some((name) => fits(name, some))) return [];
    return chain(random, some, [fromMs, endMs], () => chooseSequence(random, family, some)).slots;
  };
  const slots = [...layer(pick(random, ['election', 'election', 'recovery', 'reaction'] as const))];
  const few = shuffle(random, space.faults).slice(0, between(random, 1, 3));
  if (slots.length === 0 || random.below(2) === 0) slots.push(...layer('reaction', few));
  const operations = space.faults.filter(({ onRequest }) => onRequest);
  if (random.below(4) === 0) slots.push(...layer('reaction', operations));
  const fsyncMs = logUniform(random, space.t / 20, space.t / 2);
  const fault = { kind: 'disk', mode: 'slow', fsyncMs };
  if (random.below(4) === 0) slots.push({ at: fromMs, for: endMs, fault, target: 'all' });
  return compose(slots, space, endMs);
}

/** One or a few faults at an event or a time; none if no fault is allowed. */
export function reactionAt(random: Random, anchor: Anchor, space: FaultSpace): readonly Slot[] {
  if (space.faults.length === 0) return [];
  return place(chooseSequence(random, 'reaction', space), random, { ...space, anchor });
}

/**
 * Half of the tests get triggered entries. Every kind of event is equally likely, however seldom it
 * occurs, which favours the rare ones.
 */
export function triggered(
  random: Random,
  space: FaultSpace,
  endMs: number,
): readonly ScheduleEntry[] {
  if (space.triggers.length === 0 || random.below(2) === 0) return [];
  const slots = Array.from({ length: 2 + random.below(7) }).flatMap(() => {
    const anchor = { at: random.below(endMs), on: pick(random, space.triggers) };
    return reactionAt(random, { ...anchor, target: triggerTarget }, space);
  });
  return compose(slots, space, endMs);
}

/**
 * Each kind that stops a node or changes the cluster is in half of the tests, each other kind in an
 * eighth.
 */
export function withFewKinds(random: Random, space: FaultSpace): FaultSpace {
  const faults = space.faults.filter(
    ({ isGrave, onRequest }) => random.below(isGrave || onRequest ? 2 : 8) === 0,
  );
  return faults.length > 0 ? { ...space, faults } : space;
}

/** One membership change in three overlaps with a leadership transfer. */
function overlapped(random: Random, entry: Slot): Slot {
  if (entry.fault.kind !== 'membership' || random.below(3) > 0) return entry;
  return { ...entry, fault: { ...entry.fault, transfer: true } };
}

/**
 * Many faults of few kinds, because most bugs that sparse schedules miss need several unusual
 * events at once. Half of the faults wait for one of the triggers. One in three follows the
 * previous one so closely that their effects overlap. Without `durationMs`, the test lasts long
 * enough for about 8 to 20 faults.
 */
export function dense(
  random: Random,
  space: FaultSpace,
  triggers: readonly Trigger[],
  durationMs?: number,
): Pick<TestSpec, 'time' | 'schedule'> {
  const { t } = space;
  // In a test of fixed duration, longer gaps would leave room for only a few faults.
  const gapMs = Math.min(pick(random, [1, 2, 4]) * t, (durationMs ?? Infinity) / 12);
  const endMs = durationMs ?? 3 * t + between(random, 8, 20) * gapMs;
  const entries: Slot[] = [];
  const gap = (): number =>
    random.below(3) === 0 ? logUniform(random, 1, t / 2) : between(random, 0, 3 * gapMs);
  for (let at = between(random, t, 3 * t); at < endMs; at += gap()) {
    const anchor: Anchor =
      triggers.length > 0 && random.below(2) === 0
        ? { at, on: pick(random, triggers), target: triggerTarget }
        : { at, target: pick(random, ['leader', 'leader', 'follower', 'one']) };
    entries.push(...reactionAt(random, anchor, space).map((one) => overlapped(random, one)));
  }
  return { time: endMs / 1000, schedule: inTimeOrder(compose(entries, space, endMs)) };
}
