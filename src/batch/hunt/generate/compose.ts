/**
 * The composer: turns the slots of fault sequences into a valid schedule, with only the faults and
 * targets that the system allows.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import type { Random } from '#packages/core/random/random';
import { withoutRoles } from '../../../run/spec/build-spec.ts';
import { crashKinds, isDeparture, type Placement, type Slot } from './sequence.ts';
import { type SequenceName, sequences } from './sequences.ts';
import { allowedOf, allows, type FaultSpace } from './space.ts';

/** The slots of one sequence, labelled with its name. */
export const place = (name: SequenceName, random: Random, placement: Placement): readonly Slot[] =>
  sequences[name].generate(random, placement).map((slot) => ({ ...slot, sequence: name }));

/**
 * Turns slots into a schedule of the faults that the space permits. Entries after `endMs` are
 * dropped, and longer ones cut short.
 */
export function compose(slots: readonly Slot[], space: FaultSpace, endMs: number): ScheduleEntry[] {
  const { nodes, cutStyle, isLeaderless } = space;
  const entries = slots
    .flatMap((slot) => permitted(slot, space))
    .filter(({ at }) => at < endMs)
    .map((slot) => (space.changes ? keepingTwoVoters(slot) : slot))
    .map(({ fault, ...entry }) => ({
      ...entry,
      for: Math.min(entry.for, endMs - entry.at),
      fault: cutStyle !== undefined && 'style' in fault ? { ...fault, style: cutStyle } : fault,
    }))
    .map((entry) => (isLeaderless ? withoutRoles(entry) : entry));
  return [...entriesOf(validateSchedule(entries, { nodes }))];
}

/**
 * In libraries that apply a change once it is committed, the removal of one of two voters can
 * leave the other without a quorum for good, as etcd-io/raft documents.
 */
const keepingTwoVoters = (slot: Slot): Slot =>
  isDeparture(slot.fault) ? { ...slot, fault: { ...slot.fault, minMembers: 2 } } : slot;

/**
 * Sorts a schedule by start time. In this order, removing the later entries preserves the indices
 * of the earlier ones.
 */
export const inTimeOrder = (schedule: readonly ScheduleEntry[]): ScheduleEntry[] =>
  schedule.toSorted((a, b) => a.at - b.at);

/** One kind of crash stands in for another. Any other fault that is not allowed is dropped. */
function permitted(slot: Slot, space: FaultSpace): readonly Slot[] {
  if (allows(space, slot.fault.kind)) return [slot];
  const isCrash = crashKinds.some(({ kind }) => kind === slot.fault.kind);
  const [fault] = isCrash ? allowedOf(crashKinds, space) : [];
  return fault ? [{ ...slot, fault }] : [];
}
