/** The summary of a hunt for a terminal. */

import { shellWord } from '#packages/core/shell-word';
import { duration, grouped, plain, plural, shorten } from '../kit/text.ts';
import { failureTitle } from '../verdict/failure-title.ts';
import { missingEvidence } from './coverage.ts';
import { coverageLines } from './coverage-lines.ts';
import { entryLines, entryOf, isRule, simplestFirst } from './entries.ts';
import { sourceLines } from './source.ts';
import type { FailureRow as Failure, HuntSummary } from './types.ts';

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

const section = (heading: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [heading, ...lines];

function signatureLines({ signatures = [] }: HuntSummary): string[] {
  const lines = (isKnown: boolean): string[] =>
    signatures
      .filter(({ known }) => (known !== undefined) === isKnown)
      .flatMap(entryLines)
      .map((line) => `  ${line}`);
  return [
    ...section('new signatures (to mute one, copy its line to the file of --known):', lines(false)),
    ...section('known signatures:', lines(true)),
  ];
}

/** A hunt whose last quarter adds a smaller share of its states has levelled off. */
const levelShare = 0.02;

/** The trend of fewer seeds is noise. */
const seedsForTrend = 20;

function trendOf({ features, curve }: NonNullable<HuntSummary['guidance']>[number]): string {
  const [seconds = 0] = curve.at(-1) ?? [];
  const [, before = 0] = curve.findLast(([at]) => at <= 0.75 * seconds) ?? [];
  const added = features - before;
  const advice =
    added < levelShare * features
      ? 'it has levelled off, so declare more faults, limits or events'
      : 'a longer one would reach more';
  return `, ${grouped(added)} of them in the last quarter of the hunt: ${advice}`;
}

const guidanceLines = ({ guidance = [], runs, failures }: HuntSummary): string[] =>
  guidance.map((one) => {
    const { features, loaded, kept } = one;
    const hasTrend = runs >= seedsForTrend * guidance.length && failures.length === 0;
    const states =
      features === 0
        ? 'no state was observed: no passing test had an event, a log line or a disk write'
        : `${plural(features, 'state')} reached${hasTrend ? trendOf(one) : ''}`;
    return `${states}; corpus: ${plural(loaded, 'test')} loaded, ${grouped(kept)} kept`;
  });

const fallbackTexts = {
  isolated: {
    how: 'with a process for each start of a node',
    why: 'the program keeps state in globals',
    remedy: 'keep all state, random generators included, in the node',
  },
  shim: {
    how: 'in the simulated runtime',
    why: 'the program does not repeat by itself',
    remedy:
      'take random numbers from `seed` and the time from `now`, and iterate over maps in sorted order',
  },
};

const fallbackLines = ({ fallbacks = {} }: HuntSummary): string[] =>
  (['isolated', 'shim'] as const).flatMap((mode) => {
    const { tests = 0, ms = 0, plainMs = 0 } = fallbacks[mode] ?? {};
    const { how, why, remedy } = fallbackTexts[mode];
    const head = `${plural(tests, 'test')} ran ${how}`;
    if (tests === 0) return [];
    if (plainMs === 0)
      return `${head}, which is several times slower, because the program does not start as an ordinary process; for a module, use only TypeScript that Node runs`;
    return `${head}, which took ${(ms / plainMs).toFixed(1)} times as long, because ${why}; ${remedy}`;
  });

const hasKnown = ({ signatures = [] }: Pick<HuntSummary, 'signatures'>): boolean =>
  signatures.some(({ known }) => known !== undefined);

/** Caveats to a hunt's verdict. */
export function huntNotes(result: HuntSummary): string[] {
  const { undecided } = result;
  const cutShort = hasKnown(result) ? ', or a known failure came before the final reads' : '';
  const hasMinimum = result.claims?.some(({ name }) => name === 'min-successes');
  const tooFew = hasMinimum ? 'too few operations' : 'no write';
  return [
    ...(result.valid === 'unknown' ? missingEvidence(result).map(plain) : []),
    ...guidanceLines(result),
    ...fallbackLines(result),
    ...(result.harnessFailure === undefined
      ? []
      : [`the hunt stopped early because the harness failed: ${plain(result.harnessFailure)}`]),
    ...(undecided > 0 ? [`${plural(undecided, 'history', 'histories')} inconclusive`] : []),
    ...undecidedLines(result),
    ...(result.idle > 0
      ? [
          `in ${plural(result.idle, 'test')} ${tooFew} succeeded, or no response could have revealed an anomaly${cutShort}`,
        ]
      : []),
  ];
}

/** The command adds its first line and the path of the report. */
const summaryLinesMax = 22;

export function huntSummary(result: HuntSummary): string[] {
  const head = [huntHeadline(result), ...huntNotes(result)];
  const signatures = signatureLines(result);
  return [
    ...head,
    ...simplestFirst(result.failures).flatMap(failureLines),
    ...signatures,
    ...coverageLines(result, summaryLinesMax - head.length - signatures.length),
    ...(result.source ? sourceLines(result.source) : []),
  ];
}

const whyUnknown = ({
  interrupted,
  undecided,
  runs,
  idle,
  ...covered
}: Omit<HuntSummary, 'valid' | 'failures'>): string => {
  if (interrupted === true) return 'the hunt was interrupted';
  if (undecided > 0) return 'some runs were inconclusive';
  if (runs <= idle && !hasKnown(covered)) return 'no run could have revealed one';
  // Only an incomplete merge is inconclusive although its tests gave all the evidence.
  const isLacking = runs <= idle || missingEvidence(covered).length > 0;
  return isLacking ? 'some claims were never tested' : 'not all shards are present';
};

function verdict({ valid, failures, ...result }: HuntSummary): string {
  const failure = hasKnown(result) ? 'new failure' : 'failure';
  if (valid === true) return `no ${failure}`;
  if (valid === 'unknown') return `no ${failure}, but ${whyUnknown(result)}`;
  // The repro of a hunt that was killed may be missing from its results.
  return plural(Math.max(1, failures.length), failure);
}

/** The most inconclusive seeds that are listed. */
const undecidedLinesMax = 5;

function undecidedLines({ undecided, undecidedSeeds = [] }: HuntSummary): string[] {
  const listed = undecidedSeeds.slice(0, undecidedLinesMax);
  const lines = listed.map(({ seed, reason }) => `  seed ${seed}: ${plain(reason)}`);
  return undecided > listed.length && listed.length > 0
    ? [...lines, `  and ${undecided - listed.length} more`]
    : lines;
}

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

/** Nothing if shrinking was skipped. */
const timeText = ({ unshrunk, shrinkSeconds }: Failure): string =>
  unshrunk === true && shrinkSeconds < 0.1 ? '' : ` in ${duration(shrinkSeconds * 1000)}`;

const evidenceLines = ({
  liveness = [],
  logged = [],
  advice = [],
  signatures = [],
  faultKinds,
}: Failure): string[] =>
  [
    ...liveness,
    ...logged,
    ...advice,
    ...signatures.flatMap((one, i) => [
      ...(i === 1 && isRule(signatures[0]) ? ['other symptoms in the same test:'] : []),
      `${i > 0 && isRule(signatures[0]) ? '  ' : ''}signature: ${entryOf(one, faultKinds)}`,
    ]),
  ].map((line) => `  ${plain(line)}`);

/** For the moment at which a failure is found, before it is shrunk. */
export const foundLines = (failure: Failure): string[] => [
  `new failure in seed ${failure.seed}: ${shorten(plain(failure.headline ?? failure.explanation.replace(/\n.*/s, '')), 300)}`,
  ...evidenceLines(failure),
  `  ${plain(failure.trouble ?? `saved: ${failure.repro}`)}`,
];

const failureLines = (failure: Failure): string[] => [
  ...(failure.headline === undefined ? [] : [`✗ ${plain(failure.headline)}`]),
  ...titleLines(failure),
  ...evidenceLines(failure),
  ...(failure.repro === '' ? [] : [`  ${reproSize(failure)}${timeText(failure)}`]),
  ...(failure.again === undefined ? [] : [`  ${reproductionText(failure.again)}`]),
  ...(failure.stallSites === undefined
    ? []
    : [`  the scheduler stalls at ${plain(failure.stallSites)}`]),
  ...(failure.trouble === undefined ? [] : [`  ${plain(failure.trouble)}`]),
  ...(failure.repro === '' ? [] : [`  replay: ${replayLine(failure)}`]),
  ...(failure.page === undefined ? [] : [`  report: ${failure.page}`]),
  ...(failure.repro === '' || failure.again !== undefined
    ? []
    : [`  before you fix it, calibrate the repro: npx dissent shrink ${shellWord(failure.repro)}`]),
];
