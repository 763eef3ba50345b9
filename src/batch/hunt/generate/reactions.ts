/**
 * Faults that react to a node's steps, in the episodes of a server's search. Like the explorer's
 * adversary, each episode maps a few kinds of step to one move each, and repeats those pairs. A
 * step is whatever can trigger a fault: a disk call, a protocol event, or the first message of a
 * shape.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { campaignOf } from './election-sequences.ts';
import { blackout, crash, hold, isolate } from './faults.ts';
import { between, upTo } from './sampling.ts';
import type { Anchor } from './sequence.ts';
import { allows, canCrash, type FaultSpace } from './space.ts';

type Move = (random: Random, anchor: Anchor, space: FaultSpace) => ScheduleEntry[];

/** The node restarts at once, while the messages of its previous process are still in flight. */
const restart: Move = (random, anchor) => [
  { ...anchor, for: 1, fault: pick(random, [blackout, crash(random)]) },
];

const cutOff: Move = (random, anchor, { t, nodes }) => {
  const fault = {
    ...isolate,
    style: pick(random, ['drop', 'hold']),
    ...(nodes.length > 3 && random.below(2) === 0
      ? { shape: 'halves' }
      : { direction: pick(random, ['both', 'both', 'in', 'out']) }),
  };
  return [{ ...anchor, for: between(random, t / 2, 4 * t), fault }];
};

/** The node restarts, and receives nothing until it has campaigned with the state it recovered. */
const recover: Move = (random, anchor, space) => [
  ...restart(random, anchor, space),
  { ...anchor, for: 2.5 * space.t, fault: { ...isolate, direction: 'in' } },
];

/** The node's connections break, too briefly for an election, and lose what is in flight. */
const reset: Move = (_, anchor, { hopMs = 1 }) => [{ ...anchor, for: hopMs, fault: isolate }];

/**
 * Leadership is transferred. In half of the moves, the old leader receives nothing from the next
 * candidacy on, and so does not learn the outcome.
 */
const transfer: Move = (random, anchor, space) => {
  const fault = { kind: 'transfer', overlap: true, once: true };
  const on = campaignOf(space);
  if (on === undefined || random.below(2) === 0) return [{ ...anchor, for: 1, fault }];
  return [
    { ...anchor, for: 1, fault, target: 'follower' },
    { at: anchor.at, on, for: 2 * space.t, fault: { ...hold, direction: 'in' }, target: 'leader' },
  ];
};

const chooseMove = (random: Random, space: FaultSpace): Move =>
  weighted(random, [
    [restart, canCrash(space) ? 4 : 0],
    [recover, canCrash(space) ? 1 : 0],
    [cutOff, 4],
    [reset, 2],
    [transfer, allows(space, 'transfer') ? 2 : 0],
  ] as const);

/**
 * Draws a step. Every system has disk calls and messages, and they are few, so each gets a third of
 * the reactions. The first message of a shape marks a rare exchange, such as that of a snapshot.
 */
function chooseStep(random: Random, { triggers }: FaultSpace): Trigger {
  const diskCalls = triggers.filter(({ disk }) => disk !== undefined);
  const newMessages = [1, 1, 2, 3].map((count) => ({ message: 'new', count }) as const);
  return pick(random, pick<readonly Trigger[]>(random, [triggers, diskCalls, newMessages]));
}

/**
 * Isolates a follower until `at`. Most rare messages are those of a catch-up, so a reaction to them
 * needs a node that lags.
 */
function lagUntil(random: Random, at: number, { t }: FaultSpace): ScheduleEntry[] {
  const ms = Math.min(at, between(random, t, 3 * t));
  return ms < t ? [] : [{ at: at - ms, for: ms, fault: isolate, target: 'follower' }];
}

/** Draws `pairs` pairs of a step and a move, each of which is armed up to three times. */
export function reactions(
  random: Random,
  space: FaultSpace,
  endMs: number,
  pairs: number,
): Schedule {
  const { hopMs = 1 } = space;
  return upTo(pairs).flatMap(() => {
    const step = chooseStep(random, space);
    const move = chooseMove(random, space);
    const target = pick(random, [triggerTarget, triggerTarget, 'leader']);
    const delay = pick(random, [0, 0, 1, between(random, 1, 4 * hopMs)]);
    // A shape is new only once, so its reaction is armed only once.
    const times = step.message ? 1 : between(random, 1, 3);
    return upTo(times)
      .flatMap(() => {
        const at = random.below(endMs);
        const lag = step.message && random.below(3) > 0 ? lagUntil(random, at, space) : [];
        return [...lag, ...move(random, { at, on: { ...step, delay }, target }, space)];
      })
      .map((entry) => ({ ...entry, sequence: 'reactions' }));
  });
}
