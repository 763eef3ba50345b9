/**
 * The faults that the generators of schedules share, and predicates on them.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';

export const blackout: FaultSpec = { kind: 'power-loss', unsynced: 'lost' };
export const tornWrite: FaultSpec = { kind: 'power-loss', unsynced: 'torn' };
export const crashKinds: readonly FaultSpec[] = [{ kind: 'kill' }, blackout, tornWrite];

export const crash = (random: Random): FaultSpec => pick(random, crashKinds);
export const powerLoss = (random: Random): FaultSpec => pick(random, [blackout, tornWrite]);

/** The write before it reaches the page cache, and may never reach the disk. */
export const failedSync = { kind: 'disk', mode: 'error', code: 'EIO', only: 'fsync', once: true };

/** Draws a full disk, on which one call fails or all. */
export const noSpace = (random: Random): FaultSpec => ({
  kind: 'disk',
  mode: 'error',
  code: 'ENOSPC',
  once: random.below(2) === 0,
});

/** A partition that drops all messages between its target and the other nodes. */
export const isolate: FaultSpec = {
  kind: 'partition',
  shape: 'isolate',
  direction: 'both',
  style: 'drop',
};
/** A partition that delivers its messages when it heals. */
export const hold: FaultSpec = { ...isolate, style: 'hold' };
/** A partition that resets connections, so that the nodes notice it at once. */
export const refuse: FaultSpec = { ...isolate, style: 'refuse' };

/**
 * Draws a partition that leaves its target in a minority. With the shape `halves`, a leader keeps
 * replicating to that minority.
 */
export const minorityCut = (
  random: Random,
  nodes: readonly string[],
  style: string,
): FaultSpec => ({
  ...isolate,
  style,
  ...(nodes.length > 3 && random.below(4) > 0 && { shape: 'halves' }),
});

export const noClients: FaultSpec = { kind: 'client-cut' };
export const membership = (change: string): FaultSpec => ({ kind: 'membership', change });

/** Returns an entry that has nothing to heal, or is healed at once. */
export function instant(at: number, fault: FaultSpec, target = 'one'): ScheduleEntry {
  return { at, for: 1, fault, target };
}

/** Returns a partition that holds the messages from the first node of each pair to the second. */
export const holding = (cuts: readonly (readonly string[])[]): FaultSpec => ({
  ...hold,
  shape: 'graph',
  direction: 'out',
  cuts,
});

/** Whether an entry makes disk operations fail, as opposed to delaying them. */
export const isDiskError = ({ fault }: ScheduleEntry): boolean =>
  fault.kind === 'disk' && fault['mode'] !== 'slow';

/** Whether the fault removes or demotes a voter. */
export const isDeparture = (fault: FaultSpec): boolean =>
  fault.kind === 'membership' && ['remove', 'demote'].includes(String(fault['change']));

/** The part of an entry that cuts off a minority, so that the leader needs this node to commit. */
export const bareQuorumWith = (node: string): Omit<ScheduleEntry, 'at' | 'for'> => ({
  fault: refuse,
  target: 'minority',
  withLeader: false,
  except: node,
});
