/** The faults of a simulation that no schedule lists. */

import { duration, listed, plural } from '#reports/kit/text';
import type { EvidenceStep } from '#reports/run/results';
import type { RunEvent } from '#reports/run/types';
import { lostMessagesStep } from '../loop/lost-messages.ts';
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

function fullBuffersText({ sim }: TestSpec): string | undefined {
  const bytes = sim?.network.stalledBufferBytes;
  if (!bytes) return undefined;
  return `A connection that a fault stalls takes only ${plural(bytes, 'more byte')} before its writes block, as if the fault had lasted long enough to fill its buffers.`;
}

const startCrashText = ({ startCrash }: TestSpec): string | undefined =>
  startCrash === undefined
    ? undefined
    : `Each node is killed in its first start, and started again: the first before its disk call ${startCrash}, and each further one a call later.`;

/**
 * Adds the messages that an episode has lost, and prepends steps that describe the kills in the
 * first start and the network's background faults, if there were any. Those take the time of the
 * first step, so that the viewer still zooms in on the failure.
 */
export function withBackgroundFaults(
  steps: EvidenceStep[],
  spec: TestSpec,
  events: readonly RunEvent[] = [],
): EvidenceStep[] {
  const lost = lostMessagesStep(steps, spec, events);
  const all = lost ? [...steps, lost].sort((a, b) => a.timeMs - b.timeMs) : steps;
  const timeMs = all[0]?.timeMs ?? 0;
  const [start, network] = [startCrashText(spec), backgroundText(spec, events)];
  const first: EvidenceStep[] = [];
  if (start) first.push({ kind: 'process', timeMs, text: start, isDecisive: true });
  if (network) first.push({ kind: 'network', timeMs, text: network });
  const buffers = fullBuffersText(spec);
  if (buffers) first.push({ kind: 'network', timeMs, text: buffers, isDecisive: true });
  return [...first, ...all];
}
