/** Sequences that each fill a short test, and lead straight into one situation. */

import { pick } from '#packages/core/random/random';
import { upTo } from './deal.ts';
import { promote, relative } from './recovery-sequences.ts';
import { between, crash, endOf, isolate, type Slot } from './sequence.ts';
import { allows } from './space.ts';

const onAll = (at: number, ms: number, fault: Slot['fault']): Slot => ({
  at,
  for: ms,
  fault,
  target: 'all',
});

/** The default of Kubernetes. */
const terminate = { kind: 'kill', graceMs: 30_000 };
const full = { kind: 'disk', mode: 'error', code: 'ENOSPC', once: false };
const blackout = { kind: 'power-loss', unsynced: 'lost' };
const failedSync = { kind: 'disk', mode: 'error', code: 'EIO', only: 'fsync', once: true };
const noClients = { kind: 'client-cut' };

/**
 * Shuts down the leader, if there are more than two nodes, and then all nodes. In the end no
 * replica is left to repair what a shutdown has lost.
 */
export const shutdown = relative((_, { t, nodes }) => [
  ...(nodes.length > 2 ? [{ at: 0, for: 10, fault: terminate, target: 'leader' }] : []),
  onAll(3 * t, 10, terminate),
]);

/**
 * Splits the cluster into halves twice. First one half keeps the leader. After a restart, both
 * halves campaign for the same term.
 */
export const evenSplit = relative((random, { t }) => [
  ...[0, 7 * t].map((at) => onAll(at, 4 * t, { ...isolate, shape: 'halves' })),
  onAll(7.25 * t, 1, crash(random)),
]);

/** All nodes crash twice, and get no requests in between. */
export const doubleRestart = relative((random, { t }) => [
  onAll(3 * t, 10, crash(random)),
  onAll(3 * t, 4 * t, noClients),
  onAll(between(random, 5.5 * t, 6.5 * t), 10, crash(random)),
]);

/** Only about one in four leaves a part of a small record on the disk. */
const tearsPerNode = 6;

/**
 * Each node loses power several times between a write and its sync. The cluster then acknowledges
 * more, and all lose power: records behind a torn tail are lost only at this recovery.
 */
export const tornWrites = relative((_, { t, nodes }) => {
  const fault = { kind: 'power-loss', unsynced: 'torn' };
  const tears = upTo(tearsPerNode).flatMap((round) =>
    nodes.map((node) => {
      const on = { disk: 'write', node } as const;
      return { at: Math.round(1.5 * round * t), on, for: 10, fault, target: node };
    }),
  );
  const at = endOf(tears) + 6.5 * t;
  return [...tears, onAll(at, 10, blackout), onAll(at, t, noClients)];
});

/**
 * The sync of one write fails on all nodes, which lose power once they have had time to acknowledge
 * it. The next write to its page would make it durable, so the delays begin short.
 */
export const failedSyncs = relative((_, { t }) => {
  const rounds = upTo(4).flatMap((round) => {
    const [at, delay] = [Math.round(3.5 * round * t), Math.ceil(t / 100) * 2 ** round];
    return [
      { ...onAll(at, 1.5 * t, failedSync), until: { disk: 'write', delay } as const },
      { ...onAll(at + 1, 10, blackout), on: { disk: 'write', delay: delay + 2 } as const },
    ];
  });
  // A node may refuse writes until it restarts, and then fires no trigger.
  return [...rounds, onAll(endOf(rounds) + t, 10, blackout)];
});

/**
 * All nodes restart, and later lose power. Many servers replace a file when they restart, and
 * others after enough writes.
 */
export const restartAndBlackout = relative((_, { t }) => [
  onAll(0, 10, { kind: 'kill' }),
  onAll(10 * t, 10, blackout),
  onAll(10 * t, t, noClients),
]);

/**
 * All nodes crash, and the next leader is isolated. The final reads come from a node that has
 * recovered the data as a follower.
 */
export const restartAndFailover = relative((random, { t }) => [
  onAll(4 * t, 10, crash(random)),
  { at: 8 * t, for: 3 * t, fault: isolate, target: 'leader' },
]);

/** A node misses updates of keys that it has, keeps its memory if it can, and then leads. */
export const missedWrites = relative((random, space) => {
  const { t, nodes } = space;
  if (nodes.length < 3) return [onAll(5 * t, 10, crash(random))];
  const target = pick(random, nodes.slice(1));
  const fault = allows(space, 'partition') ? { ...isolate, style: 'refuse' } : crash(random);
  return [{ at: t, for: 5 * t, fault, target }, ...promote(random, { at: 10 * t, target }, space)];
});

/** A follower is down for most of the test. A partitioned node would keep its clients waiting. */
export const backlog = relative((_, space) => {
  const fault = allows(space, 'kill') ? { kind: 'kill' } : { ...isolate, style: 'refuse' };
  return [{ at: 0, for: 0.8 * (space.endMs ?? 12 * space.t), fault, target: 'follower' }];
});

/**
 * Sets back the clock of a node, usually the leader, and isolates it. Then all nodes crash. A lease
 * on the wall clock outlasts the next election, and timestamps lose their order.
 */
export const clockBack = relative((random, { t, nodes, isLeaderless }) => {
  const target = isLeaderless || nodes.length < 3 ? pick(random, nodes) : 'leader';
  const fault = { kind: 'clock', mode: 'jump', offsetMs: Math.round(-12 * t) };
  return [
    { at: 0, for: 6 * t, fault, target },
    { at: 1, for: 6 * t, fault: isolate, target },
    onAll(7 * t, 10, crash(random)),
  ];
});

/**
 * Isolates and pauses the leader. It resumes with requests in its sockets, and before it can learn
 * of its successor.
 */
export const pausedLeader = relative((_, { t }) => [
  { at: 0, for: 6 * t, fault: isolate, target: 'leader' },
  { at: 1, for: 4 * t, fault: { kind: 'pause' }, target: 'leader' },
]);

/** All disks are full for a while, and all nodes crash afterwards. */
export const fullDisks = relative((random, { t }) => [
  onAll(0, 2 * t, full),
  onAll(between(random, 3 * t, 4 * t), 10, crash(random)),
]);

/** The disk of a follower, or of the only node, is full for two election timeouts. */
export const fullFollower = relative((_, { t, nodes }) => [
  { at: 0, for: 2 * t, fault: full, target: nodes.length > 1 ? 'follower' : 'one' },
]);
