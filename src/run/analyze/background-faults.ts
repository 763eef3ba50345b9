/** The faults of a simulation that no schedule lists. */

import { duration, listed, plural } from '#reports/kit/text';
import type { EvidenceStep } from '#reports/run/results';
import type { RunEvent, RunEvents } from '#reports/run/types';
import { fullBuffersPrefix } from '#reports/trace/event-log';
import { lostMessagesStep } from '../loop/lost-messages.ts';
import type { TestSpec } from '../spec/spec.ts';

type Events = Pick<RunEvents, 'list' | 'isPartial'>;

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
 * Names the last connection that filled its smaller buffers before the end of the evidence. A
 * complete list without one shows that they had no effect.
 */
function fullBuffersStep(
  steps: readonly EvidenceStep[],
  { sim }: TestSpec,
  { list, isPartial }: Events,
): EvidenceStep | undefined {
  const bytes = sim?.network.stalledBufferBytes;
  if (!bytes) return undefined;
  const endMs = steps.at(-1)?.timeMs ?? Infinity;
  const filled = list.findLast(
    ({ kind, text, timeMs }) =>
      kind === 'process' && timeMs <= endMs && text.startsWith(fullBuffersPrefix),
  );
  const rule = `In this test, a stalled connection takes only ${plural(bytes, 'more byte')}, as if its fault had lasted much longer.`;
  const step = { kind: 'network', isDecisive: true } as const;
  if (filled === undefined)
    return isPartial ? { ...step, timeMs: steps[0]?.timeMs ?? 0, text: rule } : undefined;
  const { timeMs, node, text } = filled;
  return { ...step, timeMs, node, text: `${node} ${text}. ${rule}` };
}

const startCrashText = ({ startCrash }: TestSpec): string | undefined =>
  startCrash === undefined
    ? undefined
    : `Each node is killed in its first start, and started again: the first before its disk call ${startCrash}, and each further one a call later.`;

/**
 * Adds the messages that an episode has lost and a test's full buffers, and prepends steps that
 * describe the kills in the first start and the network's background faults, if there were any.
 * Those take the time of the first step, so that the viewer still zooms in on the failure.
 */
export function withBackgroundFaults(
  steps: EvidenceStep[],
  spec: TestSpec,
  events: Events = { list: [], isPartial: true },
): EvidenceStep[] {
  const added = [lostMessagesStep(steps, spec, events.list), fullBuffersStep(steps, spec, events)];
  const all = [...steps, ...added.filter((step) => step !== undefined)].sort(
    (a, b) => a.timeMs - b.timeMs,
  );
  const timeMs = all[0]?.timeMs ?? 0;
  const [start, network] = [startCrashText(spec), backgroundText(spec, events.list)];
  const first: EvidenceStep[] = [];
  if (start) first.push({ kind: 'process', timeMs, text: start, isDecisive: true });
  if (network) first.push({ kind: 'network', timeMs, text: network });
  return [...first, ...all];
}
