/**
 * Faults that react to a node's steps, in the episodes of a server's search. Like the explorer's
 * adversary, each episode maps a few kinds of step to one move each, and repeats those pairs. A
 * step is whatever can trigger a fault: a disk call, or an event in the node's log or messages.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { blackout, crash, isolate } from './faults.ts';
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

const transfer: Move = (_, anchor) => [
  { ...anchor, for: 1, fault: { kind: 'transfer', overlap: true, once: true } },
];

const chooseMove = (random: Random, space: FaultSpace): Move =>
  weighted(random, [
    [restart, canCrash(space) ? 4 : 0],
    [recover, canCrash(space) ? 1 : 0],
    [cutOff, 4],
    [transfer, allows(space, 'transfer') ? 1 : 0],
  ] as const);

/** Draws up to three pairs of a step and a move, each of which is armed up to three times. */
export function reactions(random: Random, space: FaultSpace, endMs: number): Schedule {
  const { triggers, hopMs = 1 } = space;
  const diskCalls = triggers.filter(({ disk }) => disk !== undefined);
  return upTo(triggers.length > 0 ? random.below(4) : 0).flatMap(() => {
    // Disk calls get half of the reactions, because every system has them and they are few.
    const step = pick(random, diskCalls.length > 0 && random.below(2) === 0 ? diskCalls : triggers);
    const move = chooseMove(random, space);
    const target = pick(random, [triggerTarget, triggerTarget, 'leader']);
    const delay = pick(random, [0, 0, 1, between(random, 1, 4 * hopMs)]);
    return upTo(between(random, 1, 3))
      .flatMap(() =>
        move(random, { at: random.below(endMs), on: { ...step, delay }, target }, space),
      )
      .map((entry) => ({ ...entry, sequence: 'reactions' }));
  });
}
