/** Shows a lead that preceded a failure as its cause. */

import type { Anomaly } from '#checkers/checker';
import type { LogEvent } from '#checkers/invariants/log-event';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { EvidenceStep, FoundBy, Results } from './results.ts';

/** `by`: the detector of the failure. A rule protects safety, so a stall may have another cause. */
export function causeText({ name, brief = [] }: Anomaly, by: FoundBy | undefined): string {
  const role = by === 'liveness' ? 'possible cause' : 'likely cause';
  const [step = ''] = brief;
  return `${role} (${withoutInvariantId(name)}): ${step.replace(/\.$/, '')}`;
}

const stepOf = ({ events }: Anomaly) => events?.at(-1) as LogEvent | undefined;

/**
 * Returns the first lead whose step is no later than a harm. `harmMs` is undefined for a harm that
 * only the end of the run shows.
 */
export const leadBefore = (leads: readonly Anomaly[], harmMs = Infinity): Anomaly | undefined =>
  leads.find((lead) => (stepOf(lead)?.timeNs ?? -Infinity) / 1e6 <= harmMs);

/** Returns the step that is shown as the cause of a harm, if any. */
export function causeSteps(
  { checkers, failure }: Pick<Results, 'checkers' | 'failure'>,
  harmMs: number | undefined,
): EvidenceStep[] {
  const lead = leadBefore(checkers['invariants']?.leads ?? [], harmMs);
  const event = lead && stepOf(lead);
  if (!lead || !event) return [];
  const { node, timeNs, message } = event;
  return [
    {
      kind: 'protocol',
      timeMs: timeNs / 1e6,
      node,
      ...(message && { to: message.to }),
      text: causeText(lead, failure?.by),
      isDecisive: true,
      lead: lead.name,
    },
  ];
}

/** Returns the step of a lead whose source lines say more than those of its harm. */
export const blamedLead = ({
  failure,
  evidence,
}: Pick<Results, 'failure' | 'evidence'>): EvidenceStep | undefined =>
  failure?.by === 'liveness' ? undefined : evidence?.steps.find(({ lead }) => lead !== undefined);
