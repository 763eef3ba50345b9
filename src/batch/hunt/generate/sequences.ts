/**
 * Lists the fault sequences by family, and chooses among them. A sequence is a named generator of
 * related faults, such as "depose each new leader", and a schedule's entries carry that name. A
 * `FaultSpace` has the faults and nodes that a test may use.
 */

import type { Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { electionSequences } from './election-sequences.ts';
import { operationSequences } from './operation-sequences.ts';
import { randomFaults, randomOperations, singleFaultSequences } from './random-faults.ts';
import { crashPointSequences, recoverySequences } from './recovery-sequences.ts';
import type { FaultSequence } from './sequence.ts';
import { allows, type FaultSpace } from './space.ts';

export const families = {
  single: singleFaultSequences,
  election: { ...electionSequences, 'random-faults': randomFaults },
  operation: { ...operationSequences, 'random-operations': randomOperations },
  recovery: recoverySequences,
  'crash-point': crashPointSequences,
};

export type Family = keyof typeof families;
export type SequenceName = { [F in Family]: keyof (typeof families)[F] }[Family];

export const sequences: Readonly<Record<SequenceName, FaultSequence>> = Object.assign(
  {},
  ...Object.values(families),
);

/** Whether the space has the faults, nodes and events that a sequence needs. */
export function fits(name: SequenceName, space: FaultSpace): boolean {
  if (name in families.election && !(allows(space, 'partition') && space.nodes.length > 1))
    return false;
  return space.faults.length > 0 && (sequences[name].needs ?? []).every((isMet) => isMet(space));
}

/** The sequences of a family, except those that are chosen only by name. */
export const familyOf = (family: Family): readonly SequenceName[] =>
  (Object.keys(families[family]) as SequenceName[]).filter((name) => sequences[name].weight !== 0);

/** Chooses a sequence of the family that fits the space, by weight. At least one must fit. */
export function chooseSequence(random: Random, family: Family, space: FaultSpace, except?: string) {
  const fitting = familyOf(family).filter((name) => name !== except && fits(name, space));
  const choices = fitting.map((name) => [name, sequences[name].weight ?? 1] as const);
  return weighted(random, choices);
}
