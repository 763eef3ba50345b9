/** The HTML report of a standalone history: its anomalies, and its operations over time. */

import type { CheckResult } from '#checkers/checker';
import type { History } from '#packages/core/history/operation';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { measure } from '#packages/core/metrics/measure';
import { renderPage } from '../kit/html.ts';
import { pack } from '../kit/pack.ts';
import { grouped, plain, plural } from '../kit/text.ts';
import { causeOf } from '../verdict/cause.ts';
import { propertyHeld, violationHeadline } from '../verdict/headline.ts';
import { columnsOf } from './columns.ts';
import { reportData } from './data.ts';
import type { Results } from './results.ts';
import type { ReportAnomaly, ReportData, Verdict } from './types.ts';

export interface CheckedHistory {
  /** The history's file name. */
  readonly title: string;
  /** What it was checked against. */
  readonly model: string;
  readonly history: History;
  readonly result: CheckResult;
}

/** Further anomaly names are only counted. */
const namesMax = 12;

function verdictOf({ result, history, model }: CheckedHistory): Verdict {
  const invoked = history.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis');
  const operations = plural(invoked.length, 'operation');
  const { reason, anomalies = [] } = result;
  const names = [...new Set(anomalies.map(({ name }) => name))];
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
  const found =
    anomalies.length === 0
      ? []
      : [
          `${plural(anomalies.length, 'anomaly', 'anomalies')} found: ${names.slice(0, namesMax).join(', ')}${more}`,
        ];
  const why = [...(reason === undefined ? [] : [reason]), ...found];
  if (result.valid === 'unknown') {
    return {
      kind: 'unknown',
      word: 'Inconclusive',
      sentence: `no anomaly was found in ${operations}, but the history could not be fully checked`,
      why,
    };
  }
  // Linearizability results are named after their model, such as register or queue, so detect them
  // by shape.
  const checkers = { ['keysDecided' in result ? 'linearizable' : model]: result };
  const violation = violationHeadline(checkers);
  if (violation !== undefined) return { kind: 'violation', ...violation, why };
  const sentence = `no anomalies in ${operations}`;
  return { kind: 'valid', word: propertyHeld(checkers), sentence, why };
}

/** The report data of a run, as far as it can be derived from a history alone. */
function dataOf(checked: CheckedHistory): ReportData {
  const { title, model, history, result } = checked;
  const endNs = history.at(-1)?.time ?? 0;
  const measured = measure({ history, faults: faultWindowsOf(history), workloadEndNs: endNs });
  const results: Results = {
    ...measured,
    valid: result.valid,
    exitCode: result.valid === true ? 0 : result.valid ? 2 : 1,
    reasons: [],
    system: '',
    workload: model,
    world: 'real',
    seed: 0,
    checkers: { [model]: result },
  };
  const processes = new Set(
    history.flatMap(({ process }) => (process === 'nemesis' ? [] : [process])),
  );
  const nodes = new Set(history.flatMap(({ node }) => (node === undefined ? [] : [node])));
  const data = reportData({
    results,
    history,
    leaderships: [],
    test: {
      name: title,
      nodes: [...nodes].toSorted(),
      clients: processes.size,
      more: { 'checked as': model, processes: grouped(processes.size) },
    },
  });
  const verdict = verdictOf(checked);
  const isTimed = hasTimes(history);
  const anomalies = data.anomalies.map((one) => asFarAsKnown(one, isTimed, results));
  const cause = causeOf(verdict.kind, verdict.why.map(plain), anomalies);
  return {
    ...data,
    verdict,
    anomalies,
    ...(cause === undefined ? {} : { cause }),
    ...(isTimed ? {} : untimed),
  };
}

/** Formats without timestamps use the index as the time, and get no time charts. */
const hasTimes = (history: History): boolean => history.some(({ time, index }) => time !== index);

const untimed = { operations: columnsOf(attemptsOf([])) };

/**
 * Drops context that the history cannot support. One without fault entries may still have had
 * faults.
 */
function asFarAsKnown(
  { scene, ...anomaly }: ReportAnomaly,
  isTimed: boolean,
  { faults }: Results,
): ReportAnomaly {
  if (scene === undefined || !isTimed) return anomaly;
  return { ...anomaly, scene: faults.length === 0 ? { ...scene, circumstances: [] } : scene };
}

/** One self-contained page. Everything from the history reaches it as text only. */
export function renderHistoryHtml(checked: CheckedHistory): string {
  const data = dataOf(checked);
  return renderPage({
    viewer: 'history',
    title: `${data.verdict.word}: ${checked.title}`,
    heading: data.verdict.word,
    sentence: data.verdict.sentence,
    elsewhere: 'what `dissent check` prints',
    data: pack(data),
  });
}
