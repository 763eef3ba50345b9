/**
 * Turns generated faults into a valid schedule, with only what the system allows. A sequence is a
 * named generator of related faults, and a `FaultSpace` lists the faults and nodes that a test may
 * use.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import type { Random } from '#packages/core/random/random';
import { withoutRoles } from '../../../run/spec/build-spec.ts';
import { crashKinds, isDeparture } from './faults.ts';
import type { Placement } from './sequence.ts';
import { type SequenceName, sequences } from './sequences.ts';
import { allowedOf, allows, type FaultSpace } from './space.ts';

/** Generates the entries of one sequence, and labels them with its name. */
export const place = (name: SequenceName, random: Random, placement: Placement): Schedule =>
  sequences[name].generate(random, placement).map((entry) => ({ ...entry, sequence: name }));

/**
 * Returns a valid schedule of the entries whose faults the space permits. Entries that start after
 * `endMs` are dropped, and the others end by then.
 */
export function compose(entries: Schedule, space: FaultSpace, endMs: number): ScheduleEntry[] {
  const { nodes, cutStyle, isLeaderless } = space;
  const allowed = entries
    .flatMap((entry) => permitted(entry, space))
    .filter(({ at }) => at < endMs)
    .map((entry) => (space.changes ? keepingTwoVoters(entry) : entry))
    .map(({ fault, ...entry }) => ({
      ...entry,
      for: Math.min(entry.for, endMs - entry.at),
      fault: cutStyle !== undefined && 'style' in fault ? { ...fault, style: cutStyle } : fault,
    }))
    .map((entry) => (isLeaderless ? withoutRoles(entry) : entry));
  return [...entriesOf(validateSchedule(allowed, { nodes }))];
}

/**
 * Keeps a removal or demotion from leaving fewer than two voters. In libraries that apply a change
 * once it is committed, the removal of one of two voters can leave the other without a quorum for
 * good, as etcd-io/raft documents.
 */
const keepingTwoVoters = (entry: ScheduleEntry): ScheduleEntry =>
  isDeparture(entry.fault) ? { ...entry, fault: { ...entry.fault, minMembers: 2 } } : entry;

/**
 * Sorts a schedule by start time, so that removing the later entries preserves the indices of the
 * earlier ones.
 */
export const inTimeOrder = (schedule: Schedule): ScheduleEntry[] =>
  schedule.toSorted((a, b) => a.at - b.at);

/**
 * Returns the entry if its fault is allowed. A crash that is not allowed becomes another kind of
 * crash, and any other such fault is dropped.
 */
function permitted(entry: ScheduleEntry, space: FaultSpace): Schedule {
  if (allows(space, entry.fault.kind)) return [entry];
  const isCrash = crashKinds.some(({ kind }) => kind === entry.fault.kind);
  const [fault] = isCrash ? allowedOf(crashKinds, space) : [];
  return fault ? [{ ...entry, fault }] : [];
}
