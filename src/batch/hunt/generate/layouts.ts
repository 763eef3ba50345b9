/**
 * Layouts decide which faults a short test gets, and where: one sequence after another, densely
 * packed, or waiting for events.
 *
 * A sequence generates related entries of a fault schedule. Its `anchor` is the time or event at
 * which it starts, and the node that it aims at. `t` is the election timeout in ms. Sequences are
 * grouped into families, such as `election` and `recovery`.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { compose, inTimeOrder, place } from './compose.ts';
import { expectedEndOf } from './election-sequences.ts';
import { between, logUniform } from './sampling.ts';
import type { Anchor, Placement } from './sequence.ts';
import { chooseSequence, type Family, familyOf, fits, type SequenceName } from './sequences.ts';
import type { FaultSpace } from './space.ts';

/** A sequence in a test, the time for which it is expected to last, and the start of the next. */
export interface Placed {
  readonly sequence: SequenceName;
  readonly entries: Schedule;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly nextMs: number;
}

/**
 * Places one sequence after another, each aimed at the leader and starting before `endMs`. `next`
 * chooses a sequence, given the name of the previous one. The `pauses` between them are in election
 * timeouts.
 */
export function oneAfterAnother(
  random: Random,
  space: Omit<Placement, 'anchor'>,
  [fromMs, endMs]: readonly [number, number],
  next: (previous?: string) => SequenceName,
  pauses = { min: 1, max: 2.5 },
): Placed[] {
  const placed: Placed[] = [];
  for (let at = fromMs; at < endMs || placed.length === 0;) {
    const sequence = next(placed.findLast(({ entries }) => entries.length > 0)?.sequence);
    const entries = place(sequence, random, { ...space, anchor: { at, target: 'leader' }, endMs });
    if (space.isAlone) return [{ sequence, entries, fromMs, untilMs: endMs, nextMs: endMs }];
    const untilMs = Math.max(at, expectedEndOf(entries, space));
    const nextMs = untilMs + between(random, pauses.min * space.t, pauses.max * space.t);
    placed.push({ sequence, entries, fromMs: at, untilMs, nextMs });
    at = nextMs;
  }
  return placed;
}

/**
 * Draws up to three overlapping layers of sequences: one of a random family, one of a few fault
 * kinds, and one of administrative operations. In some tests the disks are slow, so that responses
 * arrive after a restart and a new leader finds its disk busy.
 */
export function layered(
  random: Random,
  space: FaultSpace,
  fromMs: number,
  endMs: number,
): ScheduleEntry[] {
  const layer = (family: Family, faults = space.faults): Schedule => {
    const some = { ...space, faults };
    if (!familyOf(family).some((name) => fits(name, some))) return [];
    const next = () => chooseSequence(random, family, some);
    return oneAfterAnother(random, some, [fromMs, endMs], next).flatMap(({ entries }) => entries);
  };
  const entries = [...layer(pick(random, ['election', 'election', 'recovery', 'single'] as const))];
  const fewKinds = shuffle(random, space.faults).slice(0, between(random, 1, 3));
  if (entries.length === 0 || random.below(2) === 0) entries.push(...layer('single', fewKinds));
  const operations = space.faults.filter(({ onRequest }) => onRequest);
  if (random.below(4) === 0) entries.push(...layer('single', operations));
  const fsyncMs = logUniform(random, space.t / 20, space.t / 2);
  const fault = { kind: 'disk', mode: 'slow', fsyncMs };
  if (random.below(4) === 0) entries.push({ at: fromMs, for: endMs, fault, target: 'all' });
  return compose(entries, space, endMs);
}

/** Draws one fault at an event or a time, or none if no fault is allowed. */
export function singleFaultAt(random: Random, anchor: Anchor, space: FaultSpace): Schedule {
  if (space.faults.length === 0) return [];
  return place(chooseSequence(random, 'single', space), random, { ...space, anchor });
}

/**
 * Draws faults that wait for events, for half of the tests. Every kind of event is equally likely,
 * however seldom it occurs, which favours the rare ones.
 */
export function triggered(random: Random, space: FaultSpace, endMs: number): Schedule {
  if (space.triggers.length === 0 || random.below(2) === 0) return [];
  const entries = Array.from({ length: 2 + random.below(7) }).flatMap(() => {
    const anchor = { at: random.below(endMs), on: pick(random, space.triggers) };
    return singleFaultAt(random, { ...anchor, target: triggerTarget }, space);
  });
  return compose(entries, space, endMs);
}

/**
 * Narrows the space to a few fault kinds. Each kind that stops a node or changes the cluster is
 * kept in half of the tests, and each other kind in an eighth.
 */
export function withFewKinds(random: Random, space: FaultSpace): FaultSpace {
  const faults = space.faults.filter(
    ({ isGrave, onRequest }) => random.below(isGrave || onRequest ? 2 : 8) === 0,
  );
  return faults.length > 0 ? { ...space, faults } : space;
}

/** Makes one membership change in three overlap with a leadership transfer. */
function withOverlappingTransfer(random: Random, entry: ScheduleEntry): ScheduleEntry {
  if (entry.fault.kind !== 'membership' || random.below(3) > 0) return entry;
  return { ...entry, fault: { ...entry.fault, transfer: true } };
}

/**
 * Draws a dense schedule: many faults of few kinds, because most bugs that sparse schedules miss
 * need several unusual events at once. Half of the faults wait for one of the triggers. One in
 * three follows the previous one so closely that their effects overlap. Without `durationMs`, the
 * test lasts long enough for about 8 to 20 faults.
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
  const entries: ScheduleEntry[] = [];
  const gap = (): number =>
    random.below(3) === 0 ? logUniform(random, 1, t / 2) : between(random, 0, 3 * gapMs);
  for (let at = between(random, t, 3 * t); at < endMs; at += gap()) {
    const anchor: Anchor =
      triggers.length > 0 && random.below(2) === 0
        ? { at, on: pick(random, triggers), target: triggerTarget }
        : { at, target: pick(random, ['leader', 'leader', 'follower', 'one']) };
    entries.push(
      ...singleFaultAt(random, anchor, space).map((one) => withOverlappingTransfer(random, one)),
    );
  }
  return { time: endMs / 1000, schedule: inTimeOrder(compose(entries, space, endMs)) };
}
