/** What changed since earlier campaigns, in sentences and as a table. */

import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { shortestOutageMs } from '#packages/core/metrics/waits';
import { largestPart } from '../compare/causes.ts';
import { type Section, tableSection } from '../curves/sheet.ts';
import { roleInWords } from '../kit/fault-sentence.ts';
import { plain, plural } from '../kit/text.ts';
import type { Change, TestedFigure, Trend, UnfinishedFailovers } from './types.ts';

export const isRegression = ({ now, before }: Change): boolean => now.mean > before.mean;

const figureName = ({ system, metric, fault, role = '', isFailover }: Change): string =>
  isFailover
    ? `failover time of ${system}`
    : `${metricWords[metric].name} of ${system} ${fault ? `when ${roleInWords({ fault, role })}` : 'without faults'}`;

export function changeSentence(change: Change): string {
  const { metric, now, before } = change;
  const [more, less] = isRegression(change) ? [now, before] : [before, now];
  const part = more.parts && less.parts && largestPart(metric, more.parts, less.parts);
  const values = `from ${inWords(metric, before.mean)} to ${inWords(metric, now.mean)}`;
  return `The ${figureName(change)} ${isRegression(change) ? 'rose' : 'fell'} ${values}${part ? `, ${part}` : ''}.`;
}

/** A downtime near zero is omitted from the range, because its rise in percent says nothing. */
function sensitivitySentence(figures: readonly TestedFigure[]): string[] {
  const rises = figures
    .filter(({ metric, before }) => before.mean > (metric === 'lostMs' ? shortestOutageMs : 0))
    .map(({ before, upperLimit }) => Math.round(100 * (upperLimit / before.mean - 1)));
  const [least, most] = [Math.min(...rises), Math.max(...rises)];
  const range = least === most ? `${least} %` : `${least} to ${most} %, depending on the figure`;
  const limits = [
    ...(rises.length > 0 ? [range] : []),
    ...(figures.some(({ metric }) => metric === 'lostMs')
      ? [`at least ${shortestOutageMs} ms of downtime`]
      : []),
  ];
  return limits.length === 0 ? [] : [`The smallest detectable rise was ${limits.join(', and ')}.`];
}

export const trendSections = ({ trend }: { readonly trend: Trend }): Section[] =>
  tableSection(
    { id: 'trend', title: 'Figures compared with earlier campaigns' },
    ['figure', 'before', 'now', 'a rise is reported above'],
    trend.figures.map((one) => [
      figureName(one),
      ...[one.before.mean, one.now.mean, one.upperLimit].map((value) => inWords(one.metric, value)),
    ]),
  );

function unfinishedSentence({ system, now, before }: UnfinishedFailovers): string {
  const earlier = before.of === 0 ? '' : `, against ${before.count} of ${before.of} before`;
  return plain(
    `No new leader was elected in ${now.count} of ${plural(now.of, 'failover')} of ${system}${earlier}.`,
  );
}

const shownMax = 5;

const unreadableSentences = ({ unreadable = [] }: Trend): string[] =>
  unreadable.map(
    (folder) =>
      `The campaign.json of ${plain(folder)} is missing or unreadable, so only its repro files are used.`,
  );

/** At least one sentence. */
export function trendSentences(trend: Trend, hasRealRuns = true): string[] {
  const { campaigns, tested, figures, changes } = trend;
  const notes = [
    ...unreadableSentences(trend),
    ...(trend.unfinishedFailovers ?? []).map(unfinishedSentence),
  ];
  if (campaigns === 0) return [...notes, 'There is no earlier campaign to compare with.'];
  const since = campaigns === 1 ? 'the previous campaign' : `the ${campaigns} previous campaigns`;
  const all = changes.map(changeSentence);
  const count = `${changes.length || 'None'} of ${plural(tested, 'figure')} changed significantly since ${since}.`;
  const untested = hasRealRuns
    ? `Too few real runs to compare their figures with ${since}.`
    : `Only failures are compared with ${since}: downtime and latency need real runs (--world real).`;
  return [
    ...all.slice(0, shownMax),
    ...(all.length > shownMax ? [`${all.length - shownMax} more changes are not listed.`] : []),
    ...notes,
    tested === 0 ? untested : count,
    ...sensitivitySentence(figures),
  ];
}
