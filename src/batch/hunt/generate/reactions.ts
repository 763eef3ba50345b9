/**
 * Faults that react to a node's steps, in the episodes of a server's search. Like the explorer's
 * adversary, each episode maps a few kinds of step to one move each, and repeats those pairs. A
 * step is whatever can trigger a fault: a disk call, a protocol event, or the first message of a
 * shape.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { newCall } from '#packages/faulty-folder/model/calls';
import { isolate } from './faults.ts';
import { chooseMove, type TriggerKind } from './moves.ts';
import { between, upTo } from './sampling.ts';
import type { FaultSpace } from './space.ts';

/**
 * Draws a trigger of this kind. It is undefined for a move at a random time, and if the system
 * shows no such step. A new message or disk call marks a rare step, such as the transfer of a
 * snapshot.
 */
function chooseStep(random: Random, trigger: TriggerKind, { triggers }: FaultSpace) {
  const steps: Record<TriggerKind, readonly Trigger[]> = {
    write: triggers.filter(({ disk }) => disk === 'write'),
    disk: triggers.filter(({ disk }) => disk !== undefined),
    call: [1, 2, 3, 4].map((count) => ({ before: newCall, count })),
    event: triggers.filter(({ event }) => event !== undefined),
    message: [1, 1, 2, 3].map((count) => ({ message: 'new', count })),
    time: [],
  };
  return steps[trigger].length > 0 ? pick(random, steps[trigger]) : undefined;
}

/**
 * Isolates a follower until `at`. Most rare messages are those of a catch-up, so a reaction to them
 * needs a node that lags.
 */
function lagUntil(random: Random, at: number, { t }: FaultSpace): ScheduleEntry[] {
  const ms = Math.min(at, between(random, t, 3 * t));
  return ms < t ? [] : [{ at: at - ms, for: ms, fault: isolate, target: 'follower' }];
}

interface Reacting {
  /** How many pairs of a step and a move to draw. Each is armed up to three times. */
  readonly pairs: number;
  readonly endMs: number;
  readonly hasOperations: boolean;
}

/** Draws the reactions of an episode whose workload ends at `endMs`. */
export function reactions(
  random: Random,
  space: FaultSpace,
  { pairs, endMs, hasOperations }: Reacting,
): Schedule {
  const { hopMs = 1 } = space;
  return upTo(pairs).flatMap(() => {
    const { move, trigger } = chooseMove(random, space, hasOperations);
    const step = chooseStep(random, trigger, space);
    const node = step ? triggerTarget : pick(random, space.nodes);
    const target = pick(random, [node, node, 'leader']);
    const delay = pick(random, [0, 0, 1, between(random, 1, 4 * hopMs)]);
    // A shape is new only once, so its reaction is armed only once.
    const times = step?.message ? 1 : between(random, 1, 3);
    return upTo(times)
      .flatMap(() => {
        const at = random.below(endMs);
        const lag = step?.message && random.below(3) > 0 ? lagUntil(random, at, space) : [];
        const anchor = { at, target, ...(step && { on: { ...step, delay } }) };
        return [...lag, ...move(random, anchor, space)];
      })
      .map((entry) => ({ ...entry, sequence: 'reactions' }));
  });
}
