/**
 * The faults of an episode that make a server's network I/O time out. Partitions and crashes
 * seldom reach that code: a peer that is cut off acknowledges no bytes, and one that is killed
 * resets its connections. Such an episode has few other faults, because a restart would free a node
 * whose I/O is stuck.
 *
 * `t` is the election timeout in ms.
 */

import { resetIntervalMs } from '#nemesis/reset';
import type { Schedule } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { hold, instant, powerLoss } from './faults.ts';
import { between, upTo } from './sampling.ts';
import { afterwards, type Draw } from './sequence.ts';
import type { FaultSpace } from './space.ts';

const pause = { kind: 'pause' };

/** The leader's kernel acknowledges requests, and their responses come after any timeout. */
const hungLeader: Draw = (random, at, { t }) => [
  { at, for: between(random, t, 4 * t), fault: pause, target: 'leader' },
];

/** A node hangs in a write and then loses power, so its peers wait on half-open connections. */
const hangAndReboot: Draw = (random, at, { t }) => {
  const on = { disk: 'write', count: between(random, 1, 3) } as const;
  const [anchor, ms] = [{ at, on, target: triggerTarget }, between(random, t / 2, t)];
  return [
    { ...anchor, for: ms + 1, fault: pause },
    { ...afterwards(anchor, ms), for: 1, fault: powerLoss(random) },
  ];
};

/** A single connection times out, while the others may keep the leader in office. */
const stalledConnection: Draw = (random, at, { t, holdsConnections }) => {
  const fault = { ...hold, direction: 'out', ...(holdsConnections && { connections: 'one' }) };
  return [{ at, for: between(random, 2 * t, 5 * t), fault, target: 'leader' }];
};

/** The leader is killed in a blocked write, so a hung follower then reads a part of a message. */
const interruptedWrite: Draw = (random, at, { t }) => {
  const ms = between(random, t, 2 * t);
  return [
    { at, for: Math.ceil(ms + t / 10), fault: pause, target: 'follower' },
    instant(at + ms, { kind: 'kill' }, 'leader'),
  ];
};

/** Connections are reset while they wait for a hung node, which then accepts dead ones. */
const deadBacklog: Draw = (random, at, { t, nodes }) => {
  const entry = { at, for: between(random, 2 * t, 3 * t), target: pick(random, nodes) };
  const everyMs = Math.min(Math.max(t / 2, resetIntervalMs.min), resetIntervalMs.max);
  return [pause, { kind: 'reset', direction: 'in', everyMs }].map((fault) => ({ ...entry, fault }));
};

const stalls = [
  deadBacklog,
  hungLeader,
  interruptedWrite,
  hangAndReboot,
  hangAndReboot,
  stalledConnection,
  stalledConnection,
];

/**
 * The last hang of an episode, in election timeouts. The other stalls begin at least `gap` earlier,
 * so that they are over by then, and only an episode of `minEpisode` has time for both.
 */
const lastHang = { length: 2, gap: 6, minEpisode: 12 };

/**
 * Draws a few stalls, for a workload that ends at `endMs`. In a long one, a follower then hangs
 * until the final check `survivors`, in which the others must not wait for it.
 */
export function ioFaults(random: Random, space: FaultSpace, endMs: number): Schedule {
  const { t } = space;
  const hangMs = lastHang.length * t;
  const last = { at: endMs - hangMs, for: hangMs, fault: pause, target: 'follower' };
  const isLong = endMs >= lastHang.minEpisode * t;
  const untilMs = isLong ? last.at - lastHang.gap * t : endMs;
  const earlier = upTo(between(random, 2, 4)).flatMap(() =>
    pick(random, stalls)(random, random.below(untilMs), space),
  );
  return (isLong ? [...earlier, last] : earlier).map((one) => ({ ...one, sequence: 'io-faults' }));
}
