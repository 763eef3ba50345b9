/**
 * A lead is a violation that a correct system could also show, because its messages were read with
 * an inferred mapping, or because a safe design takes that step. A lead fails no test by itself:
 * harm must follow, or the user must confirm its rule.
 */

import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import { protocolRules } from '../protocol/all.ts';
import type { LeadPolicy, LogEvent } from './log-event.ts';
import { appliedOnce } from './repeats.ts';

/** The invariants that a mapping of messages can violate, by the names that adapters use. */
const messageInvariants: readonly string[] = [
  'election-safety',
  'promise-respected',
  'monotone-term',
  'log-matching',
  'state-machine-safety',
  'leader-completeness',
  'one-command-per-ballot',
  'slot-agreement',
];

/** The names that `events.confirmedRules` and `events.skipRules` accept. */
export const ruleNames: readonly string[] = [
  ...protocolRules.keys(),
  ...messageInvariants,
  appliedOnce,
];

interface Suspected {
  readonly name: string;
  readonly events: readonly LogEvent[];
  /** Describes a safe design that takes this step, if there is one. */
  readonly safeDesign?: string | undefined;
}

/** Whether a violation cites an event that an inferred mapping gave. */
const restsOnGuess = ({ events }: Suspected, policy: LeadPolicy | undefined): boolean =>
  policy?.isInferred === true &&
  events.some(({ message, isFromMessage }) => message ?? isFromMessage);

/** A trace without a policy has no leads. */
export function standingOf(
  violation: Suspected,
  policy: LeadPolicy | undefined,
): 'failure' | 'lead' | 'dismissed' {
  if (policy === undefined) return 'failure';
  if (violation.safeDesign === undefined && !restsOnGuess(violation, policy)) return 'failure';
  const name = withoutInvariantId(violation.name);
  if (policy.confirmed.includes(name)) return 'failure';
  return policy.skipped.includes(name) ? 'dismissed' : 'lead';
}
