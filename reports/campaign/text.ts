/** A campaign as text: what ran, what failed, and which system had less downtime. */

import { bugCounts, bugHeading, bugLines, countsSentence, isFailing } from '../bugs/text.ts';
import { isSignificant, meanInWords } from '../compare/text.ts';
import { nearMatchLines } from '../hunt/entries.ts';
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
import { trendSentences } from './trend.ts';
import type { CampaignFailure, CampaignReportData, Outcome } from './types.ts';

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

/** The causes of inconclusive results. Failures are shown as bugs. */
export const doubtsIn = ({ failures }: CampaignReportData): CampaignFailure[] =>
  failures.filter(({ outcome }) => outcome === 'unknown' || outcome === 'harness');

/** Returns the verdict if bugs decide it. */
function bugSentence(data: CampaignReportData): string | undefined {
  const open = data.bugs.filter(({ state }) => state === 'open');
  const failing = open.filter(isFailing);
  if (failing.some(({ isSeen }) => isSeen)) {
    const fresh = bugCounts(failing).new;
    const some = fresh > 0 ? `, ${grouped(fresh)} of them new,` : '';
    const count =
      fresh === failing.length
        ? plural(fresh, 'new bug')
        : plural(failing.length, 'open bug') + some;
    return `${count} in ${done(data)}.`;
  }
  const none = `No new failure in ${done(data)}, but`;
  if (failing.length > 0)
    return `${none} ${plural(failing.length, 'open bug still fails', 'open bugs still fail')}.`;
  const undecided = open.filter(({ replay }) => Boolean(replay?.exitCode)).length;
  return undecided > 0 ? `${none} ${plural(undecided, 'open bug')} may still fail.` : undefined;
}

/** The verdict in a sentence. */
export function campaignSentence(data: CampaignReportData): string {
  const ofBugs = bugSentence(data);
  if (ofBugs !== undefined) return ofBugs;
  const none = data.bugs.some(({ state }) => state !== 'fixed') ? 'No new failure' : 'No failure';
  if (data.totals.runs + data.totals.seeds === 0) return 'No test was run.';
  const [doubt, ...others] = doubtsIn(data);
  if (doubt !== undefined) {
    const { system, group, seed, reasons } = doubt;
    const which = `${system} (${group}, seed ${seed})`;
    const what =
      others.length === 0
        ? `a result of ${which} is inconclusive`
        : `${1 + others.length + data.failuresLeft} results are inconclusive, such as that of ${which}`;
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
  const { fixed } = bugCounts(data.bugs);
  return `${none} in ${done(data)}${fixed > 0 ? `, and ${plural(fixed, 'bug is', 'bugs are')} fixed` : ''}.`;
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
    ...(data.bugs.length > 0 ? [countsSentence(data.bugs)] : []),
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
    ...(data.saturatedRuns
      ? [
          `The host or Dissent was saturated in ${data.saturatedRuns} of ${plural(data.totals.runs, 'real run')}, whose downtime and latency are not ranked; use an idle machine, or lower --rate.`,
        ]
      : []),
    ...notRunNotes(data),
  ];
}

const differencesShown = 3;

/** Which system had significantly less downtime under which fault. */
function downtimeSentences({ downtime, differences, systems }: CampaignReportData): string[] {
  if (systems.length < 2 || downtime.length === 0) return [];
  const significant = differences.filter(isSignificant).filter(({ isMain }) => isMain);
  if (significant.length === 0)
    return [
      'No difference in downtime is significant. Random faults rarely repeat, so rank systems with `dissent compare --nemesis standard`.',
    ];
  const more = significant.length - differencesShown;
  return [
    ...significant.slice(0, differencesShown).map((row) => {
      const { better, worse } = row.verdict;
      const means = `${meanInWords(row, better)} against ${meanInWords(row, worse)}`;
      return plain(
        `When ${row.title}, ${better} had significantly less downtime than ${worse}: ${means}.`,
      );
    }),
    ...(more > 0 ? [`The report has ${plural(more, 'more difference')} in downtime.`] : []),
  ];
}

export const doubtLines = ({
  world,
  system,
  group,
  seed,
  outcome,
  reasons,
  replay,
}: CampaignFailure): string[] => [
  `- ${outcomeWords[outcome]}: ${world} ${system}, ${group}, seed ${seed}`,
  ...reasons
    .slice(0, 2)
    .flatMap(printableLines)
    .map((line) => `    ${line}`),
  ...(replay === undefined ? [] : [`    replay: ${replay}`]),
];

const printedMax = 10;

/** The end of a campaign, for a terminal. */
export function campaignConsole(data: CampaignReportData): string[] {
  const items = [
    ...data.bugs.map((bug) => [
      `- ${bugHeading(bug)}`,
      ...bugLines(bug).map((line) => `    ${line}`),
    ]),
    ...doubtsIn(data).map(doubtLines),
  ];
  return [
    '',
    `${campaignWord(data)}: ${campaignSentence(data)}`,
    ...[
      ...campaignNotes(data),
      ...trendSentences(data.trend, data.totals.runs > 0),
      ...campaignTotals(data),
    ].map((line) => `  ${line}`),
    ...items.slice(0, printedMax).flat(),
    ...(items.length > printedMax ? [`  and ${items.length - printedMax} more in the report`] : []),
    ...downtimeSentences(data).map((line) => `  ${line}`),
  ];
}
