/** junit.xml of a campaign: one test case for each bug, and one for the campaign itself. */

import { bugHeading, bugLines, countsSentence } from '../bugs/text.ts';
import type { Bug } from '../bugs/types.ts';
import { type Case, junitSuite } from '../run/junit.ts';
import { campaignSentence, campaignWord, doubtLines, doubtsIn } from './text.ts';
import type { CampaignReportData } from './types.ts';

/** A bug fails or errs exactly if it affects the exit code. Its name is the same on every night. */
function bugCase(bug: Bug): Case {
  const { id, system, state, symptoms, isSeen, replay } = bug;
  const name = `${system}: ${symptoms[0] ?? bug.title} (${id})`;
  if (state === 'fixed') return { kind: 'passed', name };
  const counts = state === 'open' && (isSeen || Boolean(replay?.exitCode));
  const kind = !counts ? 'skipped' : isSeen || replay?.status === 'failed' ? 'failure' : 'error';
  return { kind, name, message: bugHeading(bug), text: bugLines(bug).join('\n') };
}

export function campaignJunit(data: CampaignReportData): string {
  const cases = data.bugs.map(bugCase);
  const message = `${campaignWord(data)}: ${campaignSentence(data)}`;
  const isExplained = data.valid === false && cases.some(({ kind }) => kind === 'failure');
  const [name, timeMs] = ['campaign', data.seconds * 1000];
  const text = doubtsIn(data).flatMap(doubtLines).join('\n');
  // A bug must not count twice, so this case fails only for another reason.
  const whole: Case =
    data.exitCode === 0 || isExplained
      ? { kind: 'passed', name, timeMs }
      : { kind: data.valid === false ? 'failure' : 'error', name, message, text, timeMs };
  return junitSuite(
    `dissent.chaos.${data.systems.join('-')}`,
    [...cases, whole],
    [message, countsSentence(data.bugs)],
  );
}
