/** The tolerated fault intensity in words: the same on the terminal and in the page. */

import { amountInWords } from '../kit/amount.ts';
import { setupInWords } from '../kit/setup-text.ts';
import { duration, percent, plain, plural } from '../kit/text.ts';
import type { SweepPoint, SweepResult } from './types.ts';

/**
 * `raft tolerates slow-link on all nodes up to 140 ms (118 ms to 160 ms)`; or that the threshold is
 * outside the searched range.
 */
export function thresholdInWords(
  result: Pick<
    SweepResult,
    'system' | 'fault' | 'target' | 'unit' | 'from' | 'to' | 'threshold' | 'amounts'
  >,
): string {
  const { system, fault, target, unit, from, to, threshold, amounts } = result;
  const words = (amount: number): string => amountInWords(amount, unit);
  const whom = target === 'all' ? 'all nodes' : target === 'leader' ? 'the leader' : target;
  const what = `${fault} on ${whom}`;
  if (threshold.value >= 1)
    return `${system} tolerates ${what}, even ${words(to)}, the end of the range.`;
  if (threshold.value <= 0) return `${system} does not tolerate ${what} of ${words(from)}.`;
  const range = `90 % credible interval: ${words(amounts.from)} to ${words(amounts.to)}`;
  return `${system} tolerates ${what} ${to < from ? 'down' : 'up'} to ${words(amounts.value)} (${range}).`;
}

export const pointsNote =
  'An intensity is not tolerated if throughput falls below 80 % of the offered load, or the leader changes.';

/** Returns a sentence such as `16 runs, simulated, 5 nodes, 200 requests per second, seed 7.` */
export const measuredInWords = (result: SweepResult): string => {
  const { nodes, rate, points } = result;
  if (nodes === undefined || rate === undefined) return '';
  const used = points.flatMap(({ outageThresholdMs }) => outageThresholdMs ?? []);
  const range = [...new Set([Math.min(...used), Math.max(...used)])];
  const note =
    used.length === 0 ? '' : ` Outage threshold: ${range.map((ms) => duration(ms)).join(' to ')}.`;
  return `${plural(points.length, 'run')}, ${setupInWords({ ...result, nodes, rate })}.${note}`;
};

export const leadersInWords = ({ newLeaders }: SweepPoint): string =>
  newLeaders === null ? '?' : String(newLeaders);

const barWidth = 25;

/**
 * One run: `  118 ms  █████████████████████████  99.20 % throughput  downtime 0 ms  leader changes: 1  not tolerated`.
 */
const pointInWords = (point: SweepPoint, { unit }: Pick<SweepResult, 'unit'>): string =>
  [
    amountInWords(point.amount, unit).padStart(10),
    '█'.repeat(Math.round(point.answered * barWidth)).padEnd(barWidth),
    `${percent(point.answered)} throughput`.padEnd(19),
    `downtime ${duration(point.lostMs ?? null)}`.padEnd(16),
    `leader changes: ${leadersInWords(point)}`,
    ...(point.isBeyond ? ['not tolerated'] : []),
  ].join('  ');

/** The curve and the threshold, for a terminal. No trailing line break. */
export const sweepSummary = (result: SweepResult): string =>
  [
    '',
    ...result.points.map((point) => pointInWords(point, result)),
    '',
    thresholdInWords(result),
    pointsNote,
    measuredInWords(result),
    ...result.warnings,
    ...(result.command === undefined ? [] : [`Run it again: ${result.command}`]),
    `Report: ${result.report}`,
  ]
    .map(plain)
    .join('\n');
