/** Summarizes the latest night's results. */

import { listed, plural } from '../kit/text.ts';
import type { FindingState, RowVerdict, StorePageData } from './types.ts';

const months = [
  'January',
  'February',
  'March',
  'April',
  'May',
  'June',
  'July',
  'August',
  'September',
  'October',
  'November',
  'December',
] as const;

/** `24 December` for `2026-12-24`. */
export const dayInWords = (night: string): string => {
  const [, month, day] = night.split('-').map(Number);
  return `${day} ${months[(month ?? 1) - 1]}`;
};

export const countOf = ({ findings }: StorePageData, ...states: readonly FindingState[]): number =>
  findings.filter(({ state }) => states.includes(state)).length;

/** Tests of the latest night, by system. */
const latestOf = ({ nights, trends }: StorePageData) =>
  trends.flatMap(({ system, points }) => {
    const point = points.at(-1);
    return point === undefined || point.night !== nights.at(-1) ? [] : [{ system, ...point }];
  });

const undecided: readonly RowVerdict[] = ['unknown', 'unfinished', 'damaged'];

/** The latest night's counts of runs, failures and inconclusive entries. */
export function latestNight(data: StorePageData) {
  const night = data.nights.at(-1);
  const systems = latestOf(data);
  const sum = (of: 'runs' | 'failed'): number =>
    systems.reduce((total, system) => total + system[of], 0);
  const open = data.rows.filter((row) => row.night === night && undecided.includes(row.verdict));
  return { systems, runs: sum('runs'), failed: sum('failed'), undecided: open.length };
}

export type StoreTone = 'valid' | 'violation' | 'unknown';

/** The headline. Inconclusive results do not count as a pass. */
export function storeWord(data: StorePageData): {
  readonly tone: StoreTone;
  readonly word: string;
} {
  const fresh = countOf(data, 'new', 'back');
  if (fresh > 0) return { tone: 'violation', word: `${plural(fresh, 'new failure')}.` };
  const { runs, undecided: open } = latestNight(data);
  if (runs === 0) return { tone: 'unknown', word: 'Nothing was tested.' };
  if (countOf(data, 'known') > 0) return { tone: 'unknown', word: 'No new failures.' };
  return open > 0
    ? { tone: 'unknown', word: 'Some results are inconclusive.' }
    : { tone: 'valid', word: 'Nothing failed.' };
}

export function storeSentence(data: StorePageData): string {
  const night = data.nights.at(-1);
  if (night === undefined) return `No test in ${data.store} has finished.`;
  const { systems, runs, failed, undecided: open } = latestNight(data);
  // Strip the options from system names.
  const names = [...new Set(systems.map(({ system }) => system.replace(/[ :].*/, '')))];
  const whom = names.length > 3 ? plural(names.length, 'system') : listed(names);
  const ended = failed === 0 ? 'none failed' : `${failed} failed`;
  const what =
    runs === 0 ? 'no test finished' : `${plural(runs, 'test')} of ${whom} ran, and ${ended}`;
  const rest = open === 0 ? '' : ` Without a verdict: ${plural(open, 'entry', 'entries')}.`;
  return `On the night ending ${dayInWords(night)} ${what}.${rest}`;
}
