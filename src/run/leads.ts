/**
 * The leads of a run (checkers/invariants/leads.ts). Without harm they make it inconclusive. With
 * harm, the failure is that harm, which rests on no guess, and the first lead before it is
 * shown as its cause.
 */

import type { Anomaly } from '#checkers/checker';
import { causeText, leadBefore } from '#reports/run/lead-cause';
import { shownAtMs } from '#reports/verdict/harm';
import type { FinishedRun } from './analyze/check.ts';
import { crashesIn } from './analyze/crash.ts';
import type { Finding } from './analyze/findings.ts';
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

function causedBy(lead: Anomaly | undefined, symptom: Symptom): Symptom {
  if (lead === undefined) return symptom;
  const consequence = symptom.brief ?? symptom.explanation.split('\n');
  const brief = [`${causeText(lead, symptom.by)}. Then:`, ...consequence];
  return { ...symptom, brief };
}

/** When a failure showed. Undefined if only the end of the run shows it. */
async function harmMsOf(
  { by, name, signature }: Symptom,
  run: FinishedRun,
  checkers: CheckResults,
  found: readonly Finding[],
): Promise<number | undefined> {
  if (by === 'liveness') {
    const duringNs = found.find(({ rule }) => rule === name)?.duringNs;
    return duringNs && duringNs[1] / 1e6;
  }
  if (by === 'crash') {
    const logged = (await crashesIn(run, { checkers })).find((one) => one.signature === signature);
    const end = run.watched?.crash;
    return logged?.crash.timeMs ?? (end && end.timeNs / 1e6);
  }
  for (const [checker, result] of Object.entries(checkers)) {
    if (result.valid !== false) continue;
    // The symptoms of a result begin with those of its anomalies, in their order.
    const at = symptomsOf(checker, result).findIndex((one) => one.signature === signature);
    const anomaly = result.anomalies?.[at];
    if (anomaly) return shownAtMs(anomaly, run.history);
  }
  return undefined;
}

/** Adds the leads to a verdict that they leave open, or to each failure the first one before it. */
export async function withLeads(
  verdict: Verdict,
  run: FinishedRun,
  checkers: CheckResults,
  found: readonly Finding[],
): Promise<Verdict> {
  const anomalies = leadsOf(checkers);
  if (anomalies.length === 0) return verdict;
  if (verdict.kind === 'undecided')
    return { ...verdict, leads: symptomsOf('invariants', { valid: false, anomalies }) };
  if (verdict.kind !== 'failed') return verdict;
  const symptoms = symptomsIn(verdict).map(async (one) =>
    causedBy(leadBefore(anomalies, await harmMsOf(one, run, checkers, found)), one),
  );
  return { ...verdict, symptoms: await Promise.all(symptoms) };
}

/** Returns the leads that leave a verdict open. */
export const leadsIn = (verdict: Verdict): readonly Symptom[] =>
  (verdict.kind === 'undecided' && verdict.leads) || [];

/** Returns the verdict in which the leads that `isConfirmed` selects are failures. */
export function confirming(verdict: Verdict, isConfirmed: (lead: Symptom) => boolean): Verdict {
  const [first, ...others] = leadsIn(verdict).filter(isConfirmed);
  return first === undefined ? verdict : failedWith(first, others);
}
