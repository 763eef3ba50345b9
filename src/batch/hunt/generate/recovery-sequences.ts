/**
 * Sequences for bugs in storage, recovery and catch-up. Healthy peers hide what one node has lost,
 * so several of them end by making the cluster depend on that node.
 *
 * A sequence generates related entries of a fault schedule. Its `anchor` is the time or event at
 * which it starts, and the node that it aims at. `t` is the election timeout in ms, and `spare` the
 * number of nodes that the cluster can lose. A crash point is a disk call or a log line at which a
 * node is crashed.
 */

import type { FaultSpec, Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { blackout, crash, isolate, noClients, refuse } from './faults.ts';
import { between, logUniform } from './sampling.ts';
import { type Anchor, afterwards, endOf, relative, sequence } from './sequence.ts';
import {
  allowedOf,
  canCrash,
  canIsolate,
  type FaultSpace,
  has,
  hasReplicas,
  triggerOf,
} from './space.ts';

/**
 * Cuts off all clients in three tests of four, so that no write replaces a lost one before the
 * final reads. That also makes the wait for an election cheap.
 */
const withoutClients = (random: Random, from: Anchor, ms: number): Schedule =>
  random.below(4) === 0 ? [] : [{ ...from, for: ms, fault: noClients, target: 'all' }];

/**
 * Makes the anchor's node the likely leader, without a leadership transfer. A bridge partition
 * leaves it as the only link between two sides, so the side without the leader falls behind. The
 * leader is then isolated, and no node that can reach a quorum has a longer log than the anchor's
 * node.
 */
export function promote(random: Random, anchor: Anchor, { t }: FaultSpace): Schedule {
  const later = afterwards(anchor, t / 2);
  return [
    { ...anchor, for: 4 * t, fault: { ...isolate, shape: 'bridge' } },
    { ...later, for: 3.5 * t, fault: isolate, target: 'leader', except: anchor.target },
    ...withoutClients(random, later, 3.5 * t),
  ];
}

/**
 * Returns a crash just after a node has installed and acknowledged a snapshot, before its next sync
 * can hide what it has not persisted. If the system has no event for that, a file rename triggers
 * the crash, since that probably marks the installation.
 */
export function crashAfterSnapshot(random: Random, at: number, space: FaultSpace): ScheduleEntry[] {
  const on = triggerOf(space, 'snapshotInstalled') ?? triggerOf(space, 'rename');
  if (on === undefined) return [];
  const delayed = { ...on, delay: logUniform(random, 1, space.t / 5) };
  return [crashAt({ at, on: delayed, target: triggerTarget }, crash(random))];
}

/**
 * Interrupts a node again and again while it catches up over a slow link. It gets further each
 * time, so that one interruption falls into the transfer of a snapshot.
 */
export function withInterruptions(
  random: Random,
  outage: ScheduleEntry,
  { t }: FaultSpace,
): ScheduleEntry[] {
  const { target } = outage;
  const latencyMs = between(random, t / 25, t / 8);
  const entries = [outage];
  const backAt = endOf(entries);
  const fault = pick(random, [crash(random), crash(random), refuse]);
  for (let upMs = between(random, 3 * latencyMs, 5 * latencyMs); upMs < 2.5 * t; upMs *= 1.5)
    entries.push({ at: endOf(entries) + Math.round(upMs), for: latencyMs, fault, target });
  const slow = { kind: 'slow-link', direction: 'both', latencyMs, jitterMs: 0 };
  return [...entries, { at: backAt, for: endOf(entries) - backAt, fault: slow, target }];
}

export const recoverySequences = {
  /** Two to five crashes in a row, each of the leader, one node, a majority or all nodes. */
  crashes: sequence(
    { bug: 'lazy-follower', needs: [canCrash] },
    relative((random, { t }) => {
      let at = 0;
      // Targets are drawn without replacement, because a test of a slow system has only a dozen
      // crashes.
      const targets = shuffle(random, ['leader', 'one', 'majority', 'all', 'all']);
      return targets.slice(0, between(random, 2, 5)).map((target) => {
        const entry = { at, for: logUniform(random, 10, 2 * t), fault: crash(random), target };
        at += entry.for + logUniform(random, t / 4, 3 * t);
        return entry;
      });
    }),
  ),
  /**
   * A follower is killed again and again. The others keep serving, so every crash interrupts a node
   * under full load, or while it catches up.
   */
  'crash-loop': sequence(
    { bug: 'checkpoint-drops-suffix', needs: [has('kill'), hasReplicas] },
    relative((random, { t }) => {
      const upMs = logUniform(random, t / 4, 1.5 * t);
      const fault = { kind: 'kill', pattern: 'loop', downMs: 10, upMs };
      return [{ at: 0, for: between(random, 6 * t, 12 * t), fault, target: 'follower' }];
    }),
  ),
  /**
   * A crash while a disk is slow. Only a power loss discards the writes whose sync is pending. Most
   * often no sync completes before it, so that whatever the node acknowledges meanwhile is lost.
   */
  'crash-on-slow-disk': sequence(
    { bug: 'late-sync', needs: [canCrash, has('disk')] },
    relative((random, { t, nodes }) => {
      // The target is never `leader`, because the crash would wait for the status of a node that is
      // blocked on its disk.
      const target = pick(random, [pick(random, nodes), 'all', 'all']);
      const at = between(random, t / 4, t);
      const fsyncMs = random.below(4) > 0 ? 2 * at : logUniform(random, at / 4, at);
      const downMs = logUniform(random, 10, t / 2);
      return [
        { at: 0, for: at + 1, fault: { kind: 'disk', mode: 'slow', fsyncMs }, target },
        { at, for: downMs, fault: pick(random, [crash(random), blackout]), target },
        ...withoutClients(random, { at, target }, t),
      ];
    }),
  ),
  /**
   * A crash during or just after maintenance. Each node draws its own operation, so that one test
   * tries several, and the replicas cannot all be wrong in the same way.
   */
  'crash-in-maintenance': sequence(
    { bug: 'empty-snapshot-panics', needs: [canCrash, has('maintenance')] },
    relative((random, { t, nodes }) => {
      const at = between(random, t / 2, 2 * t);
      // Without a pause, an operation that returns at once would cost more than all other requests.
      const everyMs = Math.ceil(t / 25);
      const operations = nodes.map((target) => {
        const fault = { kind: 'maintenance', ...(random.below(3) > 0 && { everyMs }) };
        return { at: 0, for: at + everyMs, fault, target };
      });
      const target = pick(random, ['all', 'all', 'all', 'leader']);
      return [...operations, { at, for: logUniform(random, 10, t), fault: crash(random), target }];
    }),
  ),
  /**
   * A node is unreachable for a long time. The others discard the log that the node lacks, so it
   * installs a snapshot. It keeps running, and its clients stay connected.
   */
  'long-outage': sequence(
    { bug: 'etcd-15271', needs: [canIsolate] },
    relative((random, { t, nodes, endMs = 0 }) => {
      const target = pick(random, nodes);
      const outageMs = Math.max(4 * t, between(random, endMs / 2, 0.7 * endMs));
      // The others restart, because a restarted node has only the log since its last snapshot,
      // however much it retained in memory.
      const at = Math.round(0.8 * outageMs);
      return [
        { at: 0, for: outageMs, fault: isolate, target },
        { at, for: 10, fault: crash(random), target: 'all', except: target },
      ];
    }),
  ),
  /**
   * A node falls behind, catches up, perhaps restarts from what it has received, and then leads.
   */
  'catch-up-and-lead': sequence(
    { bug: 'vote-ignores-length', needs: [canIsolate] },
    relative((random, space) => {
      const { t } = space;
      // The target is not the first node, which often leads: the others should accept writes
      // throughout.
      const target = pick(random, space.nodes.slice(1));
      const fault = pick(random, [refuse, isolate, ...allowedOf([{ kind: 'kill' }], space)]);
      const backAt = between(random, 2.5 * t, 5 * t);
      const entries: ScheduleEntry[] = [{ at: 0, for: backAt, fault, target }];
      if (random.below(3) === 0)
        entries.push(crashAt({ at: backAt + between(random, t, 2.5 * t), target }, crash(random)));
      else if (random.below(2) === 0) entries.push(...crashAfterSnapshot(random, backAt, space));
      return [...entries, ...promote(random, { at: endOf(entries) + 2 * t, target }, space)];
    }),
  ),
  /** A node is down for a few election timeouts, and is then interrupted while it catches up. */
  'interrupted-catch-up': sequence(
    { bug: 'snapshot-not-resent', needs: [canCrash, hasReplicas], weight: 0 },
    relative((random, space) => {
      const target = pick(random, space.nodes.slice(1));
      const downMs = between(random, 2.5 * space.t, 4 * space.t);
      return withInterruptions(random, { at: 0, for: downMs, fault: crash(random), target }, space);
    }),
  ),
  /**
   * Two successive quorums share one node, which crashes in between. It alone can tell the second
   * what the first has committed.
   */
  'bare-quorum': sequence(
    { bug: 'late-sync', needs: [canCrash, canIsolate] },
    relative((random, { t, nodes, spare }) => {
      const [shared = '', ...others] = shuffle(random, nodes);
      const size = Math.max(1, Math.min(spare, Math.floor(others.length / 2)));
      // The nodes are sorted, because the first often leads and should be in the first quorum.
      const sorted = others.toSorted();
      const at = between(random, t / 2, 3 * t);
      const slow = { kind: 'disk', mode: 'slow', fsyncMs: logUniform(random, 5, t / 5) };
      return [
        { at: 0, for: at + 1, fault: refuse, target: sorted.slice(-size).join() },
        { at: 0, for: at, fault: slow, target: shared },
        { at, for: 10, fault: crash(random), target: shared },
        { at, for: 4 * t, fault: isolate, target: sorted.slice(0, size).join() },
      ];
    }),
  ),
  /**
   * A deposed leader must truncate its uncommitted entries. A restart shows whether it has done so
   * on disk.
   */
  'truncate-and-restart': sequence(
    { bug: 'truncation-not-replayed', needs: [canCrash, canIsolate] },
    relative((random, space) => {
      const { t, nodes } = space;
      const isolatedMs = between(random, 2.5 * t, 4 * t);
      const at = isolatedMs + between(random, t / 2, 2 * t);
      // Clusters that grow from their first node start with it as their leader.
      const target = pick(random, ['leader', nodes[0] ?? '']);
      const isNamed = target !== 'leader';
      return [
        { at: 0, for: isolatedMs, fault: isolate, target },
        { at, for: 10, fault: crash(random), target: isNamed ? target : 'all' },
        ...(isNamed ? promote(random, { at: at + t, target }, space) : []),
      ];
    }),
  ),
  /**
   * A server may stop serving after a disk error until it is restarted, so errors reach no more
   * nodes than the cluster can spare, or one.
   */
  'disk-errors': sequence(
    { bug: 'read-only-leader', needs: [has('disk')], weight: 0 },
    relative((random, { t, spare, anchor }) =>
      Array.from({ length: 1 + random.below(Math.max(1, spare)) }, (_, i) => {
        // The leader gets the most harmful error. A single failed call reaches only one file.
        const target = i === 0 ? anchor.target : 'one';
        const error =
          target === 'leader'
            ? { code: 'EIO', once: false }
            : { code: pick(random, ['EIO', 'ENOSPC']), once: random.below(2) === 0 };
        const fault = { kind: 'disk', mode: 'error', ...error };
        return { at: i * t, for: between(random, t / 2, t), fault, target };
      }),
    ),
  ),
  /**
   * A node, most often a follower, goes on after a failed write, and then restarts from what that
   * has left on its disk. The cluster then depends on it.
   */
  'disk-error-and-restart': sequence(
    { bug: 'append-error-ignored', needs: [canCrash, has('disk')], weight: 0 },
    relative((random, space) => {
      const { t, nodes } = space;
      const target = pick(random, nodes);
      const error = { code: pick(random, ['EIO', 'ENOSPC']), once: random.below(2) === 0 };
      const errorMs = between(random, t / 2, t);
      const at = errorMs + between(random, t / 4, 1.5 * t);
      return [
        { at: 0, for: errorMs, fault: { kind: 'disk', mode: 'error', ...error }, target },
        { at, for: 10, fault: crash(random), target: pick(random, [target, target, 'all']) },
        ...(nodes.length > 2 ? promote(random, { at: at + t, target }, space) : []),
      ];
    }),
  ),
};

/**
 * Returns a crash so brief that the node is back before its peers have discarded the log that it
 * lacks.
 */
export const crashAt = (anchor: Anchor, fault: FaultSpec): ScheduleEntry => ({
  ...anchor,
  for: 10,
  fault,
});

/**
 * The sequences that begin with a fault at a crash point, which is their anchor, and then expose
 * its damage. Without them, clients might never see the damage on one node: peers serve the reads
 * and send a snapshot, and later writes replace the lost ones.
 */
export const crashPointSequences = {
  /** Each replica crashes at the point itself, so that none is left to repair the others. */
  'every-replica': sequence(
    { bug: 'unlinks-first', needs: [hasReplicas], weight: 4 },
    (random, { anchor, nodes, fault = crash(random) }) =>
      nodes.map((node) => crashAt({ ...anchor, on: { ...anchor.on, node } }, fault)),
  ),
  /** The node is made the likely leader, so that clients see what it has recovered. */
  'victim-leads': sequence(
    { bug: 'lazy-follower', needs: [canIsolate], weight: 3 },
    (random, { anchor, fault = crash(random), ...space }) => [
      crashAt(anchor, fault),
      ...promote(random, afterwards(anchor, 1.5 * space.t), space),
    ],
  ),
  /** All nodes crash later. A torn record or a stale file does its harm at the next recovery. */
  'second-restart': sequence(
    { bug: 'lazy-follower', weight: 2 },
    (random, { anchor, t, fault = crash(random) }) => [
      crashAt(anchor, fault),
      crashAt(
        afterwards({ ...anchor, target: 'all' }, between(random, 2 * t, 4 * t)),
        crash(random),
      ),
    ],
  ),
};
