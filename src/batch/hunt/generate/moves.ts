/**
 * The moves of a server's episodes. A move is a fault, or a few related ones, at an anchor: a time
 * or a step of a node, and the node that it aims at.
 *
 * `t` is the election timeout in ms, and `hopMs` the latency between nodes.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { fraction, pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { newCall } from '#packages/faulty-folder/model/calls';
import { campaignOf } from './election-sequences.ts';
import { blackout, crash, hold, isolate, membership, minorityCut } from './faults.ts';
import { departures } from './operation-sequences.ts';
import { between, upTo } from './sampling.ts';
import { type Anchor, afterwards } from './sequence.ts';
import { allows, canCrash, type FaultSpace } from './space.ts';

type Move = (random: Random, anchor: Anchor, space: FaultSpace) => ScheduleEntry[];

/**
 * What a move may follow: a write or any call to the disk, a new kind of such a call, a protocol
 * event, the first message of a shape, or only the time.
 */
export type TriggerKind = 'write' | 'disk' | 'call' | 'event' | 'message' | 'time';

/**
 * The triggers of each kind of move, repeated as weights. A crash matters most while a write is
 * not yet durable, and a partition during an exchange. An operation needs only a leader.
 */
const triggerKinds = {
  crash: ['write', 'disk', 'call', 'event', 'message'],
  partition: ['event', 'message', 'message', 'write', 'time'],
  operation: ['time', 'time', 'event'],
} as const;

/** The node restarts at once, while the messages of its previous process are still in flight. */
export const restart: Move = (random, anchor) => [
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

/** The leader is left in a minority until a successor has had time to serve. */
export const depose: Move = (random, anchor, { t, nodes }) => {
  const fault = minorityCut(random, nodes, pick(random, ['drop', 'hold']));
  return [{ ...anchor, target: 'leader', for: between(random, 2.5 * t, 4 * t), fault }];
};

/** The node restarts, and receives nothing until it has campaigned with the state it recovered. */
const recover: Move = (random, anchor, space) => [
  ...restart(random, anchor, space),
  { ...anchor, for: 2.5 * space.t, fault: { ...isolate, direction: 'in' } },
];

/** The node's connections break, too briefly for an election, and lose what is in flight. */
export const reset: Move = (_, anchor, { hopMs = 1 }) => [
  { ...anchor, for: hopMs, fault: isolate },
];

/**
 * Leadership is transferred. In most moves, the old leader receives nothing from the next
 * candidacy on, and so does not learn the outcome.
 */
export const transfer: Move = (random, anchor, space) => {
  const fault = { kind: 'transfer', overlap: true, once: true };
  const on = campaignOf(space);
  if (on === undefined || random.below(4) === 0) return [{ ...anchor, for: 1, fault }];
  return [
    { ...anchor, for: 1, fault, target: 'follower' },
    { at: anchor.at, on, for: 2 * space.t, fault: { ...hold, direction: 'in' }, target: 'leader' },
  ];
};

/** The time in ms between two requests of an operator, which is enough to find the leader. */
const requestGapMs = 5;

/**
 * The leader gets up to three membership changes of one kind at once. It has usually just been
 * deposed, so it acts on changes that it cannot commit.
 */
export const change: Move = (random, anchor, space) => {
  const kinds = [...departures(space).map(({ fault }) => fault), membership('add')];
  const fault = { ...pick(random, kinds), overlap: true, once: true };
  const requests = upTo(pick(random, [1, 2, 3, 3])).map((i) => ({
    ...afterwards(anchor, (i + 1) * requestGapMs),
    for: 1,
    fault,
    // An operator removes the nodes that the leader cannot reach.
    ...(random.below(4) > 0 ? { target: 'follower', except: 'faulty' } : { target: 'leader' }),
  }));
  return [...(random.below(3) > 0 ? depose(random, anchor, space) : []), ...requests];
};

/** A small server has about 20 pairs of consecutive disk calls. */
const sweptCallsMax = 32;

/**
 * Crashes nodes at this `share` of their new disk calls, or only `node` at its own. A node that
 * repeats an interrupted update gets further each time, so even a rare update is cut short at many
 * steps. Most crashes are kills, because a power loss may undo the steps whose order is wrong.
 */
export const sweep = (random: Random, at: number, share: number, node?: string): ScheduleEntry[] =>
  upTo(sweptCallsMax)
    .filter(() => fraction(random) < share)
    .map((i) => ({
      at,
      on: { before: newCall, count: i + 1, ...(node && { node }) },
      for: 1,
      fault: random.below(2) === 0 ? { kind: 'kill' } : crash(random),
      target: triggerTarget,
    }));

/**
 * Draws a move and the kind of its trigger. Only an operation test changes the members, because
 * that rules out the final check `survivors`.
 */
export function chooseMove(
  random: Random,
  space: FaultSpace,
  hasOperations: boolean,
): { readonly move: Move; readonly trigger: TriggerKind } {
  const [move, kind] = weighted<readonly [Move, keyof typeof triggerKinds]>(random, [
    [[restart, 'crash'], canCrash(space) ? 4 : 0],
    [[recover, 'crash'], canCrash(space) ? 1 : 0],
    [[cutOff, 'partition'], 3],
    [[depose, 'partition'], space.isLeaderless ? 0 : 2],
    [[reset, 'partition'], 2],
    [[transfer, 'operation'], allows(space, 'transfer') ? (hasOperations ? 5 : 2) : 0],
    [[change, 'operation'], hasOperations && allows(space, 'membership') ? 8 : 0],
  ]);
  return { move, trigger: pick<TriggerKind>(random, triggerKinds[kind]) };
}
