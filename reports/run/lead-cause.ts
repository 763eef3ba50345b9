/** Shows the lead that preceded a failure as its cause. */

import type { Anomaly } from '#checkers/checker';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { EvidenceStep, FoundBy, Results } from './results.ts';

/** `by`: the detector of the failure. A rule protects safety, so a stall may have another cause. */
export function causeText({ name, brief = [] }: Anomaly, by: FoundBy | undefined): string {
  const role = by === 'liveness' ? 'possible cause' : 'likely cause';
  const [step = ''] = brief;
  return `${role} (${withoutInvariantId(name)}): ${step.replace(/\.$/, '')}`;
}

/** Returns the step of the first lead, unless the harm had shown by `harmMs`, before it. */
export function causeSteps(
  { checkers, failure }: Pick<Results, 'checkers' | 'failure'>,
  harmMs = Infinity,
): EvidenceStep[] {
  const [lead] = checkers['invariants']?.leads ?? [];
  const event = lead?.events?.at(-1);
  if (lead === undefined || event === undefined || event.timeNs / 1e6 > harmMs) return [];
  const timeMs = event.timeNs / 1e6;
  return [
    {
      kind: 'protocol',
      timeMs,
      node: event.node,
      text: causeText(lead, failure?.by),
      isDecisive: true,
    },
  ];
}
