/** Puts labels in place of the systems' names for display. Stored results keep the full names. */

import { systemLabels } from './labels.ts';
import type { CompareReportData, Overview, TitledMetric } from './types.ts';

type Relabel = (text: string) => string;

/** Returns a function that replaces each name in a text by its label. */
export function relabeller(
  names: readonly string[],
  labels: readonly string[] = systemLabels(names),
): Relabel {
  // The longest name comes first, because `raft` is a prefix of `raft:preVote=false`.
  const escaped = names
    .toSorted((a, b) => b.length - a.length)
    .map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  const pattern = new RegExp(`(?<!\\w)(?:${escaped.join('|')})(?!\\w)`, 'g');
  return (text) => text.replace(pattern, (name) => labels[names.indexOf(name)] ?? name);
}

/** One sentence for each label that is not the full name. */
export const legendOf = (names: readonly string[]): string[] =>
  systemLabels(names).flatMap((label, at) =>
    label === names[at] ? [] : `${label} is ${names[at]}.`,
  );

const rekeyed = <Value>(
  record: Readonly<Record<string, Value>>,
  relabel: Relabel,
): Record<string, Value> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [relabel(name), value]));

function labelledRow(row: TitledMetric, relabel: Relabel): TitledMetric {
  const verdict = { ...row.verdict, sentence: relabel(row.verdict.sentence) };
  return {
    ...row,
    values: rekeyed(row.values, relabel),
    missing: rekeyed(row.missing, relabel),
    verdict:
      verdict.kind === 'larger-than-noise'
        ? { ...verdict, better: relabel(verdict.better), worse: relabel(verdict.worse) }
        : verdict,
  };
}

export function labelled<Data extends Overview>(data: Data): Data {
  const relabel = relabeller(data.systems);
  const { invalid, unknownLeader, harnessLimited, unequalMix, unequalWork, unequalDurability } =
    data;
  const { differences, timeouts, timeline, latencyByRegion, dependsOn } = data;
  return {
    ...data,
    systems: data.systems.map(relabel),
    table: data.table.map((row) => labelledRow(row, relabel)),
    verdicts: rekeyed(data.verdicts, relabel),
    timeline: { ...timeline, systems: rekeyed(timeline.systems, relabel) },
    ...(invalid && { invalid: invalid.map(relabel) }),
    ...(unknownLeader && { unknownLeader: unknownLeader.map(relabel) }),
    ...(harnessLimited && { harnessLimited: harnessLimited.map(relabel) }),
    ...(dependsOn && {
      dependsOn: dependsOn.map((one) => ({ ...one, system: relabel(one.system) })),
    }),
    ...(unequalWork && { unequalWork: relabel(unequalWork) }),
    ...(unequalMix && { unequalMix: relabel(unequalMix) }),
    ...(unequalDurability && { unequalDurability: relabel(unequalDurability) }),
    ...(differences && { differences: rekeyed(differences, relabel) }),
    ...(timeouts && { timeouts: rekeyed(timeouts, relabel) }),
    ...(latencyByRegion && {
      latencyByRegion: latencyByRegion.map((row) => ({
        ...row,
        p50Ms: rekeyed(row.p50Ms, relabel),
      })),
    }),
  };
}

export function labelledReport(data: CompareReportData): CompareReportData {
  const relabel = relabeller(data.systems);
  return {
    ...labelled(data),
    legend: legendOf(data.systems),
    headlines: data.headlines.map(relabel),
    warnings: data.warnings.map(relabel),
    rounds: data.rounds.map((round) => ({
      ...round,
      runs: round.runs.map((run) => ({ ...run, system: relabel(run.system) })),
    })),
  };
}
