/** Formats failover distributions for the terminal, Markdown and HTML. */

import type { DistributionFigures, ShownQuantile } from '#packages/core/metrics/distribution';
import { setupInWords } from '../kit/setup-text.ts';
import { duration, listed, plural } from '../kit/text.ts';
import type { BudgetOutcome, FailoverResult, FailoverRow } from './types.ts';

/** `301–340 ms`, `980 ms–1.2 s`. */
function rangeInWords(fromMs: number | null, toMs: number | null): string {
  const [from, to] = [duration(fromMs), toMs === null ? '?' : duration(toMs)];
  const unit = / \w+$/.exec(to)?.[0] ?? ' ';
  return `${from.endsWith(unit) ? from.slice(0, -unit.length) : from}–${to}`;
}

/**
 * A quantile with its confidence interval, `318 ms (301–340 ms)`, or a dash for too few samples.
 */
export function quantileInWords(
  { quantiles }: DistributionFigures,
  name: ShownQuantile,
  isShort = false,
): string {
  const quantile = quantiles[name];
  if (quantile === null) return '–';
  const { value, from, to, isOpen } = quantile;
  if (isOpen) return `over ${duration(value)}`;
  if (isShort) return duration(value);
  return `${duration(value)} (${rangeInWords(from, to)})`;
}

/** The maximum. It is a lower bound if an outage lasted until the fault was healed. */
export const longestInWords = ({ values, open, openMs }: DistributionFigures): string =>
  open > 0 ? `over ${duration(openMs)} (${plural(open, 'time')})` : duration(values.at(-1) ?? null);

/** The mean per failover. */
export const perEvent = (count: number, { events }: FailoverRow): string =>
  events === 0 ? '–' : String(Number((count / events).toPrecision(2)));

type Column = readonly [head: string, cell: (row: FailoverRow) => string];

/** The columns of a table with a row for each failure mode and system. */
export const columnsOf = ({ systems }: FailoverResult): readonly Column[] =>
  columns.filter(([head]) => head !== 'system' || systems.length > 1);

const columns: readonly Column[] = [
  ['failure mode', ({ way }) => way],
  ['system', ({ system }) => system],
  ['events', ({ events }) => String(events)],
  ['p50', ({ outage }) => quantileInWords(outage, 'p50')],
  ['p90', ({ outage }) => quantileInWords(outage, 'p90')],
  ['p99', ({ outage }) => quantileInWords(outage, 'p99')],
  ['max', ({ outage }) => longestInWords(outage)],
  ['baseline p50', ({ oldRate }) => quantileInWords(oldRate, 'p50', true)],
  ['errors', (row) => perEvent(row.errors, row)],
  ['indeterminate', (row) => perEvent(row.unknown, row)],
  ['max latency', ({ longestWaitMs }) => duration(longestWaitMs)],
];

/** Larger groups of rows are counted instead of listed. */
const namedMost = 3;

/**
 * One line per distinct outcome, because an objective often has the same outcome in all failure
 * modes.
 */
export const budgetInWords = (budget: readonly BudgetOutcome[]): readonly string[] =>
  [...Map.groupBy(budget, outcomeKey).values()].map((group) => {
    const { text, isKept, sentence } = group[0] as BudgetOutcome;
    const word = isKept === null ? 'inconclusive' : isKept ? 'met' : 'missed';
    const rows = group.map(({ system, way }) => `${system} ${way}`);
    const who = rows.length > namedMost ? `${rows.length} distributions` : listed(rows);
    const showsDetail = isKept !== true || group.length === 1;
    return `${word}: ${text} · ${who}${showsDetail ? `: ${sentence}` : ''}`;
  });

/** Met objectives are grouped regardless of their margins, which the table shows. */
const outcomeKey = ({ text, isKept, sentence }: BudgetOutcome): string =>
  JSON.stringify([text, isKept, isKept === true ? '' : sentence]);

/** What was measured, in one sentence. */
export const measuredInWords = (result: FailoverResult): string => {
  const { systems, times } = result;
  return `Downtime after a leader failure in ${listed(systems)}: ${plural(times, 'failover')} per failure mode, ${setupInWords(result)}.`;
};

export const impossibleInWords = ({ impossible }: FailoverResult): readonly string[] =>
  impossible.map(({ system, way, why }) => `${system}, ${way}: not supported: ${why}`);

export const boundsNote =
  'Brackets are 90 % confidence intervals; a p90 needs 29 events and a p99 needs 299. Baseline is the time until throughput has recovered. Errors and indeterminate requests are per event.';
