/** The summary of a hunt for a terminal. */

import { shellWord } from '#packages/core/shell-word';
import { duration, grouped, plain, plural } from '../kit/text.ts';
import { failureTitle } from '../verdict/failure-title.ts';

/** The fields of a result that the summary shows. */
export interface HuntSummary {
  readonly valid: boolean | 'unknown';
  readonly interrupted?: true | undefined;
  /** The harness failure that ended the hunt early. */
  readonly harnessFailure?: string | undefined;
  readonly runs: number;
  readonly undecided: number;
  /** Tests in which no response could have revealed an anomaly. */
  readonly idle: number;
  readonly undecidedSeeds?:
    | readonly { readonly seed: number; readonly reason: string }[]
    | undefined;
  readonly seconds: number;
  readonly seedsPerSecond: number;
  readonly virtualSeconds: number;
  readonly coverage: Readonly<Record<string, number>>;
  readonly neverReached: readonly string[];
  /** Why each of these fault kinds was not used. */
  readonly omittedFaults?: Readonly<Record<string, string>> | undefined;
  /** Of a guided hunt, per shard. */
  readonly guidance?:
    | readonly {
        readonly features: number;
        readonly loaded: number;
        readonly kept: number;
        readonly curve: readonly (readonly [seconds: number, features: number])[];
      }[]
    | undefined;
  readonly failures: readonly {
    readonly seed: number;
    readonly by: string;
    readonly invariant: string;
    readonly explanation: string;
    readonly headline?: string | undefined;
    readonly liveness?: readonly string[] | undefined;
    readonly stallSites?: string | undefined;
    readonly faults: number;
    readonly operations: number;
    readonly repro: string;
    /** The page that shows it, where there is one. */
    readonly page?: string | undefined;
    /** Why the repro file is elsewhere, unshrunk or missing. */
    readonly trouble?: string | undefined;
    readonly unshrunk?: boolean | undefined;
    readonly again?: { readonly runs: number; readonly failed: number } | undefined;
    readonly amplified?: boolean | undefined;
    readonly shrinkSeconds: number;
  }[];
}

export interface HuntReportData extends HuntSummary {
  readonly system: string;
}

/** Slow hunts are shown in seeds per minute. */
export const rateText = (perSecond: number): string =>
  perSecond >= 1 || perSecond === 0
    ? `${perSecond.toFixed(1)}/s`
    : `${(60 * perSecond).toFixed(1)}/min`;

export function huntHeadline(result: HuntSummary): string {
  const { runs, seconds, seedsPerSecond, virtualSeconds } = result;
  const virtual = virtualSeconds > 0 ? `, ${duration(virtualSeconds * 1000)} of virtual time` : '';
  return `${plural(runs, 'seed')} in ${duration(seconds * 1000)} (${rateText(seedsPerSecond)})${virtual}: ${verdict(result)}`;
}

/** One line for each reason. */
function omittedLines({ omittedFaults = {} }: HuntSummary): string[] {
  const byReason = Map.groupBy(Object.keys(omittedFaults), (kind) => omittedFaults[kind]);
  const lines = [...byReason].map(
    ([reason, kinds]) => `  ${plain(`${kinds.join(', ')}: ${reason}`)}`,
  );
  return lines.length === 0 ? [] : ['faults not used (--nemesis names others):', ...lines];
}

export const guidanceLines = ({ guidance = [] }: HuntSummary): string[] =>
  guidance.map(({ features, loaded, kept }) =>
    features === 0
      ? 'the search was not guided: the system emitted no events'
      : `guided by ${plural(features, 'feature')}; corpus: ${plural(loaded, 'test')} loaded, ${grouped(kept)} kept`,
  );

/** `words` says what a coverage counter counts. */
export function huntSummary(
  result: HuntSummary,
  words: (counter: string) => string = (counter) => counter,
): string[] {
  const { undecided, failures } = result;
  const counters = Object.entries(result.coverage);
  return [
    huntHeadline(result),
    ...guidanceLines(result),
    ...(result.harnessFailure === undefined
      ? []
      : [`the hunt stopped early because the harness failed: ${plain(result.harnessFailure)}`]),
    ...(undecided > 0 ? [`${plural(undecided, 'history', 'histories')} inconclusive`] : []),
    ...undecidedLines(result),
    ...(result.idle > 0
      ? [`in ${plural(result.idle, 'test')} no response could have revealed an anomaly`]
      : []),
    ...failures.flatMap(failureLines),
    ...(counters.length === 0 ? [] : ['reached:', ...table(counters)]),
    ...omittedLines(result),
    ...(result.neverReached.length === 0
      ? []
      : [
          'NEVER reached, and therefore not tested:',
          ...result.neverReached.map((name) => `  ${plain(words(name))}`),
        ]),
  ];
}

const whyUnknown = ({
  interrupted,
  undecided,
}: Pick<HuntSummary, 'interrupted' | 'undecided'>): string => {
  if (interrupted === true) return 'the hunt was interrupted';
  return undecided > 0 ? 'some runs were inconclusive' : 'no run could have revealed one';
};

const verdict = ({ valid, failures, ...result }: HuntSummary): string =>
  valid === true
    ? 'no failure'
    : valid === 'unknown'
      ? `no failure, but ${whyUnknown(result)}`
      : plural(failures.length, 'failure');

/** The most inconclusive seeds that are listed. */
const undecidedLinesMax = 5;

function undecidedLines({ undecided, undecidedSeeds = [] }: HuntSummary): string[] {
  const listed = undecidedSeeds.slice(0, undecidedLinesMax);
  const lines = listed.map(({ seed, reason }) => `  seed ${seed}: ${plain(reason)}`);
  return undecided > listed.length && listed.length > 0
    ? [...lines, `  and ${undecided - listed.length} more`]
    : lines;
}

type Failure = HuntSummary['failures'][number];

/** The title of a crash is the first line of its explanation. */
function titleLines({ seed, by, invariant: name, explanation }: Failure): string[] {
  const title = failureTitle({ by, name, explanation });
  const lines = explanation.split('\n').map(plain);
  const rest = title.endsWith(`: ${lines[0]}`) ? lines.slice(1) : lines;
  return [`seed ${seed}: ${title}`, ...rest.map((line) => `  ${line}`)];
}

/** How large the repro is. */
export function reproSize({ unshrunk, amplified, faults, operations }: Failure): string {
  const size = `${plural(faults, 'fault')} and ${plural(operations, 'operation')}`;
  if (amplified === true) return `amplified to ${size} by repeating the faults before the failure`;
  return unshrunk === true ? `nothing was removed from its ${size}` : `shrunk to ${size}`;
}

export const reproductionText = ({ runs, failed }: NonNullable<Failure['again']>): string =>
  `reproduced in ${failed} of ${plural(runs, 'run')}`;

export const replayLine = ({ repro }: Failure): string => `npx dissent replay ${shellWord(repro)}`;

const failureLines = (failure: Failure): string[] => [
  ...(failure.headline === undefined ? [] : [`✗ ${plain(failure.headline)}`]),
  ...titleLines(failure),
  ...(failure.liveness ?? []).map((line) => `  ${plain(line)}`),
  ...(failure.repro === ''
    ? []
    : [`  ${reproSize(failure)} in ${duration(failure.shrinkSeconds * 1000)}`]),
  ...(failure.again === undefined ? [] : [`  ${reproductionText(failure.again)}`]),
  ...(failure.stallSites === undefined
    ? []
    : [`  goroutines stall at ${plain(failure.stallSites)}`]),
  ...(failure.trouble === undefined ? [] : [`  ${plain(failure.trouble)}`]),
  ...(failure.repro === '' ? [] : [`  replay: ${replayLine(failure)}`]),
  ...(failure.page === undefined ? [] : [`  report: ${failure.page}`]),
];

/** Two columns, the most frequent first. */
function table(counters: readonly (readonly [string, number])[]): string[] {
  const cells = counters
    .filter(([, count]) => count > 0)
    .toSorted(([, a], [, b]) => b - a)
    .map(([name, count]) => `${grouped(count).padStart(11)}  ${plain(name)}`);
  const half = Math.ceil(cells.length / 2);
  const width = Math.max(0, ...cells.slice(0, half).map((cell) => cell.length)) + 2;
  return Array.from({ length: half }, (_, i) =>
    `${(cells[i] ?? '').padEnd(width)}${cells[i + half] ?? ''}`.trimEnd(),
  );
}
