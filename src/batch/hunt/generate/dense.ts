/** Dense schedules: many faults of few kinds. Most bugs that sparse schedules miss need several unusual events at once. */

import type { Fault } from '#nemesis/index';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import { pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type Anchor, drawReaction, type FaultSpace } from './reactions.ts';
import { between, logUniform } from './timing-patterns.ts';

/** In this order, removing the later entries preserves the indices of the earlier ones. */
export const inTimeOrder = (schedule: readonly ScheduleEntry[]): ScheduleEntry[] =>
  schedule.toSorted((a, b) => a.at - b.at);

/** Each kind that stops a node or changes the cluster is in half of the tests, each other kind in an eighth. */
export function someFaults(random: Random, all: readonly Fault[]): readonly Fault[] {
  const some = all.filter(
    ({ isGrave, onRequest }) => random.below(isGrave || onRequest ? 2 : 8) === 0,
  );
  return some.length > 0 ? some : all;
}

/** One membership change in three overlaps with a leadership transfer. */
function overlapped(random: Random, entry: ScheduleEntry): ScheduleEntry {
  if (entry.fault.kind !== 'membership' || random.below(3) > 0) return entry;
  return { ...entry, fault: { ...entry.fault, transfer: true } };
}

/**
 * Half of the faults wait for one of the triggers. One in three follows the previous one so closely that their effects overlap. Without
 * `durationMs`, the test lasts long enough for about 8 to 20 faults.
 */
export function drawDenseSchedule(
  random: Random,
  space: FaultSpace,
  triggers: readonly Trigger[],
  durationMs?: number,
): Pick<TestSpec, 'time' | 'schedule'> {
  const { t, nodes } = space;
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
    entries.push(...drawReaction(random, anchor, space).map((one) => overlapped(random, one)));
  }
  const schedule = inTimeOrder(entries.filter(({ at }) => at < endMs)).map((entry) => ({
    ...entry,
    for: Math.min(entry.for, endMs - entry.at),
  }));
  return { time: endMs / 1000, schedule: [...entriesOf(validateSchedule(schedule, { nodes }))] };
}
