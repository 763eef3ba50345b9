/** A campaign as text: what ran, what failed, and which system had less downtime. */

import { entryLines, nearMatchLines } from '../hunt/entries.ts';
import { thresholdNote } from '../kit/availability-text.ts';
import {
  duration,
  grouped,
  listed,
  percent,
  plain,
  plural,
  printableLines,
  shorten,
} from '../kit/text.ts';
import { replaySentences, stillFailing, stillOpen, undecidedRepros } from './replays.ts';
import { trendSentences } from './trend.ts';
import type { CampaignFailure, CampaignReportData, ContestRow, Outcome } from './types.ts';

export const outcomeWords: Readonly<Record<Outcome, string>> = {
  valid: 'valid',
  violation: 'violation',
  'not-recovered': 'did not recover',
  unknown: 'inconclusive',
  harness: 'harness failed',
};

const firstLine = (text: string): string => shorten(printableLines(text)[0] ?? '', 200);

/** One finished real run on a line. */
export function runLine(run: {
  readonly system: string;
  readonly group: string;
  readonly seed: number;
  readonly outcome: Outcome;
  readonly availability: number;
  readonly reasons: readonly string[];
  readonly headline?: string | undefined;
  readonly known?: true | undefined;
}): string {
  const { system, group, seed, outcome, availability, reasons } = run;
  const head = `${system}, ${group}, seed ${seed}: ${run.known ? 'known failure' : outcomeWords[outcome]}`;
  if (outcome === 'harness') return firstLine(`${head}: ${reasons[0] ?? ''}`);
  const why = outcome === 'valid' ? '' : `: ${run.headline ?? reasons[0] ?? ''}`;
  return firstLine(`${head}, ${percent(availability)} available${why}`);
}

/** `16 real runs and 2 340 simulated seeds of raft and paxos`. */
function done({ totals, systems }: CampaignReportData): string {
  const parts = [
    ...(totals.runs > 0 ? [plural(totals.runs, 'real run')] : []),
    ...(totals.seeds > 0 ? [plural(totals.seeds, 'simulated seed')] : []),
  ];
  return `${parts.length === 0 ? 'nothing' : parts.join(' and ')} of ${listed(systems)}`;
}

export const isFailure = ({ outcome }: CampaignFailure): boolean =>
  outcome === 'violation' || outcome === 'not-recovered';

/** The verdict in a sentence. */
export function campaignSentence(data: CampaignReportData): string {
  const count = data.failures.filter(isFailure).length;
  const open = stillFailing(data);
  const none = data.signatures.length + stillOpen(data) > 0 ? 'No new failure' : 'No failure';
  const all = data.failuresLeft > 0 ? ' or more' : '';
  if (count > 0) return `${plural(count, 'failure')}${all} in ${done(data)}.`;
  if (open > 0)
    return `${none} in ${done(data)}, but ${plural(open, 'earlier repro')} still ${open === 1 ? 'fails' : 'fail'}.`;
  if (undecidedRepros(data) > 0)
    return `${none} in ${done(data)}, but ${plural(undecidedRepros(data), 'earlier repro')} may still fail.`;
  if (data.totals.runs + data.totals.seeds === 0) return 'No test was run.';
  const [doubt, ...others] = data.failures;
  if (doubt !== undefined) {
    const { system, group, seed, reasons } = doubt;
    const which = `${system} (${group}, seed ${seed})`;
    const what =
      others.length === 0
        ? `a result of ${which} is inconclusive`
        : `${data.failures.length + data.failuresLeft} results are inconclusive, such as that of ${which}`;
    return `${none} in ${done(data)}, but ${what}: ${firstLine(reasons[0] ?? '').replace(/[.:]$/, '')}.`;
  }
  // Early versions stored no reasons.
  const undecided = data.hunts.reduce((sum, hunt) => sum + hunt.undecided, 0);
  if (undecided > 0) {
    return `${none} in ${done(data)}, but ${plural(undecided, 'test is', 'tests are')} inconclusive.`;
  }
  const { notRun, exitCode, interrupted, shards } = data;
  if (shards.missing.length > 0 && exitCode === 2 && notRun.length === 0) {
    return `${none} in ${done(data)}, but ${plural(shards.missing.length, 'shard is', 'shards are')} missing.`;
  }
  if (notRun.length > 0 && exitCode !== 0 && !interrupted) {
    return `${none} in ${done(data)}, but there was no time for ${plural(notRun.length, 'part')} of the plan: increase --minutes.`;
  }
  return `${none} in ${done(data)}.`;
}

export const campaignWord = ({ exitCode, interrupted, valid }: CampaignReportData): string =>
  exitCode === 1
    ? 'Violation'
    : exitCode === 3
      ? 'Liveness failure'
      : exitCode === 255
        ? 'Harness failed'
        : valid === true
          ? 'Valid'
          : interrupted
            ? 'Interrupted'
            : 'Inconclusive';

const missingShards = ({ had, missing }: CampaignReportData['shards']): string =>
  had.length === 1
    ? `Only shard ${had[0]} is included.`
    : `${missing.length} of ${had.length + missing.length} shards are missing: ${missing.join(', ')}.`;

function notRunNotes({
  notRun,
  longerCommand,
  interrupted,
  exitCode,
}: CampaignReportData): string[] {
  if (notRun.length === 0) return [];
  const parts = `${plural(notRun.length, 'part')} of the plan: ${notRun.join(', ')}.`;
  if (interrupted || exitCode === 255) return [`The campaign ended before ${parts}`];
  const next = longerCommand === undefined ? [] : [`With more time: ${plain(longerCommand)}`];
  return [`There was no time for ${parts}`, ...next];
}

/** How much ran. */
export function campaignTotals(data: CampaignReportData): string[] {
  const { totals } = data;
  return [
    ...(totals.faults > 0
      ? [
          `${plural(totals.faults, 'fault')} of ${plural(totals.kinds, 'kind')} took effect on real clusters while clients ran ${grouped(totals.operations)} operations.`,
        ]
      : []),
    ...(totals.seeds > 0
      ? [
          `The simulated clusters ran for ${duration(totals.virtualSeconds * 1000)} of virtual time.`,
        ]
      : []),
    ...thresholdNote(data.outageThreshold),
  ];
}

/** Caveats, one sentence each. */
export function campaignNotes(data: CampaignReportData): string[] {
  const { shards, leftOut, interrupted } = data;
  return [
    ...data.signatures.flatMap((row) =>
      entryLines(row).map(
        (line) => `${row.known === undefined ? 'New' : 'Known'} signature: ${line}`,
      ),
    ),
    ...nearMatchLines(data.signatures),
    ...(interrupted ? ['The campaign was interrupted, so these results are partial.'] : []),
    ...(shards.missing.length > 0 ? [missingShards(shards)] : []),
    ...(leftOut.length > 0
      ? [
          `The campaign excluded ${plural(leftOut.length, 'group')} of faults: ${leftOut.join(', ')}.`,
        ]
      : []),
    ...(data.madeUpFor > 0
      ? [
          `In ${plural(data.madeUpFor, 'run')} a planned fault or an invariant was not tested. Such a run is inconclusive, but other runs of the same system tested it.`,
        ]
      : []),
    ...(data.neverReached.length > 0
      ? [
          `No run reached these assertions, so they were not tested: ${shorten(plain(data.neverReached.join('; ')), 1000)}.`,
        ]
      : []),
    ...notRunNotes(data),
  ];
}

/** The sign test of a row: its counts and its p-value. */
export const signTestText = ({
  less,
  lessOften,
  moreOften,
  ties,
  chance,
  verdict,
}: ContestRow): string => {
  if (verdict === 'not-ranked') return 'a system has failed runs';
  const pairs = lessOften + moreOften;
  const tied = ties === 0 ? '' : `, ${plural(ties, 'tie')}`;
  if (pairs === 0) return `no difference in ${plural(ties, 'firing')}`;
  const often = `${less} less in ${lessOften} of ${pairs}${tied}`;
  if (verdict === 'too-few') return often;
  return `${often}; probability by chance: ${chance < 0.001 ? 'below 0.1 %' : `${(chance * 100).toFixed(chance < 0.1 ? 1 : 0)} %`}`;
};

/** Which system had less total downtime, and whether that is significant. */
export function contestSentence(row: ContestRow, systems: readonly string[]): string {
  const what = row.kind === null ? 'over all faults' : `under ${row.kind}`;
  const each = listed(systems.map((system) => `${system} ${duration(row.lostMs[system] ?? 0)}`));
  const proof = `(${signTestText(row)})`;
  const conclusion = {
    'more-than-noise': `${row.less} had significantly less downtime`,
    'within-noise': 'the difference is not statistically significant',
    'too-few': 'too few pairs of faults for a significance test',
    'not-ranked': 'not ranked',
  }[row.verdict];
  // Unlike a comparison, a campaign has no spare clients.
  const caveat =
    row.kind === null ? ' It includes the time for which all clients awaited a timeout.' : '';
  return `Total downtime ${what}: ${each}; ${conclusion} ${proof}.${caveat}`;
}

/** The end of a campaign, for a terminal. */
export function campaignConsole(data: CampaignReportData): string[] {
  return [
    '',
    `${campaignWord(data)}: ${campaignSentence(data)}`,
    ...[
      ...replaySentences(data),
      ...campaignNotes(data),
      ...trendSentences(data.trend, data.totals.runs > 0),
      ...campaignTotals(data),
    ].map((line) => `  ${line}`),
    ...data.failures
      .slice(0, 10)
      .flatMap(({ world, system, group, seed, outcome, reasons, replay }) => [
        `- ${outcomeWords[outcome]}: ${world} ${system}, ${group}, seed ${seed}`,
        ...reasons
          .slice(0, 2)
          .flatMap(printableLines)
          .map((line) => `    ${line}`),
        ...(replay === undefined ? [] : [`    replay: ${replay}`]),
      ]),
    ...(data.failures.length > 10
      ? [`  and ${data.failures.length - 10 + data.failuresLeft} more in the report`]
      : []),
    ...data.contest
      .filter(({ kind, verdict }) => kind === null || verdict === 'more-than-noise')
      .map((row) => `  ${contestSentence(row, data.systems)}`),
  ];
}
