/** Keeps a comparison's generated schedule from having only partitions of idle links. */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';

/**
 * These shapes may cut only links between followers, which carry no traffic under a stable leader.
 */
const partialShapes: readonly unknown[] = ['bridge', 'graph', 'majorities-ring'];

const isPartition = ({ fault }: ScheduleEntry): boolean => fault.kind === 'partition';

/**
 * Turns the first partition into the isolation of a node, if all of them are partial. Every round
 * has the same schedule, so otherwise the comparison could be inconclusive in all of them.
 */
export function withEffectivePartition(schedule: ScheduleEntry[]): ScheduleEntry[] {
  const partitions = schedule.filter(isPartition);
  if (!partitions.every(({ fault }) => partialShapes.includes(fault['shape']))) return schedule;
  return schedule.map((entry) => {
    if (entry !== partitions[0]) return entry;
    const { cuts: _, ...fault } = entry.fault;
    const target = entry.target === 'all' ? 'one' : entry.target;
    return { ...entry, target, fault: { ...fault, shape: 'isolate' } };
  });
}
