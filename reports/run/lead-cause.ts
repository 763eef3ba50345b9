/** Shows a lead that preceded a failure as its cause. */

import type { Anomaly } from '#checkers/checker';
import type { LogEvent } from '#checkers/invariants/log-event';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { EvidenceStep, FoundBy, Harm, Results } from './results.ts';

/** `by`: the detector of the failure. A rule protects safety, so a stall may have another cause. */
export function causeText({ name, brief = [] }: Anomaly, by: FoundBy | undefined): string {
  const role = by === 'liveness' ? 'possible cause' : 'likely cause';
  const [step = ''] = brief;
  return `${role} (${withoutInvariantId(name)}): ${step.replace(/\.$/, '')}`;
}

/** Returns the step of the first lead, unless the harm had shown before it. */
export function causeSteps(
  { checkers, failure }: Pick<Results, 'checkers' | 'failure'>,
  { betweenMs }: Harm,
): EvidenceStep[] {
  const [lead] = checkers['invariants']?.leads ?? [];
  const event = lead?.events?.at(-1) as LogEvent | undefined;
  if (!lead || !event || event.timeNs / 1e6 > (betweenMs?.[1] ?? Infinity)) return [];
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
