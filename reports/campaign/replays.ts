/** What became of the failures of earlier campaigns. */

import { plain, plural, shorten } from '../kit/text.ts';
import type { CampaignReportData, EarlierFailure } from './types.ts';

type Replays = Pick<CampaignReportData, 'replayed'>;

const statusWords: Readonly<Record<EarlierFailure['status'], string>> = {
  failed: 'still fails',
  inconclusive: 'is inconclusive',
  error: 'could not be replayed',
  'not-run': 'got no time',
  known: 'is a known failure now',
  passed: 'passes now',
};

const order = Object.keys(statusWords);

const shownMax = 10;

export const stillFailing = ({ replayed = [] }: Replays): number =>
  replayed.filter(({ status }) => status === 'failed').length;

/** The repros that make the campaign inconclusive. */
export const undecidedRepros = ({ replayed = [] }: Replays): number =>
  replayed.filter(({ status, exitCode }) => status !== 'failed' && exitCode !== 0).length;

/** Also those whose replay did not show that their bug is gone. */
export const stillOpen = ({ replayed = [] }: Replays): number =>
  replayed.filter(({ status }) => status !== 'passed' && status !== 'known').length;

function sentenceOf({
  system,
  signature,
  foundAt,
  status,
  exitCode,
  detail,
  replay,
}: EarlierFailure): string {
  const what = `The repro of ${system} from ${foundAt.slice(0, 10)}`;
  const named = signature === '' ? '' : ` (${shorten(signature, 200)})`;
  if (status === 'passed' || status === 'known') return `${what}${named} ${statusWords[status]}.`;
  // The detail of a failure has its signature.
  const subject = status === 'failed' ? what : what + named;
  const effect =
    status === 'failed' && exitCode === 0
      ? ' It does not affect the exit code, because other options, groups or an older release found it.'
      : status !== 'failed' && exitCode !== 0
        ? ' Campaigns are inconclusive until it passes or is deleted.'
        : '';
  return `${subject} ${statusWords[status]}: ${shorten(detail, 200)}.${effect} To replay it: ${replay}`;
}

/** Those that still fail come first. */
export function replaySentences({ replayed = [] }: Replays): string[] {
  const sorted = replayed.toSorted((a, b) => order.indexOf(a.status) - order.indexOf(b.status));
  const more = sorted.length - shownMax;
  return [
    ...sorted.slice(0, shownMax).map((one) => plain(sentenceOf(one))),
    ...(more > 0 ? [`campaign.json has the results of ${plural(more, 'more repro')}.`] : []),
  ];
}
