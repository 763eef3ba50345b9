/**
 * The faults of a reorder episode, in which newer messages overtake older ones of the same term.
 * TCP allows that only across connections, so a node's connections are held and then reset: it
 * reconnects, and the held messages arrive afterwards. The reset comes before an election would
 * make them stale.
 *
 * A short rotation of leaders follows, in which the cluster depends on what each node has kept.
 *
 * `t` is the election timeout in ms.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { rotation } from './conflict-episode.ts';
import { crash, hold } from './faults.ts';
import { between, upTo } from './sampling.ts';
import { type Anchor, afterwards, type Faults, type Timing } from './sequence.ts';
import type { FaultSpace } from './space.ts';

/** In election timeouts: the time between two rounds, and the rotation. */
const timeouts = { round: 1.25, rotation: 5 };

const rounds = 5;

const held = { ...hold, direction: 'out', connections: 'established' };
const reset = { kind: 'reset', direction: 'out' };

/** What the node sends just after the anchor arrives `ms` after its connections were reset. */
function overtaken(random: Random, anchor: Anchor, ms: number, { t }: FaultSpace): Schedule {
  const resetMs = between(random, t / 6, t / 3);
  return [
    { ...anchor, for: resetMs + ms, fault: held },
    { ...afterwards(anchor, resetMs), for: 1, fault: reset },
  ];
}

/** Each round reorders the messages of one node, which is mostly the leader. */
const steadyRounds = (random: Random, space: FaultSpace): Schedule =>
  upTo(rounds).flatMap((i) => {
    const { t, nodes } = space;
    const at = Math.ceil((i + 0.5) * timeouts.round * t);
    const target = pick(random, ['leader', pick(random, nodes)]);
    return overtaken(random, { at, target }, between(random, t / 2, 3 * t), space);
  });

/**
 * A node is down until `backAt`. The new messages of its catch-up, such as a snapshot, then arrive
 * after their repetition and after further writes.
 */
function catchUp(random: Random, backAt: number, space: FaultSpace): Schedule {
  const { t, nodes } = space;
  return [
    { at: 0, for: backAt, fault: crash(random), target: pick(random, nodes) },
    ...upTo(3).flatMap((i) => {
      const on = { message: 'new', count: i + 1 } as const;
      const anchor = { at: backAt, on, target: triggerTarget };
      return overtaken(random, anchor, between(random, 3 * t, 5 * t), space);
    }),
  ];
}

/** Draws the faults of a reorder episode. One with a preload has a catch-up. */
export function reorderFaults(
  random: Random,
  space: FaultSpace,
  { fromMs, fixedMs }: Timing,
): Faults {
  const { t } = space;
  const at = Math.ceil(fromMs + (rounds + 0.5) * timeouts.round * t);
  const entries = [
    ...(fromMs > 0 ? catchUp(random, fromMs, space) : steadyRounds(random, space)),
    ...rotation(random, { at }, timeouts.rotation * t, space),
  ];
  return {
    entries: entries.map((entry) => ({ ...entry, sequence: 'reorder' })),
    endMs: fixedMs ?? at + timeouts.rotation * t,
  };
}
