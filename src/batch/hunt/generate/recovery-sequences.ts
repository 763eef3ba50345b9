/**
 * Sequences for bugs in storage, recovery and catch-up. Healthy peers hide what one node has lost,
 * so several of them end by making the cluster depend on that node.
 */

import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import {
  type Anchor,
  afterwards,
  between,
  crash,
  endOf,
  type Generate,
  isolate,
  logUniform,
  type Slot,
} from './sequence.ts';
import { allowedOf, type FaultSpace } from './space.ts';

/** Wraps a sequence that is written from time 0, so that it starts at its anchor's time. */
export const relative =
  (generate: Generate): Generate =>
  (random, placement) =>
    generate(random, placement).map((slot) => ({ ...slot, at: slot.at + placement.anchor.at }));

/**
 * In most tests, so that no write replaces a lost one before the final reads. It also makes the
 * wait for an election cheap.
 */
const withoutClients = (random: Random, from: Anchor, ms: number): readonly Slot[] =>
  random.below(4) === 0 ? [] : [{ ...from, for: ms, fault: { kind: 'client-cut' }, target: 'all' }];

/**
 * Makes the anchor's node the likely leader, without a leadership transfer. While it alone connects
 * two sides, the side without the leader falls behind. Once the leader is isolated, no node that
 * can reach a quorum has a longer log.
 */
export function promote(random: Random, anchor: Anchor, { t }: FaultSpace): readonly Slot[] {
  return [
    { ...anchor, for: 4 * t, fault: { ...isolate, shape: 'bridge' } },
    {
      ...afterwards(anchor, t / 2),
      for: 3.5 * t,
      fault: isolate,
      target: 'leader',
      except: anchor.target,
    },
    ...withoutClients(random, afterwards(anchor, t / 2), 3.5 * t),
  ];
}

/** Two to five crashes in a row, each of the leader, one node, a majority or all nodes. */
export const crashes = relative((random, { t }) => {
  let at = 0;
  // Without replacement, because a test of a slow system has only a dozen crashes.
  const targets = shuffle(random, ['leader', 'one', 'majority', 'all', 'all']);
  return targets.slice(0, between(random, 2, 5)).map((target) => {
    const slot = { at, for: logUniform(random, 10, 2 * t), fault: crash(random), target };
    at += slot.for + logUniform(random, t / 4, 3 * t);
    return slot;
  });
});

/**
 * A follower is killed again and again. The others keep serving, so every crash interrupts a node
 * under full load, or while it catches up.
 */
export const crashLoop = relative((random, { t }) => {
  const fault = {
    kind: 'kill',
    pattern: 'loop',
    downMs: 10,
    upMs: logUniform(random, t / 4, 1.5 * t),
  };
  return [{ at: 0, for: between(random, 6 * t, 12 * t), fault, target: 'follower' }];
});

/**
 * A crash while a disk is slow. Only a power loss discards the writes whose sync is pending. Most
 * often no sync completes before it, so that whatever the node acknowledges meanwhile is lost.
 */
export const crashOnSlowDisk = relative((random, { t, nodes }) => {
  // Not `leader`: the crash would wait for the status of a node that is blocked on its disk.
  const target = pick(random, [pick(random, nodes), 'all', 'all']);
  const at = between(random, t / 4, t);
  const fsyncMs = random.below(4) > 0 ? 2 * at : logUniform(random, at / 4, at);
  const downMs = logUniform(random, 10, t / 2);
  return [
    { at: 0, for: at + 1, fault: { kind: 'disk', mode: 'slow', fsyncMs }, target },
    {
      at,
      for: downMs,
      fault: pick(random, [crash(random), { kind: 'power-loss', unsynced: 'lost' }]),
      target,
    },
    ...withoutClients(random, { at, target }, t),
  ];
});

/**
 * A crash during or just after maintenance. Each node draws its own operation, so that one test
 * tries several, and the replicas cannot all be wrong in the same way.
 */
export const maintenanceCrash = relative((random, { t, nodes }) => {
  const at = between(random, t / 2, 2 * t);
  // Without a pause, an operation that returns at once would cost more than all other requests.
  const everyMs = Math.ceil(t / 25);
  const operations = nodes.map((target) => {
    const fault = { kind: 'maintenance', ...(random.below(3) > 0 && { everyMs }) };
    return { at: 0, for: at + everyMs, fault, target };
  });
  const target = pick(random, ['all', 'all', 'all', 'leader']);
  return [...operations, { at, for: logUniform(random, 10, t), fault: crash(random), target }];
});

/**
 * A node is unreachable for a long time. The others discard the log that the node lacks, so it
 * installs a snapshot. It keeps running, and its clients stay connected.
 */
export const longOutage = relative((random, { t, nodes, endMs = 0 }) => {
  const target = pick(random, nodes);
  const outageMs = Math.max(4 * t, between(random, endMs / 2, 0.7 * endMs));
  // A restarted node has only the log since its last snapshot, however much it retained in memory.
  const at = Math.round(0.8 * outageMs);
  return [
    { at: 0, for: outageMs, fault: isolate, target },
    { at, for: 10, fault: crash(random), target: 'all', except: target },
  ];
});

/**
 * A crash just after a node has installed and acknowledged a snapshot. Its next sync would hide
 * what it has not persisted. Without that event, a rename is the likely sign.
 */
export function crashAfterSnapshot(
  random: Random,
  at: number,
  { triggers, t }: FaultSpace,
): Slot[] {
  const on =
    triggers.find(({ event }) => event === 'snapshotInstalled') ??
    triggers.find(({ disk }) => disk === 'rename');
  if (on === undefined) return [];
  const delayed = { ...on, delay: logUniform(random, 1, t / 5) };
  return [{ at, on: delayed, for: 10, fault: crash(random), target: triggerTarget }];
}

/** A node falls behind, catches up, perhaps restarts from what it has received, and then leads. */
export const catchUpAndLead = relative((random, space) => {
  const { t } = space;
  // Not the first node, which often leads: the others should accept writes throughout.
  const target = pick(random, space.nodes.slice(1));
  const fault = pick(random, [
    { ...isolate, style: 'refuse' },
    isolate,
    ...allowedOf([{ kind: 'kill' }], space),
  ]);
  const slots: Slot[] = [{ at: 0, for: between(random, 2.5 * t, 5 * t), fault, target }];
  if (random.below(3) === 0) {
    slots.push({
      at: endOf(slots) + between(random, t, 2.5 * t),
      for: 10,
      fault: crash(random),
      target,
    });
  } else if (random.below(2) === 0) slots.push(...crashAfterSnapshot(random, endOf(slots), space));
  return [...slots, ...promote(random, { at: endOf(slots) + 2 * t, target }, space)];
});

/**
 * Interrupts a node again and again while it catches up over a slow link. It gets further each
 * time, so that one interruption falls into the transfer of a snapshot.
 */
export function withInterruptions(random: Random, outage: Slot, { t }: FaultSpace): Slot[] {
  const { target } = outage;
  const latencyMs = between(random, t / 25, t / 8);
  const slots = [outage];
  const backAt = endOf(slots);
  const fault = pick(random, [crash(random), crash(random), { ...isolate, style: 'refuse' }]);
  for (let upMs = between(random, 3 * latencyMs, 5 * latencyMs); upMs < 2.5 * t; upMs *= 1.5)
    slots.push({ at: endOf(slots) + Math.round(upMs), for: latencyMs, fault, target });
  const slow = { kind: 'slow-link', direction: 'both', latencyMs, jitterMs: 0 };
  return [...slots, { at: backAt, for: endOf(slots) - backAt, fault: slow, target }];
}

/** A node is down for a few election timeouts, and is then interrupted while it catches up. */
export const interruptedCatchUp = relative((random, space) => {
  const target = pick(random, space.nodes.slice(1));
  const downMs = between(random, 2.5 * space.t, 4 * space.t);
  return withInterruptions(random, { at: 0, for: downMs, fault: crash(random), target }, space);
});

/**
 * Two successive quorums share one node, which crashes in between. It alone can tell the second
 * what the first has committed.
 */
export const bareQuorum = relative((random, { t, nodes, spare }) => {
  const [shared = '', ...others] = shuffle(random, nodes);
  const size = Math.max(1, Math.min(spare, Math.floor(others.length / 2)));
  // Sorted, because the first node often leads and should be in the first quorum.
  const sorted = others.toSorted();
  const at = between(random, t / 2, 3 * t);
  const slow = { kind: 'disk', mode: 'slow', fsyncMs: logUniform(random, 5, t / 5) };
  return [
    {
      at: 0,
      for: at + 1,
      fault: { ...isolate, style: 'refuse' },
      target: sorted.slice(-size).join(),
    },
    { at: 0, for: at, fault: slow, target: shared },
    { at, for: 10, fault: crash(random), target: shared },
    { at, for: 4 * t, fault: isolate, target: sorted.slice(0, size).join() },
  ];
});

/**
 * A deposed leader must truncate its uncommitted entries. A restart shows whether it has done so on
 * disk.
 */
export const truncateAndRestart = relative((random, space) => {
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
});

/**
 * A server may stop serving after a disk error until it is restarted, so errors reach no more nodes
 * than the cluster can spare, or one.
 */
export const diskErrors = relative((random, { t, spare, anchor }) =>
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
);

/**
 * A node, most often a follower, goes on after a failed write, and then restarts from what that
 * has left on its disk. The cluster then depends on it.
 */
export const diskErrorAndRestart = relative((random, space) => {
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
});
