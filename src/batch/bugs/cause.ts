/** Which of a failure's symptoms is closest to its cause, and which failures explain others. */

import { type FailureIdentity, parseSignature } from '#packages/core/failure-identity';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import {
  bugOf,
  familiesOf,
  hasManyCauses,
  isInvariant,
  isWrongStep,
  protocolRuleOf,
  showsSame,
  wrongStepBehind,
} from '../hunt/grouping.ts';
import type { Sighting } from './sighting.ts';

export const signaturesIn = ({ signature, symptoms = [] }: Sighting): string[] =>
  signature === undefined ? [] : [signature, ...symptoms];

/** Returns undefined for a failure without a signature. */
export function causeOf({ signature, symptoms = [] }: Sighting): FailureIdentity | undefined {
  if (signature === undefined) return undefined;
  const first = parseSignature(signature);
  const all = [first, ...symptoms.map(parseSignature)];
  const invariant = hasManyCauses(first) ? all.find(isInvariant) : undefined;
  return wrongStepBehind(invariant ? [invariant, ...all] : all) ?? invariant ?? first;
}

/** Failures with the same key are one bug, unless they need unlike faults. */
export function keyOf(sighting: Sighting): string {
  const cause = causeOf(sighting);
  if (cause === undefined) return `${sighting.by} ${sighting.name}`;
  return isInvariant(cause) ? `invariant: ${withoutInvariantId(cause.rule)}` : bugOf(cause);
}

/**
 * Many bugs can cause one anomaly or stall, so the faults of their shrunk repros tell them apart.
 */
export function needUnlikeFaults(one: Sighting, other: Sighting): boolean {
  const cause = causeOf(one);
  const [own, others] = [new Set(familiesOf(one.needs)), new Set(familiesOf(other.needs))];
  const areKnown = own.size > 0 && others.size > 0;
  return cause !== undefined && hasManyCauses(cause) && areKnown && own.isDisjointFrom(others);
}

/** A lower rank is closer to the cause. */
export function rankOf(cause: FailureIdentity | undefined): number {
  if (cause === undefined || hasManyCauses(cause)) return 4;
  if (!isInvariant(cause)) return 3;
  if (isWrongStep(cause)) return 0;
  return protocolRuleOf(cause) === undefined ? 2 : 1;
}

/**
 * The invariants that a protocol's rules exist to uphold. Messages do not reveal every wrong step,
 * so some tests show only the violated invariant.
 */
const upheldBy: Readonly<Record<string, readonly string[]>> = {
  'election-safety': ['election-quorum', 'promise-respected'],
  'leader-completeness': [
    'up-to-date-vote',
    'candidate-log',
    'acknowledged-match',
    'acknowledged-durable',
    'commit-quorum',
    'commit-own-term',
  ],
  'slot-agreement': [
    'promise-respected',
    'complete-promise',
    'proposal-quorum',
    'highest-value',
    'decision-quorum',
  ],
};

/**
 * Whether `effect` is a symptom of the bug that has this cause and these signatures. A wrong step
 * of one node is never a symptom, and a crash or an assertion explains nothing else.
 */
export function explains(
  cause: FailureIdentity,
  signatures: readonly string[],
  effect: FailureIdentity,
): boolean {
  if (isWrongStep(effect) || rankOf(cause) > rankOf(effect)) return false;
  const shown = signatures.map(parseSignature);
  if (hasManyCauses(cause)) return showsSame([cause, ...shown], [effect]);
  if (!isInvariant(cause)) return false;
  const rules = isInvariant(effect) ? upheldBy[withoutInvariantId(effect.rule)] : undefined;
  return (
    rules?.includes(withoutInvariantId(cause.rule)) === true ||
    shown.some((one) => bugOf(one) === bugOf(effect))
  );
}
