/**
 * What accounts for a difference: a phase of the downtime, a message type, or the cause of fsyncs.
 */

import {
  alignedPhases,
  attribute,
  commitAndReturn,
  ranked,
  sharesNames,
} from '#packages/core/metrics/attribution';
import type { EpisodeMetric } from '#packages/core/metrics/episodes';
import { inWords } from '#packages/core/metrics/metric-words';
import { type Parts, type Phase, phases } from '#packages/core/metrics/phases';
import { untyped } from '#packages/core/metrics/traffic';
import { listed } from '../kit/text.ts';

export const phaseNames: Readonly<Record<Phase, string>> = {
  detection: 'detection',
  election: 'election',
  commit: 'first commit',
  return: "clients' return",
  other: 'no new leader',
  quorum: 'no quorum',
  healed: 'after the heal',
};

export const phaseDefinitions: Readonly<Record<Phase, string>> = {
  detection: 'From the start of an outage until a node begins an election or a pre-vote.',
  election: 'From then until the last leader of the outage is elected.',
  commit: 'From then until a new index is committed or applied.',
  return:
    'From then until a client gets a response. It includes the first commit if a system reports no commits.',
  other: 'Outages in which no leader was elected.',
  quorum:
    'The downtime in which the faults left no node connected to a quorum. No other phase includes it.',
  healed:
    'Outages that began after a fault was healed, as when a restarted node takes the leadership back.',
};

const phaseSubjects: Readonly<Record<string, string>> = {
  detection: 'detection',
  election: 'the election',
  commit: 'the first commit',
  return: "the clients' return",
  other: 'outages without a new leader',
  quorum: 'the time without a quorum',
  healed: 'outages after the heal',
  [commitAndReturn]: "the first commit and the clients' return together",
};

/** Phases have whole milliseconds, and costs two decimals. */
export const partInWords = (metric: EpisodeMetric, value: number): string =>
  inWords(metric, Number(value.toFixed(metric.endsWith('PerOp') ? 2 : 0)));

/** `detection 310 ms, election 12 ms`, without the phases that took no time. */
export const phasesInWords = (parts: Parts): string =>
  phases
    .filter((phase) => (parts[phase] ?? 0) >= 0.5)
    .map((phase) => `${phaseNames[phase]} ${partInWords('lostMs', parts[phase] ?? 0)}`)
    .join(', ');

/** The name of a part of a cost, as a row of a table. */
export const causeName = (metric: EpisodeMetric, part: string): string =>
  metric === 'fsyncsPerOp' && part !== untyped.unexplained ? `after ${part}` : part;

function subjectOf(metric: EpisodeMetric, part: string): string {
  if (part === untyped.unexplained) return 'an unexplained remainder';
  if (metric === 'fsyncsPerOp') return `fsyncs ${causeName(metric, part)}`;
  if (metric.endsWith('PerOp')) return part === untyped.framing ? part : `${part} messages`;
  return phaseSubjects[part] ?? part;
}

/** `mostly in detection (1.9 s against 1.1 s)`. Undefined unless `more` has the larger total. */
export function largestPart(metric: EpisodeMetric, more: Parts, less: Parts): string | undefined {
  const found = attribute(
    ...(metric.endsWith('PerOp') ? ([more, less] as const) : alignedPhases(more, less)),
  );
  if (found === undefined) return undefined;
  const values = `${partInWords(metric, found.more)} against ${partInWords(metric, found.less)}`;
  const lead = found.share > 0.5 ? 'mostly in' : 'with the largest part in';
  return `${lead} ${subjectOf(metric, found.part)} (${values})`;
}

/** The largest parts of a cost, until they make up most of it. */
function composition(metric: EpisodeMetric, parts: Parts): string {
  const all = ranked(parts);
  let left = all.reduce((sum, [, value]) => sum + value, 0) / 2;
  const most = all.filter(([, value]) => {
    left -= value;
    return left + value >= 0;
  });
  return listed(
    most.map(([part, value]) => `${causeName(metric, part)} (${partInWords(metric, value)})`),
  );
}

/** For a cost. Types that the systems do not share are listed instead of subtracted. */
export function costCause(
  metric: EpisodeMetric,
  system: string,
  more: Parts,
  less: Parts,
): string | undefined {
  if (sharesNames(more, less)) {
    const part = largestPart(metric, more, less);
    return part && `, ${part}`;
  }
  return `; in ${system}, most are ${composition(metric, more)}`;
}
