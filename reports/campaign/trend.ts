/** What changed since earlier campaigns, in sentences. */

import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { largestPart } from '../compare/causes.ts';
import { plain, plural, shorten } from '../kit/text.ts';
import type { Change, Trend } from './types.ts';

export const isRegression = ({ now, before }: Change): boolean => now.mean > before.mean;

export function changeSentence(change: Change): string {
  const { system, metric, fault, now, before } = change;
  const [more, less] = isRegression(change) ? [now, before] : [before, now];
  const part = more.parts && less.parts && largestPart(metric, more.parts, less.parts);
  const figure = change.isFailover
    ? `failover time of ${system}`
    : `${metricWords[metric].name} of ${system} ${fault ? `under ${fault}` : 'without faults'}`;
  const values = `from ${inWords(metric, before.mean)} to ${inWords(metric, now.mean)}`;
  return `The ${figure} ${isRegression(change) ? 'rose' : 'fell'} ${values}${part ? `, ${part}` : ''}.`;
}

const shownMax = 5;

/** At least one sentence. */
export function trendSentences({ campaigns, tested, changes, newFailures }: Trend): string[] {
  if (campaigns === 0) return ['There is no earlier campaign to compare with.'];
  const since = campaigns === 1 ? 'the previous campaign' : `the ${campaigns} previous campaigns`;
  const all = [
    ...newFailures.map((one) => `Not seen in ${since}: ${shorten(plain(one), 200)}.`),
    ...changes.map(changeSentence),
  ];
  const count = `${changes.length || 'None'} of ${plural(tested, 'figure')} changed significantly since ${since}.`;
  return [
    ...all.slice(0, shownMax),
    ...(all.length > shownMax ? [`${all.length - shownMax} more changes are not listed.`] : []),
    tested === 0 ? `Too few real runs to compare their figures with ${since}.` : count,
  ];
}
