/** The few lines of a failure's evidence that a hunt prints. */

import { assumptionHeading } from '#checkers/invariants/explain';
import type { LogEvent } from '#checkers/invariants/log-event';
import { shorten } from '../kit/text.ts';
import type { EvidenceStep, Harm } from '../run/results.ts';
import type { ReportData } from '../run/types.ts';
import { explanationSummary } from './evidence.ts';
import { stepText } from './steps.ts';

const stepsMax = 6;
/** With those of the source. */
const linesMax = 10;
const lineMax = 200;
/** The other steps beside those that follow a request. */
const followedWith = 3;

/** The steps that prove the failure come first, and then those that led to it. */
const ranks: Readonly<Record<EvidenceStep['kind'], number>> = {
  protocol: 0,
  operation: 0,
  request: 0,
  liveness: 0.2,
  network: 0,
  disk: 1,
  fault: 1,
  leader: 2,
  process: 2,
  log: 2,
  message: 3,
  // The headline says the same.
  'final-reads': 3,
};

/** In their order. One step of each kind says more than several of one kind. */
function keySteps(steps: readonly EvidenceStep[], count: number): EvidenceStep[] {
  // Between two steps that contradict each other, a fault or lost data is the likelier cause.
  const hasProof = steps.some(
    ({ kind, isLeadUp }) => !isLeadUp && ['protocol', 'operation'].includes(kind),
  );
  const leadUpRank = hasProof ? ranks.fault + 0.5 : ranks.liveness / 2;
  const rankOf = (step: EvidenceStep): number => {
    if (step.isDecisive) return -1;
    if (step.isLeadUp) return leadUpRank;
    const later = steps.slice(steps.indexOf(step) + 1).filter(({ kind }) => kind === step.kind);
    return step.kind === 'liveness' ? ranks.liveness : ranks[step.kind] * (1 + later.length);
  };
  const kept = steps.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, count);
  return steps.filter((step) => kept.includes(step));
}

/** What neither the headline nor the steps say. */
function explanationLines(explanation: string, harm: Harm, isCycle: boolean): string[] {
  const { kind, crash, before, observed } = harm;
  if (
    crash !== undefined ||
    (['stale-read', 'lost-write', 'divergent-replicas'].includes(kind) && before && observed)
  )
    return [];
  // No step shows the dependencies between transactions.
  const lines = explanation.split('\n').map((line) => shorten(line, lineMax));
  return isCycle && lines.length <= stepsMax + 1 ? lines : [explanationSummary(explanation)];
}

function sourceText(source: ReportData['source']): string[] {
  if (source?.kind === 'unavailable')
    return [shorten(`No source lines: ${source.reason}`, lineMax)];
  return source?.lines.map(stepText) ?? [];
}

export function briefEvidence({ results, anomalies, source }: ReportData): string[] | undefined {
  const { evidence, failure } = results;
  if (evidence === undefined || failure === undefined) return undefined;
  const { harm, steps } = evidence;
  const { explanation = failure.explanation, cycle } = anomalies[0] ?? {};
  const lines = explanationLines(explanation, harm, cycle !== undefined);
  // The headline of a crash quotes its cause.
  const others = steps.filter(
    ({ kind, node, isLeadUp }) =>
      isLeadUp ||
      !harm.crash ||
      (kind !== 'log' && (kind !== 'process' || node !== harm.crash.node)),
  );
  const inSource = sourceText(source);
  const room = Math.min(stepsMax + 1, linesMax - inSource.length) - lines.length;
  // A request's steps make sense only together.
  const followed = others.filter(({ kind }) => kind === 'request').length;
  const count = Math.max(lines.length > 1 ? 2 : room, followed && followed + followedWith);
  return [...lines, ...keySteps(others, count).map(stepText), ...inSource];
}

/** How a correct system could have failed in this way. */
export function otherCauses({ anomalies }: ReportData): string[] {
  const { cause, assumes, events = [] } = anomalies[0] ?? {};
  if (cause !== undefined) return [cause];
  if (assumes) return [assumptionHeading, ...assumes.map((one) => `  ${one}`)];
  return events.some((one: LogEvent) => one.message !== undefined)
    ? ['Also check `events.messages` in the adapter; the report lists what to rule out.']
    : [];
}
