/** The faults of a simulated network that no schedule lists. */

import { duration, listed } from '#reports/kit/text';
import type { EvidenceStep } from '#reports/run/results';
import type { RunEvent } from '#reports/run/types';
import type { TestSpec } from '../spec/spec.ts';

function backgroundText({ sim }: TestSpec, events: readonly RunEvent[]): string | undefined {
  if (sim === undefined) return undefined;
  const { transport, loss, duplicates, reordered, stragglers, stragglerMs } = sim.network;
  const late = `delayed by about ${duration(stragglerMs.mean)}`;
  const fractions: Record<string, number> =
    transport === 'stream'
      ? { 'lost and retransmitted': loss }
      : { lost: loss, duplicated: duplicates, reordered, [late]: stragglers };
  const parts = Object.entries(fractions).flatMap(([what, fraction]) =>
    fraction > 0 ? `${Number((100 * fraction).toPrecision(2))} % are ${what}` : [],
  );
  if (events.some(({ duplicateFrom }) => duplicateFrom)) parts.push('some arrive again much later');
  if (parts.length === 0) return undefined;
  return `Background faults: of all messages during the workload, ${listed(parts)}.`;
}

/**
 * Prepends a step that describes the network's background faults, if there were any. The step takes
 * the time of the first one, so that the viewer still zooms in on the failure.
 */
export function withBackgroundFaults(
  steps: EvidenceStep[],
  spec: TestSpec,
  events: readonly RunEvent[] = [],
): EvidenceStep[] {
  const text = backgroundText(spec, events);
  return text ? [{ kind: 'network', timeMs: steps[0]?.timeMs ?? 0, text }, ...steps] : steps;
}
