/**
 * The faults of a storage episode, which searches for bugs in what a server writes and recovers.
 * Peers and later writes soon repair or hide what one node has lost. So its rounds interrupt the
 * nodes' writes, and in the end all nodes must recover from their disks at once.
 *
 * `t` is the election timeout in ms.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import type { Trigger } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { anyCall } from '#packages/faulty-folder/model/calls';
import { compose } from './compose.ts';
import {
  crash,
  failedSync,
  isolate,
  noClients,
  noSpace,
  powerLoss,
  refuse,
  tornWrite,
} from './faults.ts';
import { depose, sweep } from './moves.ts';
import { between, upTo } from './sampling.ts';
import { type Draw, endOf, type Faults, type Timing } from './sequence.ts';
import { allows, canIsolate, type FaultSpace } from './space.ts';

interface Storage extends FaultSpace {
  /** The time in ms that a sync takes, by node. */
  readonly syncMs: ReadonlyMap<string, number>;
}

const nothing: Draw<Storage> = () => [];

/** Draws a moment between a node's next write and the end of its sync. */
const duringSync = (random: Random, node: string, { syncMs }: Storage): Trigger => ({
  disk: 'write',
  node,
  delay: between(random, 1, syncMs.get(node) ?? 1),
});

/** The longest time before an outage for which a follower lags, in election timeouts. */
const maxLag = 1.5;

/**
 * Isolates a follower. The writes meanwhile have a bare quorum, so a single node that loses them
 * completes a majority without them.
 */
const lag = (at: number, untilAt: number, space: Storage, fault = isolate): Schedule =>
  canIsolate(space) ? [{ at, for: untilAt - at, fault, target: 'follower' }] : [];

const allLosePower = (random: Random, at: number, on?: Trigger): ScheduleEntry => ({
  at,
  ...(on && { on }),
  for: 1,
  fault: powerLoss(random),
  target: 'all',
});

const withoutClients = (at: number, untilAt: number): ScheduleEntry => ({
  at,
  for: untilAt - at,
  fault: noClients,
  target: 'all',
});

/** All nodes lose power at `at` or at the trigger, mostly while a follower lags. */
function outage(random: Random, at: number, space: Storage, on?: Trigger): Schedule {
  const { t } = space;
  const from = Math.max(0, at - between(random, t / 2, maxLag * t));
  const lagging = random.below(6) > 0 ? lag(from, at + t / 2, space) : [];
  return [...lagging, allLosePower(random, at, on)];
}

/**
 * While one follower lags, the others miss some writes, and the outage interrupts their catch-up. A
 * leader then resends entries that they have acknowledged. Without clients, only they write.
 */
const outageInCatchUp: Draw<Storage> = (random, at, space) => {
  const { t, syncMs } = space;
  const [downAt, upAt] = [at + t, at + Math.ceil(1.5 * t)];
  const delay = between(random, 1, Math.min(...syncMs.values()));
  const down = { at: downAt, for: upAt - downAt, fault: crash(random) };
  return [
    ...lag(at, upAt + t, space),
    { ...down, target: 'followers', except: 'faulty' },
    withoutClients(upAt - 1, upAt + t),
    allLosePower(random, upAt, { disk: 'write', count: pick(random, [1, 2, 2, 3]), delay }),
  ];
};

/**
 * No request follows the outage, and the lagging follower returns only after the next election.
 * That leader has neither an entry of its own nor a commit index when it meets the follower's term.
 */
const outageAndIdle: Draw<Storage> = (random, at, space) => {
  const { t } = space;
  const backAt = at + between(random, 3.5 * t, 4.5 * t);
  return [
    // Refused connections are retried at once, whereas dropped ones wait for a timeout.
    ...lag(at, backAt, space, refuse),
    withoutClients(at + t, backAt + Math.ceil(1.5 * t)),
    allLosePower(random, at + t),
  ];
};

/** The outage awaits the slowest disk, whose node may acknowledge what it is still syncing. */
const outageInSync: Draw<Storage> = (random, at, space) => {
  const slowest = Math.max(...space.syncMs.values());
  const node = pick(
    random,
    space.nodes.filter((one) => space.syncMs.get(one) === slowest),
  );
  return outage(random, at + space.t, space, duringSync(random, node, space));
};

const deposition: Draw<Storage> = (random, at, space) =>
  depose(random, { at, target: 'leader' }, space);

/**
 * The moments at which an update of several calls is incomplete: a file is empty or gone, or its
 * replacement is not yet in place or not yet durable.
 */
const gaps: readonly Trigger[] = [
  ...['create', 'truncate', 'truncate', 'remove', 'rename'].map((after) => ({
    after,
    before: anyCall,
  })),
  { before: 'rename' },
];

/**
 * Each node crashes at its next gap of a kind. In half of the draws, all have the same kind, so
 * that no peer can repair the damage. A sweep strikes only one node at each gap.
 */
const crashesInGaps: Draw<Storage> = (random, at, { nodes }) => {
  const common = random.below(2) === 0 ? pick(random, gaps) : undefined;
  return nodes.map((node) => {
    const on = { ...(common ?? pick(random, gaps)), node };
    return { at, on, for: 1, fault: crash(random), target: node };
  });
};

/**
 * A node has several torn writes, because only one in four leaves a part of a small record. They
 * are counted, since entries at different times would all fire at the first write after a pause.
 */
const tornWrites: Draw<Storage> = (random, at, space) => {
  const node = pick(random, space.nodes);
  return upTo(5).map((i) => {
    const on = { ...duringSync(random, node, space), count: 1 + 4 * i };
    return { at, on, for: 1, fault: tornWrite, target: node };
  });
};

/** A server may stop after a disk error until it restarts, so only one node gets any. */
const diskError: Draw<Storage> = (random, at, { t, nodes }) => [
  {
    at,
    for: t,
    fault: pick(random, [noSpace(random), { ...failedSync, once: false }]),
    target: pick(random, nodes),
  },
];

/**
 * Draws a round. A deposition or an outage makes nodes write what they seldom do: votes,
 * truncations, snapshots and the repairs of a recovery. The interruptions wait for the writes from
 * its start, or for those after its end.
 */
const round: Draw<Storage> = (random, at, space) => {
  const hasFollowers = canIsolate(space) && !space.isLeaderless;
  const disturbance = weighted(random, [
    [deposition, hasFollowers ? 4 : 0],
    [outageInSync, 2],
    [outageInCatchUp, hasFollowers ? 2 : 0],
    [outageAndIdle, hasFollowers ? 2 : 0],
    [nothing, 1],
  ])(random, at, space);
  const last = disturbance.at(-1);
  const endAt = last ? last.at + last.for - 1 : at;
  const interruptions = weighted(random, [
    [crashesInGaps, 4],
    [tornWrites, allows(space, 'power-loss') ? 2 : 0],
    [diskError, allows(space, 'disk') ? 2 : 0],
    [nothing, 1],
  ])(random, pick(random, [at, endAt]), space);
  return [...disturbance, ...interruptions];
};

/**
 * The durations of a sync to choose from, in election timeouts. Each node draws its own, so that a
 * client may get its response while one is still syncing.
 */
const syncDurations = [1 / 60, 1 / 25, 1 / 8];

/** A single round would not repay the start of its cluster. */
const rounds = 2;

/** The election timeouts after a round, in which the cluster elects a leader and serves. */
const pause = 2;

/** One episode in this many has no sweep, so that some bugs have time to reach a client. */
const undisturbedOneIn = 3;

/**
 * Draws the faults of a storage episode, and the time at which its workload ends: at `fixedMs`, or
 * else after the rounds that fit into `maxMs`. Only the sweep begins before `fromMs`.
 */
export function storageFaults(
  random: Random,
  given: FaultSpace,
  { fromMs, fixedMs }: Timing,
  maxMs: number,
): Faults {
  const { t, nodes } = given;
  const drawSyncMs = (): number => Math.ceil(t * pick(random, syncDurations));
  const syncMs = new Map(nodes.map((node) => [node, allows(given, 'disk') ? drawSyncMs() : 1]));
  const space = { ...given, syncMs };
  const lastMs = Math.ceil(maxLag * t);
  // The calls of plain appends pass first, so that the sweep does not end a preload at once.
  const isSwept = random.below(undisturbedOneIn) > 0;
  const entries = isSwept ? sweep(random, Math.ceil(fromMs / 10), 3 / 4) : [];
  let at = fromMs + between(random, t / 2, t);
  for (let left = fixedMs ? Infinity : rounds; left > 0; left -= 1) {
    const drawn = round(random, at, space);
    const nextAt = Math.max(at, endOf(drawn)) + pause * t;
    if (nextAt + lastMs > (fixedMs ?? maxMs)) break;
    entries.push(...drawn);
    at = nextAt;
  }
  const endMs = fixedMs ?? at + lastMs;
  entries.push(...outage(random, endMs - 1, space));
  const slowDisks = [...syncMs].map(([target, fsyncMs]) => {
    return { at: fromMs, for: endMs, fault: { kind: 'disk', mode: 'slow', fsyncMs }, target };
  });
  const labelled = entries.map((entry) => ({ ...entry, sequence: 'storage' }));
  return { entries: compose([...slowDisks, ...labelled], space, endMs), endMs };
}
