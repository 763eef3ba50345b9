/** The summary of a hunt for a terminal. */

import { hostNames, schedulerNames } from '#packages/core/stepped-modes';
import { duration, plain, plural } from '../kit/text.ts';
import { activeTestsNeeded, missingEvidence } from './coverage.ts';
import { coverageLines, excusedLines } from './coverage-lines.ts';
import { inferredTexts } from './depth.ts';
import { nearMatchLines, simplestFirst } from './entries.ts';
import { failureLinesAfter } from './failure-lines.ts';
import { leadLines } from './lead-lines.ts';
import { listed } from './listed.ts';
import { sourceLines } from './source.ts';
import type { HuntSummary } from './types.ts';

/** Slow hunts are shown in tests per minute. */
export const rateText = (perSecond: number): string =>
  perSecond >= 1 || perSecond === 0
    ? `${perSecond.toFixed(1)}/s`
    : `${(60 * perSecond).toFixed(1)}/min`;

export function huntHeadline(result: HuntSummary): string {
  const { runs, seconds, seedsPerSecond, virtualSeconds } = result;
  const virtual = virtualSeconds > 0 ? `, ${duration(virtualSeconds * 1000)} of virtual time` : '';
  return `${plural(runs, 'test')} in ${duration(seconds * 1000)} (${rateText(seedsPerSecond)})${virtual}: ${verdict(result)}`;
}

/** The signatures that no listed failure has as its own, and nearly matching known failures. */
function signatureLines({ signatures = [], failures }: HuntSummary): string[] {
  const saved = failures.flatMap((one) => [one, ...(one.alsoSaved ?? [])]);
  const others = signatures.filter(
    ({ signature, known }) =>
      known === undefined && saved.every((one) => one.signatures?.[0] !== signature),
  );
  const muted = signatures.filter(({ known }) => known !== undefined);
  const lists = Object.entries({ 'other symptoms': others, 'known failures': muted }).flatMap(
    ([title, rows]) => {
      const texts = rows.map(({ signature, tests }) => `${signature} (${plural(tests, 'test')})`);
      return rows.length === 0 ? [] : `${title}: ${listed(texts)}`;
    },
  );
  return [...lists, ...nearMatchLines(signatures)];
}

const corpusLines = ({ corpusTests }: HuntSummary): string[] =>
  corpusTests === undefined ? [] : [`corpus: ${plural(corpusTests, 'test')} loaded`];

const fallbackTexts = {
  isolated: {
    how: `with ${hostNames.isolated}`,
    why: 'the program keeps state in globals',
    remedy: 'keep all state, random generators included, in the node',
  },
  shim: {
    how: `in ${hostNames.shim}`,
    why: 'the program does not repeat by itself',
    remedy:
      'take random numbers from `seed` and the time from `now`, and iterate over maps in sorted order',
  },
};

const fallbackLines = ({ fallbacks = {} }: HuntSummary): string[] =>
  (['isolated', 'shim'] as const).flatMap((mode) => {
    const { tests = 0, ms = 0, plainMs = 0, error } = fallbacks[mode] ?? {};
    const { how, why, remedy } = fallbackTexts[mode];
    const head = `${plural(tests, 'test')} ran ${how}`;
    if (tests === 0) return [];
    if (plainMs === 0)
      return `${head}, which is several times slower, because the program does not start as an ordinary process${error ? `: ${error}` : ''}`;
    return `${head}, which took ${(ms / plainMs).toFixed(1)} times as long, because ${why}; ${remedy}`;
  });

function modeLines({ fallbacks = {}, runs, explored }: HuntSummary): string[] {
  const [outside = 0, longer = 0] = [fallbacks.outsideLoop?.tests, fallbacks.lengthened?.tests];
  const why =
    outside === runs
      ? `: the ${schedulerNames.explorer} and the ${schedulerNames.loop} have no regions, closed loops, custom workloads or faults, and not every kind of fault`
      : '';
  const { difference } = fallbacks.shim ?? fallbacks.unrepeatable ?? {};
  return [
    fallbacks.unrepeatable !== undefined &&
      `${plural(fallbacks.unrepeatable.tests, 'test')} ran as ordinary processes and will not repeat, nor will their repros: the program depends on random numbers, the real time or the order of a map, and this platform cannot simulate those; use a Linux container or virtual machine, and see \`dissent doctor\``,
    difference !== undefined && `the first effect that differs between two runs: ${difference}`,
    outside > 0 && `${plural(outside, 'test')} ran in the ${schedulerNames.precise}${why}`,
    Boolean(explored?.suspects) &&
      `in ${plural(explored?.suspects ?? 0, 'test')} the search suspected a failure that the full checks did not confirm`,
    longer > 0 &&
      `${plural(longer, 'test')} had to be lengthened, because most short ones are idle; check \`electionTimeoutMs\``,
  ].filter((line) => line !== false);
}

const hasKnown = ({ signatures = [] }: Pick<HuntSummary, 'signatures'>): boolean =>
  signatures.some(({ known }) => known !== undefined);

/** Caveats to a hunt's verdict. */
function caveats(result: HuntSummary, seedsMax: number): string[] {
  const cutShort = hasKnown(result) ? ', or a known failure came before the final reads' : '';
  const hasMinimum = result.claims?.some(({ name }) => name === 'min-successes');
  const tooFew = hasMinimum ? 'too few operations' : 'no write';
  return [
    ...(result.valid === 'unknown' ? missingEvidence(result).map(plain) : []),
    ...fallbackLines(result),
    ...modeLines(result),
    ...(result.harnessFailure === undefined
      ? []
      : [`the hunt stopped early because the harness failed: ${plain(result.harnessFailure)}`]),
    ...undecidedLines(result, seedsMax),
    ...(result.idle > 0
      ? [
          `${plural(result.idle, 'test')} ${result.idle === 1 ? 'was' : 'were'} idle: ${tooFew} succeeded, or no response could have revealed an anomaly${cutShort}`,
        ]
      : []),
  ];
}

export const huntNotes = (result: HuntSummary): string[] => [
  ...caveats(result, undecidedLinesMax),
  ...corpusLines(result),
];

/** `printed`: the `foundLines` above it, of which a single failure repeats only the first fact. */
export function huntSummary(result: HuntSummary, printed: readonly string[] = []): string[] {
  const isOnly = result.failures.length === 1 && !result.failures[0]?.alsoSaved?.length;
  const above = isOnly ? printed : [];
  const blocks = simplestFirst(result.failures).map((one) => failureLinesAfter(one, above));
  const passed = result.valid === true ? ['✓ Passed'] : [];
  const leads = result.failures.length === 0 ? (result.leads ?? []).map(leadLines) : [];
  return [
    ...[...blocks, ...leads].flatMap((lines) => [...lines, '']),
    ...passed,
    ...verdictLines(result),
  ];
}

/** A failure ends most tests early, so their coverage would say little. */
export function verdictLines(result: HuntSummary): string[] {
  const { failures, valid, source } = result;
  return [
    huntHeadline(result),
    ...caveats(result, valid === 'unknown' ? undecidedLinesMax : 1),
    ...signatureLines(result),
    ...inferredTexts(result),
    ...excusedLines(result),
    ...(failures.length === 0 ? coverageLines(result) : []),
    ...(source ? sourceLines(source) : []),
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
  if (covered.leads?.length) return 'a lead remains';
  if (undecided > 0) return 'some runs were inconclusive';
  if (runs <= idle && !hasKnown(covered)) return 'no run could have revealed one';
  const isLacking = runs <= idle || missingEvidence(covered).length > 0;
  if (isLacking) return 'some claims were never tested';
  const needed = activeTestsNeeded(runs);
  return runs - idle < needed
    ? `only ${plural(runs - idle, 'test')} could have revealed one, and a pass needs ${needed}; run longer tests`
    : 'not all shards are present';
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

/** Leads have their own lines. */
function undecidedLines(result: HuntSummary, most: number): string[] {
  const { undecided, undecidedSeeds = [] } = result;
  if (!undecided) return [];
  const count = `${plural(undecided, 'test')} inconclusive`;
  const seeds = undecidedSeeds
    .filter(({ isLead }) => !isLead)
    .slice(0, most)
    .map((one) => `seed ${one.seed}: ${plain(one.reason)}`);
  const head = seeds.length < undecided ? `${count}, such as` : `${count}:`;
  if (seeds.length === 0) return [count];
  return seeds.length === 1 ? [`${head} ${seeds[0]}`] : [head, ...seeds.map((one) => `  ${one}`)];
}
