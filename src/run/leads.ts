/**
 * The leads of a run (checkers/invariants/leads.ts). Without harm they make it inconclusive. With
 * harm, the failure is that harm, which rests on no guess, and the first lead is shown as its
 * cause.
 */

import type { Anomaly } from '#checkers/checker';
import { causeText } from '#reports/run/lead-cause';
import { failedWith, symptomsOf } from './analyze/signature.ts';
import { type CheckResults, type Symptom, symptomsIn, type Verdict } from './analyze/verdict.ts';

const leadsOf = ({ invariants }: CheckResults): readonly Anomaly[] => invariants?.leads ?? [];

/** Returns the results of a failed run, in which a lead is no longer a reason for doubt. */
export function withoutLeadDoubt(checkers: CheckResults): CheckResults {
  const { invariants } = checkers;
  if (invariants?.valid !== 'unknown' || leadsOf(checkers).length === 0) return checkers;
  const { reason: _, ...explained } = invariants;
  return { ...checkers, invariants: { ...explained, valid: true } };
}

function causedBy(lead: Anomaly, symptom: Symptom): Symptom {
  const consequence = symptom.brief ?? symptom.explanation.split('\n');
  const brief = [`${causeText(lead, symptom.by)}. Then:`, ...consequence];
  return { ...symptom, brief };
}

/**
 * Adds the leads to a verdict that they leave open, or the first to the failures that follow it.
 */
export function withLeads(verdict: Verdict, checkers: CheckResults): Verdict {
  const anomalies = leadsOf(checkers);
  const [lead] = anomalies;
  if (lead === undefined) return verdict;
  const leads = symptomsOf('invariants', { valid: false, anomalies });
  if (verdict.kind === 'undecided') return { ...verdict, leads };
  if (verdict.kind !== 'failed') return verdict;
  return { ...verdict, symptoms: symptomsIn(verdict).map((one) => causedBy(lead, one)) };
}

/** Returns the leads that leave a verdict open. */
export const leadsIn = (verdict: Verdict): readonly Symptom[] =>
  (verdict.kind === 'undecided' && verdict.leads) || [];

/** Returns the verdict in which the leads that `isConfirmed` selects are failures. */
export function confirming(verdict: Verdict, isConfirmed: (lead: Symptom) => boolean): Verdict {
  const [first, ...others] = leadsIn(verdict).filter(isConfirmed);
  return first === undefined ? verdict : failedWith(first, others);
}
