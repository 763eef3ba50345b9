/**
 * The faults of a catch-up episode. One node misses a backlog of writes, which makes its peers
 * compact their logs or fill their queues. When it returns, the steps of its catch-up are
 * interrupted. They are recognized by being new: a message of a new shape, or a new disk call. A
 * node that is stuck takes no further step, so no further fault frees it.
 *
 * A bare quorum then needs the node, for long enough to show a suspected stall. A rotation of
 * leaders follows, in which the cluster depends on what the node has received.
 *
 * `t` is the election timeout in ms, and `hopMs` the latency between nodes.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { rotation } from './conflict-episode.ts';
import { statusMs } from './election-sequences.ts';
import { bareQuorumWith, crash, isolate, noClients, refuse } from './faults.ts';
import { depose, reset, restart, sweep } from './moves.ts';
import { between, upTo } from './sampling.ts';
import { type Anchor, afterwards, type Faults, type Timing } from './sequence.ts';
import { type FaultSpace, triggerOf } from './space.ts';

/** The durations of the three phases, in election timeouts. */
const timeouts = { catchUp: 4, needed: 4, rotation: 7 };

/** A catch-up has about this many new messages, such as a rejection and the parts of a snapshot. */
const messages = 4;

/** The share of its new disk calls at which the node crashes. Each crash may cost a timeout. */
const sweptShare = 1 / 3;

/** Draws a move for most new messages from `at` on. */
function interruptions(random: Random, at: number, node: string, space: FaultSpace): Schedule {
  const { hopMs = 1 } = space;
  return upTo(messages)
    .filter(() => random.below(3) > 0)
    .flatMap((i) => {
      const [move, target] = weighted(random, [
        [[reset, triggerTarget], 3],
        [[restart, 'leader'], 3],
        [[restart, node], 2],
        [[depose, 'leader'], 1],
      ] as const);
      const delay = pick(random, [0, 0, 0, between(random, 1, 2 * hopMs)]);
      return move(random, { at, on: { message: 'new', count: i + 1, delay }, target }, space);
    });
}

/**
 * Draws the bare quorum that needs the node, and the rotation. A leader that then loses its quorum
 * may step down, and so free a node that is stuck. If nodes show what they apply, some of these
 * faults therefore wait until it applies an entry, and otherwise leave it to the final phase.
 */
function relianceOn(random: Random, node: string, at: number, space: FaultSpace): Schedule {
  const { t } = space;
  const applied = random.below(3) === 0 && triggerOf(space, 'apply');
  const start: Anchor = { at, ...(applied && { on: { ...applied, node } }), target: 'all' };
  const neededMs = timeouts.needed * t;
  const later = afterwards(start, neededMs);
  return [
    { ...start, ...bareQuorumWith(node), for: neededMs },
    ...(random.below(2) === 0 ? restart(random, afterwards(later, statusMs + 1), space) : []),
    ...rotation(random, later, timeouts.rotation * t, space),
  ];
}

/**
 * Draws the faults of a catch-up episode. Its node returns after the preload, or else after some
 * paced requests.
 */
export function catchUpFaults(
  random: Random,
  space: FaultSpace,
  { fromMs, fixedMs }: Timing,
): Faults {
  const { t, nodes } = space;
  const backAt = fromMs || 3 * t;
  const node = pick(random, nodes);
  const lag = {
    at: 0,
    for: backAt,
    fault: pick(random, [crash(random), crash(random), refuse, isolate]),
    target: node,
  };
  const interrupting =
    random.below(5) < 3
      ? interruptions(random, backAt, node, space)
      : sweep(random, backAt, sweptShare, node);
  const at = backAt + between(random, (timeouts.catchUp - 1) * t, timeouts.catchUp * t);
  // Further writes may cause another snapshot, which repairs most nodes that are stuck.
  const quiet = { at: backAt, for: at - backAt, fault: noClients, target: 'all' };
  const entries = [
    lag,
    ...interrupting,
    ...(random.below(3) > 0 ? [quiet] : []),
    ...relianceOn(random, node, at, space),
  ];
  return {
    entries: entries.map((entry) => ({ ...entry, sequence: 'catch-up' })),
    endMs: fixedMs ?? at + (timeouts.needed + timeouts.rotation) * t,
  };
}
