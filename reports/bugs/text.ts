/** The counts and the words for bugs. Every report takes them from here, so that all agree. */

import { shellWord } from '#packages/core/shell-word';
import { grouped, plural, printableLines, shorten } from '../kit/text.ts';
import type { Bug, BugReplay, BugState, Occasion } from './types.ts';

/** A bug that ended on an earlier night needs no attention, and is not counted. */
export const isCounted = ({ state, isCurrent }: Bug): boolean => state === 'open' || isCurrent;

/** `new` counts the open bugs that are new or have returned. */
export function bugCounts(bugs: readonly Bug[]): Readonly<Record<BugState | 'new', number>> {
  const count = (wanted: BugState): number =>
    bugs.filter((bug) => bug.state === wanted && isCounted(bug)).length;
  return {
    open: count('open'),
    new: bugs.filter(({ change }) => change !== undefined).length,
    fixed: count('fixed'),
    known: count('known'),
    gone: count('gone'),
  };
}

/** `Bugs: 2 open (1 new), 1 fixed, 0 known.` */
export function countsSentence(bugs: readonly Bug[]): string {
  const { open, fixed, known, gone, new: fresh } = bugCounts(bugs);
  const parts = [
    `${grouped(open)} open${fresh > 0 ? ` (${grouped(fresh)} new)` : ''}`,
    `${grouped(fixed)} fixed`,
    `${grouped(known)} known`,
    ...(gone > 0 ? [`${grouped(gone)} gone`] : []),
  ];
  return `Bugs: ${parts.join(', ')}.`;
}

/** Whether a test or a replay of the latest night has failed because of this open bug. */
export const isFailing = ({ state, isSeen, replay }: Bug): boolean =>
  state === 'open' && (isSeen || replay?.status === 'failed');

export const stateWord = ({ state, change }: Bug): string => change ?? state;

/** `new: small-raft: Invariant violated: up-to-date-vote`. */
export const bugHeading = (bug: Bug): string =>
  shorten(
    printableLines(`${stateWord(bug)}: ${shorten(bug.system, 80)}: ${bug.title}`)[0] ?? '',
    300,
  );

const occasionText = ({ at, version }: Occasion): string =>
  `${at.slice(0, 10)}${version === undefined ? '' : ` (version ${version.slice(0, 8)})`}`;

function seenSentence({ tests, symptoms, foundBy, firstSeen, lastSeen }: Bug): string {
  const [first, last] = [occasionText(firstSeen), occasionText(lastSeen)];
  const often =
    tests === 0
      ? ''
      : ` in ${symptoms.length > 1 && tests > 1 ? 'at least ' : ''}${plural(tests, 'test')}`;
  const more = foundBy.length > 1 ? ` and ${foundBy.length - 1} more` : '';
  const by = foundBy.length === 0 ? '' : `, by: ${foundBy[0]}${more}`;
  return `Seen${often} ${first === last ? `on ${last}` : `from ${first} to ${last}`}${by}.`;
}

const replayWords: Readonly<Record<BugReplay['status'], string>> = {
  failed: 'still fails',
  inconclusive: 'is inconclusive',
  error: 'could not be replayed',
  'not-run': 'got no time',
  known: 'is a known failure now',
  passed: 'passes now',
};

function replaySentence({ status, exitCode, detail }: BugReplay, { state, isSeen }: Bug): string {
  const outcome = `Its earlier repro ${replayWords[status]}`;
  if (status === 'passed' || status === 'known')
    return state !== 'open'
      ? `${outcome}.`
      : `${outcome}, but not every repro has passed with the options that found it.`;
  const effect =
    status === 'failed'
      ? exitCode === 0 &&
        !isSeen &&
        'It does not affect the exit code, because no campaign with these options and groups is known to have found it.'
      : exitCode !== 0 && 'Campaigns are inconclusive until it passes or is deleted.';
  return `${outcome}: ${shorten(detail, 200)}.${effect ? ` ${effect}` : ''}`;
}

function stateSentence(bug: Bug): string | undefined {
  const { state, ended, known, replay, isCurrent } = bug;
  if (state === 'fixed' && ended) return `Fixed on ${occasionText(ended)}: its repros pass.`;
  if (known !== undefined) return `It is listed as known in ${known}.`;
  if (replay !== undefined) return replaySentence(replay, bug);
  if (state === 'gone') return 'No replay has confirmed a fix.';
  return isCurrent || state !== 'open' ? undefined : 'It has not been tested enough since.';
}

const symptomsShown = 8;

/** The history and the symptoms of a bug, in printable lines. */
export function bugFacts(bug: Bug): string[] {
  const { symptoms } = bug;
  const [signature, ...others] = symptoms.slice(0, symptomsShown);
  if (symptoms.length > symptomsShown) others.push(`${symptoms.length - symptomsShown} more`);
  return [
    [seenSentence(bug), stateSentence(bug) ?? []].flat().join(' '),
    bug.change === 'returned' &&
      'It had ended, so this may be another bug with the same signature.',
    signature && `Signature: ${signature}`,
    others.length > 0 && `Other symptoms: ${others.join('; ')}`,
  ].flatMap((line) => (line ? printableLines(line) : []));
}

/** The evidence matters only while the bug is open. */
export const bugEvidence = ({ state, evidence }: Bug): string[] =>
  state === 'open' ? evidence.flatMap(printableLines) : [];

export const replayCommand = ({ repro }: Bug): string | undefined =>
  repro === undefined ? undefined : `npx dissent replay ${shellWord(repro)}`;

/** Everything below the heading, as plain text. */
export function bugLines(bug: Bug): string[] {
  const command = replayCommand(bug);
  return [
    ...bugEvidence(bug),
    ...bugFacts(bug),
    ...(command === undefined ? [] : printableLines(`replay: ${command}`)),
  ];
}
