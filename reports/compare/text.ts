/** The text of a comparison, shared by the terminal, Markdown and HTML. */

import { pushTo } from '#packages/core/maps';
import { keyOf } from '#packages/core/metrics/alike';
import {
  type ComparedMetric,
  differenceInWords,
  headlineMetrics,
  type Spread,
} from '#packages/core/metrics/compare';
import {
  type EpisodeMetric,
  faultFree,
  resourceMetrics,
  wholeRun,
} from '#packages/core/metrics/episodes';
import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { accessMetrics } from '#packages/core/metrics/ranking';
import { fewestRounds } from '#packages/core/metrics/significance';
import { downtimesDiffer } from '#packages/core/metrics/waits';
import { listed, plural, significant } from '../kit/text.ts';
import type { Results } from '../run/results.ts';
import { largestPart } from './causes.ts';
import { harnessSentences } from './harness-effects.ts';
import type { Overview, SaturatedRounds, TitledMetric } from './types.ts';

/** With a capital at the start, for headings; `n1` stays as it is. */
export const capital = (text: string): string =>
  text.replace(/^\p{Ll}(?=\p{L}*(?![\p{L}\p{N}]))/u, (letter) => letter.toUpperCase());

/** Rows of one fault, with the same parameters and role. */
export interface Group {
  readonly title: string;
  readonly fault: string;
  readonly role: string;
  /** Whether the fault hit the same role in all systems. */
  readonly isAlike: boolean;
  readonly rows: readonly TitledMetric[];
}

/** In the order of the table; the whole run is the first. */
export function groupsOf(table: readonly TitledMetric[]): Group[] {
  const groups = new Map<string, TitledMetric[]>();
  for (const row of table) {
    pushTo(groups, `${keyOf(row)} ${isAlike(row)}`, row);
  }
  return [...groups.values()].flatMap((rows) => {
    const [first] = rows;
    if (first === undefined) return [];
    const title = `${first.title}${isAlike(first) ? '' : ', where it hit different roles'}`;
    return [{ title, fault: first.fault, role: first.role, isAlike: isAlike(first), rows }];
  });
}

const isAlike = ({ verdict }: ComparedMetric): boolean => verdict.kind !== 'unlike-hits';

/**
 * The main rows: one for the whole run, and one for each fault that hit the same role in all
 * systems.
 */
export function mainRows(table: readonly TitledMetric[]): TitledMetric[] {
  const main = table.filter(({ isMain }) => isMain === true);
  const whole = main.filter(({ fault }) => fault === wholeRun);
  return [
    ...(whole.some(isAlike) ? whole.filter(isAlike) : whole),
    ...main.filter((row) => row.fault !== wholeRun && isAlike(row)),
  ];
}

/**
 * The main rows, with the time without faults after the whole run. That has no downtime, so its
 * p50 latency stands for it.
 */
export function episodeRows(table: readonly TitledMetric[]): TitledMetric[] {
  const [whole, ...faults] = mainRows(table);
  const quiet = table.find(({ fault, metric }) => fault === faultFree && metric === 'latencyP50Ms');
  return [whole, quiet, ...faults].filter((row) => row !== undefined);
}

/** The row if it is one of downtime. */
export const ifDowntime = (row: TitledMetric): TitledMetric | undefined =>
  row.isMain ? row : undefined;

/** A sentence that names the faults excluded from the main rows, if any. */
export function notCompared(table: readonly TitledMetric[]): string[] {
  const titles = table
    .filter((row) => row.isMain === true && row.fault !== wholeRun && !isAlike(row))
    .map(({ title }) => title);
  return titles.length === 0
    ? []
    : [`Not compared in the rounds in which the fault hit different roles: ${titles.join('; ')}.`];
}

/** What the systems got under one schedule, for a header. */
export function faultsInWords({ table }: Pick<Overview, 'table'>): string {
  if (table.every(({ fault }) => fault === wholeRun)) return 'no faults';
  return table.every(isAlike)
    ? 'same faults for every system'
    : 'one schedule, but some faults hit different roles or missed';
}

/** Says why the time without faults has costs but no latency. */
export function missingBaselineNote(table: readonly TitledMetric[]): string[] {
  const rows = table.filter(({ fault }) => fault === faultFree);
  return rows.length === 0 || rows.some(({ metric }) => metric === 'latencyP50Ms')
    ? []
    : [
        'No time without faults was left after the warm-up. To measure its latency, use --nemesis none.',
      ];
}

export const errorNote =
  'Equal systems show a significant difference in at most 5 % of comparisons.';

export const intervalNote = 'Values are means of the rounds with their 95 % confidence interval.';

/** The row of another metric of the same fault and role. */
export const siblingRow = (
  table: readonly TitledMetric[],
  row: ComparedMetric,
  metric: EpisodeMetric,
): TitledMetric | undefined =>
  table.find(
    (one) => one.metric === metric && keyOf(one) === keyOf(row) && isAlike(one) === isAlike(row),
  );

/** p50 and p99 over the same span as the downtime in `row`. */
export const latencyRows = (
  table: readonly TitledMetric[],
  row: ComparedMetric,
): (TitledMetric | undefined)[] =>
  (row.fault === wholeRun
    ? (['latencyDuringP50Ms', 'latencyDuringP99Ms'] as const)
    : (['latencyP50Ms', 'latencyP99Ms'] as const)
  ).map((metric) => siblingRow(table, row, metric));

/** Throughput, and the cost per operation as far as it was measured. */
export function costRows(table: readonly TitledMetric[]): TitledMetric[] {
  const whole = mainRows(table).find(({ fault }) => fault === wholeRun);
  return [...new Set([...headlineMetrics, ...resourceMetrics])]
    .filter((metric) => !metric.startsWith('latency'))
    .flatMap((metric) => (whole && siblingRow(table, whole, metric)) ?? []);
}

/** The costs in the time without faults. */
export const faultFreeCostRows = (table: readonly TitledMetric[]): TitledMetric[] =>
  table.filter(({ fault, metric }) => fault === faultFree && metric.endsWith('PerOp'));

/** A sentence that names the resources that were measured for no system, if any. */
export function unmeasuredNote(table: readonly TitledMetric[]): string[] {
  const missing = (['cpuMsPerOp', 'peakMemoryBytes', 'diskBytesPerOp', 'bytesPerOp'] as const)
    .filter((metric) => !table.some((row) => row.metric === metric))
    .map((metric) => metricWords[metric].name);
  return missing.length === 0 ? [] : [`Not measured: ${listed(missing)}.`];
}

/**
 * The heading of a row of `costRows`. Throughput at a fixed rate is no measure of capacity, so that
 * rate is shown with it.
 */
export function costName(row: ComparedMetric, { offered }: Pick<Overview, 'offered'>): string {
  const name = metricName(row).replace(' per operation', '/op');
  if (row.fault === faultFree) return `${name} without faults`;
  return row.metric === 'throughput' && offered !== undefined
    ? `${name} (${significant(offered)}/s offered)`
    : name;
}

/** A whole run has no "during". */
export const metricName = ({ fault, metric }: ComparedMetric): string =>
  fault === wholeRun ? metricWords[metric].name.replace(' during', '') : metricWords[metric].name;

/** `reads 0 ms, writes 478 ms`; empty unless they differ. */
function accessInWords(
  table: readonly TitledMetric[],
  row: ComparedMetric,
  system: string,
): string {
  const [reads, writes] = (['readDowntimeMs', 'writeDowntimeMs'] as const).map(
    (metric) => siblingRow(table, row, metric)?.values[system]?.mean,
  );
  if (reads === undefined || writes === undefined || !downtimesDiffer(reads, writes)) return '';
  return `reads ${inWords('lostMs', reads)}, writes ${inWords('lostMs', writes)}`;
}

/**
 * What the mean downtime of a system hides: that reads and writes differ, or that it is only the
 * length of the fault. Empty if it hides neither.
 */
export function downtimeNote(
  table: readonly TitledMetric[],
  row: ComparedMetric,
  system: string,
): string {
  const { downUntilHealed, n } = row.values[system] ?? {};
  const down = downUntilHealed && `down until healed in ${downUntilHealed} of ${n}`;
  return [accessInWords(table, row, system), down].filter(Boolean).join(', ');
}

/** The `downtimeNote` of each system that has one. */
export const downtimeNotes = (
  table: readonly TitledMetric[],
  row: ComparedMetric,
  systems: readonly string[],
): string[] =>
  systems.flatMap((system) => {
    const note = downtimeNote(table, row, system);
    return note === '' ? [] : `${system}: ${note}`;
  });

/**
 * Availability over the same span as the downtime in `row`, which has the interval and the test.
 */
export function availabilityInWords(overview: Ranked, row: ComparedMetric, system: string): string {
  const own = siblingRow(overview.table, row, 'availability');
  return meanInWords(own, system) + unrankedMark(overview, own, system);
}

const isUnranked = (row: ComparedMetric | undefined): boolean =>
  row?.verdict.kind === 'not-ranked' || row?.verdict.kind === 'unlike-hits';

type Ranked = Pick<Overview, 'table' | 'invalid'>;

/** Follows a figure in a table, so that no reader ranks it by eye. Empty if it is ranked. */
export function unrankedMark(
  { table, invalid = [] }: Ranked,
  row: TitledMetric | undefined,
  system: string,
): string {
  if (!row?.values[system]) return '';
  // Availability is the downtime in another unit, which may be ranked by writes and reads.
  const main = row.metric === 'availability' ? siblingRow(table, row, 'lostMs') : ifDowntime(row);
  const rows = [row, ...(main === undefined ? [] : [main, ...downtimeRows(table, main)])];
  return invalid.includes(system) || rows.some(isUnranked) ? ' †' : '';
}

/** Explains `unrankedMark`, if a figure in the main tables has it. */
export function unrankedNote(overview: Ranked): string[] {
  const { table } = overview;
  const rows = episodeRows(table).flatMap((row) => [
    row,
    siblingRow(table, row, 'availability'),
    ...latencyRows(table, row),
  ]);
  const isMarked = [...rows, ...costRows(table), ...faultFreeCostRows(table)].some((row) =>
    Object.keys(row?.values ?? {}).some((system) => unrankedMark(overview, row, system) !== ''),
  );
  return isMarked ? ['† marks a figure that is not ranked.'] : [];
}

/** `estimateInWords` for a table. */
export const markedEstimate = (
  overview: Ranked,
  row: TitledMetric | undefined,
  system: string,
): string => estimateInWords(row, system) + unrankedMark(overview, row, system);

export const isBetter = (row: ComparedMetric | undefined, system: string): boolean =>
  row?.verdict.kind === 'larger-than-noise' && row.verdict.better === system;

/** `310 ms (280 ms to 1.2 s)`; without the range when there is none. */
export function spreadInWords({ metric }: ComparedMetric, spread: Spread | null | undefined) {
  if (spread === null || spread === undefined) return 'not seen';
  const [middle, low, high] = [spread.median, spread.min, spread.max].map((v) =>
    inWords(metric, v),
  );
  return low === high ? `${middle}` : `${middle} (${low} to ${high})`;
}

/** The mean alone; a dash where nothing was measured. */
function bareMean({ metric, values }: ComparedMetric, system: string): string {
  const spread = values[system];
  return spread ? inWords(metric, spread.mean ?? spread.median) : '–';
}

/** The mean without its interval, marked if it is a lower bound or only the timeout. */
export function meanInWords(row: ComparedMetric | undefined, system: string): string {
  if (row === undefined) return '–';
  const { isTimeout, isLowerBound } = row.values[system] ?? {};
  if (isTimeout) return 'timeout';
  return `${isLowerBound ? 'at least ' : ''}${bareMean(row, system)}`;
}

/** Two digits: a few rounds support no more. */
export const roughly = ({ metric }: ComparedMetric, value: number): string =>
  differenceInWords(metric, Number(value.toPrecision(2)));

/** The size of each display unit in the metric's base unit. */
const unitSizes: Readonly<Record<string, number>> = {
  ' s': 1000,
  ' µs': 0.001,
  ' kB': 1000,
  ' MB': 1e6,
};

/**
 * `412 ± 38 ms`, `1.20 ± 0.09 s`: both to the third digit of the larger. The mean alone where there
 * is no interval, and `411 ms (0 to 5.57 s)` where it would reach below zero.
 */
export function estimateInWords(row: ComparedMetric | undefined, system: string): string {
  if (row === undefined) return '–';
  const written = bareMean(row, system);
  const { mean = 0, margin = 0, isLowerBound = false } = row.values[system] ?? {};
  // A downtime below a millisecond is only the edge of a neighbouring outage.
  if ((row.isMain && mean < 1) || row.values[system]?.isTimeout) return meanInWords(row, system);
  const unit = /[^\d.]*$/.exec(written)?.[0] ?? '';
  const size = unitSizes[unit] ?? 1;
  const digits = Math.min(
    3,
    Math.max(0, 2 - Math.floor(Math.log10(Math.max(mean, margin) / size))),
  );
  const [middle, half] = [mean, margin].map((value) => (value / size).toFixed(digits));
  const symmetric = Number(half) === 0 ? written : `${middle} ± ${half}${unit}`;
  const estimate =
    margin > mean ? `${written} (0 to ${inWords(row.metric, mean + margin)})` : symmetric;
  return isLowerBound ? `at least ${estimate}` : estimate;
}

/** Rounded up, so that a difference above it is always significant. */
function roundedUp({ metric }: ComparedMetric, value: number): string {
  const unit = 10 ** (Math.floor(Math.log10(value)) - 1);
  return inWords(metric, Number((Math.ceil(value / unit - 1e-9) * unit).toPrecision(2)));
}

/** Describes the difference and its uncertainty, without naming the metric. */
export function describeDifference(row: ComparedMetric): string {
  const { metric, verdict, smallest } = row;
  switch (verdict.kind) {
    case 'larger-than-noise': {
      const { by, from, to } = verdict.difference;
      return `${roughly(row, by)} ${metricWords[metric].better} with ${verdict.better} (${roughly(row, from)} to ${roughly(row, to)})`;
    }
    case 'within-noise':
      if (smallest === undefined) return verdict.sentence.replace(/\.$/, '');
      return smallest === 0
        ? 'identical in every run'
        : `not significant (margin ${roundedUp(row, smallest)})`;
    case 'too-few':
      return Object.values(row.values).includes(null)
        ? 'not measured in every system'
        : 'too few rounds to test';
    case 'not-ranked':
      return `n${verdict.sentence.slice(1, -1)}`;
    case 'unlike-hits':
      return 'not compared: faults hit different roles';
  }
}

/**
 * The rows that rank the downtime of a main row: writes and reads where they differ, otherwise that
 * row.
 */
export function downtimeRows(table: readonly TitledMetric[], row: TitledMetric): TitledMetric[] {
  const separate = accessMetrics
    .flatMap((metric) => siblingRow(table, row, metric) ?? [])
    .filter(({ isSeparate }) => isSeparate);
  return separate.length === 0 ? [row] : separate;
}

const accessName = ({ metric }: ComparedMetric): string =>
  metric === 'readDowntimeMs' ? 'read' : 'write';

export const downtimeName = (row: ComparedMetric): string =>
  row.isSeparate ? `${accessName(row)} downtime` : 'downtime';

/** The phase that accounts for a significant difference, after a comma. Empty if it is unknown. */
export function downtimeCause({ metric, values, verdict }: ComparedMetric): string {
  if (verdict.kind !== 'larger-than-noise') return '';
  const [more, less] = [values[verdict.worse]?.parts, values[verdict.better]?.parts];
  const part = more && less && largestPart(metric, more, less);
  return part ? `, ${part}` : '';
}

/** The difference in the downtime of a main row: one phrase, or one each for writes and reads. */
export function downtimeDifferences(table: readonly TitledMetric[], row: TitledMetric): string[] {
  const rows = row.isMain ? downtimeRows(table, row) : [];
  const phrases = new Set(rows.map(describeDifference));
  return phrases.size === 1
    ? [...phrases]
    : rows.map((one) => `${accessName(one)}s: ${describeDifference(one)}`);
}

export type Significant = TitledMetric & {
  readonly verdict: Extract<ComparedMetric['verdict'], { kind: 'larger-than-noise' }>;
};

export const isSignificant = (row: TitledMetric): row is Significant =>
  row.verdict.kind === 'larger-than-noise';

interface DowntimeFindings {
  readonly whole: Significant | undefined;
  /** The only fault with the difference of the whole run, if it accounts for most of that. */
  readonly origin: Significant | undefined;
  /** The differences under faults, except for the origin. */
  readonly faults: readonly Significant[];
}

/** The significant differences in downtime, divided so that each is stated once. */
export function downtimeFindings(table: readonly TitledMetric[]): DowntimeFindings {
  const rows = mainRows(table)
    .flatMap((row) => downtimeRows(table, row))
    .filter(isSignificant);
  const whole = rows.find(({ fault }) => fault === wholeRun);
  const faults = rows.filter(({ fault }) => fault !== wholeRun);
  const same = faults.filter(
    ({ verdict }) =>
      verdict.better === whole?.verdict.better && verdict.worse === whole.verdict.worse,
  );
  const total = ({ verdict, values }: Significant): number =>
    verdict.difference.by * (values[verdict.worse]?.n ?? 0);
  const [origin] = same;
  return whole &&
    origin &&
    same.every(({ title }) => title === origin.title) &&
    total(origin) > total(whole) / 2
    ? { whole, origin, faults: faults.filter((row) => !same.includes(row)) }
    : { whole, origin: undefined, faults };
}

/** The fault and the phase that account for the difference of the whole run, if they are known. */
function originSentence(table: readonly TitledMetric[]): string[] {
  const { whole, origin, faults } = downtimeFindings(table);
  if (whole === undefined) return [];
  const row = origin ?? whole;
  const subject = `The difference${row.isSeparate ? ` in ${downtimeName(row)}` : ''}`;
  if (origin) return [`${subject} arises when ${origin.title}${downtimeCause(origin)}.`];
  // The sentences of the faults name their own phases.
  const cause = faults.length === 0 ? downtimeCause(whole) : '';
  return cause === '' ? [] : [`${subject} arises${cause.slice(1)}.`];
}

export interface Compared
  extends Pick<Overview, 'systems' | 'time' | 'table' | 'invalid' | 'dependsOn'> {
  readonly rounds: number;
  /** Set while further rounds are running. */
  readonly plannedRounds?: number;
}

export const soFarText = ({
  rounds,
  plannedRounds,
}: Pick<Compared, 'rounds' | 'plannedRounds'>): string =>
  `Preliminary results, after round ${rounds} of ${plannedRounds}. No difference is tested before the last round, and any may be noise.`;

/** The main result: the downtime of a whole run. */
export function overall(compared: Compared): string {
  const { table, rounds, invalid = [] } = compared;
  const row = mainRows(table).find(({ fault }) => fault === wholeRun);
  if (row === undefined) return 'Nothing was measured.';
  const [alike = 0, unlike = 0] = table
    .filter(({ fault, isMain }) => fault === wholeRun && isMain)
    .map(({ values }) => Math.max(...Object.values(values).map((spread) => spread?.n ?? 0)));
  const needed = rounds < fewestRounds ? 'rounds' : 'rounds with the same fault targets';
  return [
    ...downtimeRows(table, row).map((one) => downtimeSentence(one, compared)),
    ...originSentence(table),
    ...(unlike > 0
      ? [
          `The whole run covers the ${alike} of ${alike + unlike} rounds in which all faults hit the same roles.`,
        ]
      : []),
    ...(row.verdict.kind === 'too-few' && compared.plannedRounds === undefined
      ? [`A significance test needs ${fewestRounds} ${needed}.`]
      : []),
    ...(invalid.length > 0 ? [`Not ranked because of invalid runs: ${listed(invalid)}.`] : []),
    ...harnessSentences(compared.dependsOn),
  ].join(' ');
}

function downtimeSentence(row: ComparedMetric, { systems, time }: Compared): string {
  const downtime = downtimeName(row);
  const { verdict, metric, smallest } = row;
  const run = `per ${inWords(metric, time * 1000)} run`;
  const each = `${systems.map((system) => `${system} ${meanInWords(row, system)}`).join(', ')} ${run}`;
  switch (verdict.kind) {
    case 'larger-than-noise': {
      const { by, from, to } = verdict.difference;
      const { worse, better } = verdict;
      const pair = `${meanInWords(row, worse)} against ${meanInWords(row, better)} ${run}`;
      return `${worse} had ${roughly(row, by)} more ${downtime} than ${better} (${roughly(row, from)} to ${roughly(row, to)}): ${systems.length > 2 ? each : pair}.`;
    }
    case 'within-noise':
      return smallest === undefined || smallest === 0
        ? `No difference in ${downtime}: ${each}.`
        : `No significant difference in ${downtime}: ${each} (margin ${roundedUp(row, smallest)}).`;
    case 'too-few':
      return `${capital(downtime)}: ${each}.`;
    case 'not-ranked':
      return `${capital(downtime)}: ${each}.${verdict.isBlocked ? ` ${verdict.sentence}` : ''}`;
    case 'unlike-hits':
      return `${capital(downtime)} is not comparable, because faults hit different roles: ${each}.`;
  }
}

/**
 * The verdict of a run by name. `claimed`: the consistency models that were checked, or the
 * checkers of its workload.
 */
export function verdictName(
  {
    valid,
    exitCode,
    checkers,
    failure,
  }: Pick<Results, 'valid' | 'exitCode' | 'checkers' | 'failure'>,
  claimed: readonly string[],
): string {
  const failed = Object.keys(checkers)
    .filter((name) => checkers[name]?.valid === false)
    .map((name) => (name === 'log-pattern' ? 'fatal error in a log' : name));
  if (failed.includes('linearizable')) return 'not linearizable';
  if (failure?.by === 'crash') return /\bpanic/i.test(failure.explanation) ? 'panicked' : 'crashed';
  if (exitCode === 3) return 'did not recover';
  if (valid === false) return failed.length === 0 ? 'invalid' : `invalid (${failed.join(', ')})`;
  if (valid !== true || exitCode !== 0) return 'inconclusive';
  return checkers['linearizable']?.valid === true
    ? 'linearizable'
    : `no anomalies (${claimed.join(', ')})`;
}

/** `raft and paxos: linearizable in all 10 runs.` System by system if the verdicts differ. */
export function consistencyInWords({ verdicts }: Pick<Overview, 'verdicts'>): string {
  const counted = (names: readonly string[]): string =>
    [...Map.groupBy(names, (name) => name)]
      .map(([name, { length }]) => {
        if (length < names.length) return `${name} in ${length} of ${plural(names.length, 'run')}`;
        return length === 1 ? name : `${name} in ${length === 2 ? 'both' : `all ${length}`} runs`;
      })
      .join(', ');
  const ran = Object.entries(verdicts).filter(([, names]) => names.length > 0);
  const all = ran.flatMap(([, names]) => names);
  if (all.length === 0) return 'No run finished.';
  if (new Set(all).size === 1) return `${listed(ran.map(([system]) => system))}: ${counted(all)}.`;
  return ran.map(([system, names]) => `${system}: ${counted(names)}.`).join(' ');
}

/** More are only counted. */
const saturatedShown = 5;

function saturatedSentence({ rounds, areLeftOut }: SaturatedRounds): string {
  const least = Math.round(100 * Math.min(...rounds.map((one) => one.hostUtilization)));
  const busy = `${rounds.length > 1 && least < 100 ? 'at least ' : ''}${least} % busy`;
  const which =
    rounds.length > saturatedShown
      ? plural(rounds.length, 'round')
      : `round${rounds.length > 1 ? 's' : ''} ${listed(rounds.map(({ round }) => String(round)))}`;
  const effect = areLeftOut
    ? 'so latency is that of the other rounds'
    : 'so latency is not ranked; use an idle machine, or lower --rate';
  return `The host was saturated in ${which} (${busy}), ${effect}.`;
}

/** Why some metrics are not ranked, or may mislead. */
export const rankingWarnings = ({
  unequalMix,
  unequalWork,
  unequalDurability,
  unknownLeader,
  harnessLimited,
  saturated,
}: Overview): string[] => [
  ...[unequalMix, unequalWork, unequalDurability].filter((one) => one !== undefined),
  ...(unknownLeader === undefined
    ? []
    : [
        `The leader of ${listed(unknownLeader)} is unknown, so faults may or may not have hit it, and are not compared by role. Add \`events.leader\` or a server's \`leads\` to the adapter, or \`leaderless: true\` if there is no leader.`,
      ]),
  ...(harnessLimited === undefined
    ? []
    : [
        `Dissent's clients or proxies were saturated in runs of ${listed(harnessLimited)}, so throughput and latency are not ranked.`,
      ]),
  ...(saturated === undefined ? [] : [saturatedSentence(saturated)]),
];

export const endedEarly = (harnessFailure: string): string =>
  `The harness failed; these results cover only the earlier runs. ${harnessFailure}`;

/** The main result, then one sentence for each fault. */
export function headlines(compared: Compared): string[] {
  const faults = mainRows(compared.table)
    .filter(({ fault }) => fault !== wholeRun)
    .map(
      (row) =>
        `Downtime when ${row.title}: ${downtimeDifferences(compared.table, row).join('; ')}.`,
    );
  return [overall(compared), ...faults, ...notCompared(compared.table)];
}
