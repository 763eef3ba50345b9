/** Summarizes the latest night's results. */

import { bugCounts, isFailing } from '../bugs/text.ts';
import { grouped, listed, plural } from '../kit/text.ts';
import type { RowVerdict, StorePageData } from './types.ts';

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
  const counts = bugCounts(data.bugs);
  if (counts.new > 0) return { tone: 'violation', word: `${plural(counts.new, 'new bug')}.` };
  if (data.bugs.some(isFailing))
    return { tone: 'violation', word: `${plural(counts.open, 'open bug')}.` };
  const { runs, undecided: open } = latestNight(data);
  if (runs === 0) return { tone: 'unknown', word: 'Nothing was tested.' };
  if (counts.known > 0) return { tone: 'unknown', word: 'No new failures.' };
  if (open === 0 && counts.fixed > 0)
    return { tone: 'valid', word: `${plural(counts.fixed, 'bug is', 'bugs are')} fixed.` };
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
  const ended = failed === 0 ? 'none failed' : `${grouped(failed)} failed`;
  const what =
    runs === 0 ? 'no test finished' : `${plural(runs, 'test')} of ${whom} ran, and ${ended}`;
  const rest = open === 0 ? '' : ` Without a verdict: ${plural(open, 'entry', 'entries')}.`;
  return `On the night ending ${dayInWords(night)} ${what}.${rest}`;
}
