/** Builds the data of a report from the contents of a run folder. */

import { assertionOutcomes } from '#checkers/assertions';
import type { CheckResult } from '#checkers/checker';
import { weightOf } from '#checkers/checker';
import type { History } from '#packages/core/history/operation';
import { type Attempts, attemptsOf } from '#packages/core/metrics/attempts';
import { niceBinMs, throughput } from '#packages/core/metrics/throughput';
import type { Leadership } from '#packages/core/metrics/types';
import { firingInWords } from '../kit/fault-sentence.ts';
import { plain, printableLines, shorten, show } from '../kit/text.ts';
import { causeOf } from '../verdict/cause.ts';
import { indexAttempts, reportAnomaly } from '../verdict/evidence.ts';
import { sceneOf } from '../verdict/scene.ts';
import { ineffectiveFaults, verdictOf } from '../verdict/verdict.ts';
import { assertionRows } from './assertion-text.ts';
import { columnsOf } from './columns.ts';
import type { Results } from './results.ts';
import type {
  CheckerSummary,
  CornerRow,
  FaultStyles,
  ReportAnomaly,
  ReportData,
  RunEvents,
  TestFacts,
} from './types.ts';
import { upgradesIn } from './upgrades.ts';

/** The most bars in the throughput chart. */
const binsMax = 240;

/** A broken system can have thousands of equivalent anomalies. */
const anomaliesMax = 20;

export interface ReportInputs {
  readonly results: Results;
  readonly test: TestFacts;
  readonly history: History;
  readonly leaderships: readonly Leadership[];
  /**
   * When the workload ended and the final operations began, ms. Default: the end of the history.
   */
  readonly workloadEndMs?: number;
  readonly controls?: Readonly<Record<string, string | number | boolean>>;
  /** If omitted, every kind of fault looks the same. */
  readonly faultLooks?: FaultStyles;
  /** The description of a coverage point. */
  readonly describeCorner?: (name: string) => string | undefined;
  /** What the system calls its terms. Default: `term`. */
  readonly era?: string;
  readonly events?: RunEvents;
}

/**
 * Formats a checker's statistic: `a 1, b 2` for an object, `a, b` for a list. Empty for nested
 * values.
 */
function detail(value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'string' ? shorten(plain(value), 200) : show(value, 200);
  }
  if (Object.values(value).some((one) => typeof one === 'object')) return '';
  const parts = Object.entries(value).map(([name, one]) =>
    Array.isArray(value) ? detail(one) : `${plain(name)} ${detail(one)}`,
  );
  return shorten(parts.join(', '), 200);
}

/** `checkedOperations` is `checked operations`. */
const spaced = (name: string): string =>
  name.replace(/(?<=[a-z])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`);

function summaryOf(name: string, result: CheckResult): CheckerSummary {
  const { valid, reason, anomalies, corners: _, observation: __, ...details } = result;
  return {
    name: plain(name),
    valid,
    ...(reason === undefined ? {} : { reason: shorten(plain(reason), 1000) }),
    details: [
      ...Object.entries(details)
        .map(([key, value]) => [spaced(plain(key)), detail(value)] as const)
        .filter(([, value]) => value !== ''),
      ...(anomalies === undefined ? [] : [['anomalies', String(anomalies.length)] as const]),
    ],
  };
}

/** The most frequent first. */
const cornerRows = (counts: unknown, { describeCorner }: ReportInputs): CornerRow[] =>
  Object.entries(typeof counts === 'object' && counts !== null ? counts : {})
    .map(([name, times]) => ({
      name: plain(name),
      times: Number(times),
      meaning: describeCorner?.(name) ?? '',
    }))
    .toSorted((a, b) => b.times - a.times);

function anomaliesOf(
  { results, leaderships, era }: ReportInputs,
  attempts: Attempts,
): ReportAnomaly[] {
  const all = Object.entries(results.checkers)
    // The checkers that found a violation first: theirs is what a reader looks for.
    .sort(([, a], [, b]) => weightOf(b) - weightOf(a))
    .flatMap(([checker, result]) =>
      (result.anomalies ?? []).map((anomaly) => ({ checker, anomaly })),
    )
    .slice(0, anomaliesMax);
  const byIndex = indexAttempts(
    attempts,
    all.map(({ anomaly }) => anomaly),
  );
  const { faults } = results;
  return all.map(({ checker, anomaly }) => {
    const shown = reportAnomaly(checker, anomaly, byIndex);
    const scene = sceneOf(
      shown.operations,
      anomaly,
      { faults, leaderships, era },
      results.evidence?.harm.betweenMs,
    );
    return { ...shown, ...(scene && { scene }) };
  });
}

/** The invocation times of the operations of anomalies, ns. */
const namedIn = (anomalies: readonly ReportAnomaly[], { evidence }: Results): ReadonlySet<number> =>
  new Set(
    [
      ...anomalies.flatMap(({ operations }) => operations),
      evidence?.harm.source,
      evidence?.harm.before,
      evidence?.harm.observed,
    ].flatMap((one) => (one === undefined ? [] : Math.round(one.startMs * 1e6))),
  );

/** The time of the last event, ms. */
function endMs(pieces: ReportInputs): number {
  const times = [
    (pieces.history.at(-1)?.time ?? 0) / 1e6,
    ...pieces.results.faults.map((fault) => fault.endMs),
    ...pieces.leaderships.map((one) => one.endMs),
    pieces.workloadEndMs ?? 0,
  ];
  return times.reduce((a, b) => Math.max(a, b), 1);
}

/** Of several crashes, the one in the headline comes first. */
function reasonsOf({ reasons, failure, evidence }: Results): readonly string[] {
  if (failure?.by !== 'crash' || evidence?.harm.crash === undefined) return reasons;
  const own = reasons.find((one) => one.includes(failure.explanation)) ?? failure.explanation;
  return [own, ...reasons.filter((one) => one !== own)];
}

/** Linear in the history. Everything that may come from a history is made printable on the way. */
export function reportData(pieces: ReportInputs): ReportData {
  const { results, test, history, leaderships } = pieces;
  const attempts = attemptsOf(history);
  const { checkers, ...rest } = results;
  const durationMs = endMs(pieces);
  // The final operations have no rate limit, so they are excluded from the throughput.
  const workloadEndNs = (pieces.workloadEndMs ?? Infinity) * 1e6;
  const verdict = verdictOf(results);
  const upgrades = upgradesIn(history, pieces.controls ?? {});
  const asserted = assertionOutcomes(checkers);
  const reached = cornerRows(checkers['invariants']?.['corners'], pieces);
  const anomalies = anomaliesOf(pieces, attempts);
  const cause = causeOf(
    verdict.kind,
    [
      ...[results.evidence?.advice ?? []].flat(),
      ...reasonsOf(results),
      ...ineffectiveFaults(results),
    ].map((reason) => printableLines(reason).join('\n')),
    anomalies,
  );
  return {
    version: 1,
    verdict,
    ...(cause === undefined ? {} : { cause }),
    results: rest,
    test,
    controls: Object.fromEntries(
      Object.entries(pieces.controls ?? {}).map(([name, value]) => [name, String(value)]),
    ),
    ...(upgrades.length === 0 ? {} : { upgrades }),
    checkers: Object.entries(checkers).map(([name, result]) => summaryOf(name, result)),
    ...(reached.length === 0 ? {} : { corners: reached }),
    ...(asserted.length === 0 ? {} : { assertions: assertionRows(asserted) }),
    anomalies,
    faultLooks: pieces.faultLooks ?? {},
    faultWords: results.faults.map((fault) => plain(firingInWords(fault))),
    leaderships,
    ...(pieces.era === undefined ? {} : { era: pieces.era }),
    throughput: throughput(attempts, niceBinMs(durationMs, binsMax), workloadEndNs),
    durationMs,
    workloadEndMs: pieces.workloadEndMs ?? durationMs,
    operations: columnsOf(attempts, { named: namedIn(anomalies, results) }),
    ...(pieces.events && { events: pieces.events }),
  };
}
