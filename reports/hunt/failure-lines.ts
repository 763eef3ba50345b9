/** A failure of a hunt or a replay, in about ten lines. Its report has the rest. */

import { shellWord } from '#packages/core/shell-word';
import { plain, plural, shorten } from '../kit/text.ts';
import { explanationSummary } from '../verdict/evidence.ts';
import { failureTitle } from '../verdict/failure-title.ts';
import { entryOf } from './entries.ts';
import type { FailureRow as Failure } from './types.ts';

/** How large the repro is. */
export function reproSize({ unshrunk, amplified, faults, operations }: Failure): string {
  // The evidence may still name background faults.
  const size = `${plural(faults, faults === 0 ? 'injected fault' : 'fault')} and ${plural(operations, 'operation')}`;
  if (amplified === true) return `amplified to ${size} by repeating the faults before the failure`;
  return unshrunk === true ? `nothing was removed from its ${size}` : `shrunk to ${size}`;
}

export const reproductionText = ({ runs, failed }: NonNullable<Failure['again']>): string =>
  `reproduced in ${failed} of ${plural(runs, 'run')}`;

export const replayLine = ({ repro }: Failure): string => `npx dissent replay ${shellWord(repro)}`;

type Explained = Pick<
  Failure,
  | 'by'
  | 'invariant'
  | 'explanation'
  | 'headline'
  | 'evidence'
  | 'liveness'
  | 'logged'
  | 'stallSites'
  | 'advice'
>;

const titleOf = (failure: Explained): string =>
  failureTitle({ ...failure, name: failure.invariant });

/** For the moment at which a failure is found. Its evidence follows once it is shrunk. */
export function foundLine(failure: Failure): string {
  const { seed, signatures = [], trouble, repro } = failure;
  const name = shorten(signatures[0] ?? titleOf(failure), 100);
  return plain(`new failure in seed ${seed} (${name}); ${trouble ?? `saved: ${repro}`}`);
}

const unexplainedLinesMax = 6;

/** A failure has no `evidence` if the hunt ended before its report, or is of an older version. */
function evidenceOf(failure: Explained): readonly string[] {
  const { evidence, explanation, liveness = [], logged = [], by } = failure;
  if (evidence !== undefined) return evidence;
  const lines = explanation.split('\n');
  // The title of a crash quotes its first line.
  const isQuoted = by === 'crash' && explanationSummary(explanation) === lines[0];
  return [...lines.slice(Number(isQuoted)), ...liveness, ...logged].slice(0, unexplainedLinesMax);
}

function reproLines(failure: Failure): string[] {
  const { seed, repro, again } = failure;
  if (repro === '') return [`seed ${seed}`];
  const rate = again
    ? reproductionText(again)
    : 'calibrate it with `dissent shrink` before the fix';
  return [`seed ${seed}: ${reproSize(failure)}; ${rate}`, `replay: ${replayLine(failure)}`];
}

/** What went wrong and the steps that prove it, followed by `more`. */
export function explainedLines(
  failure: Explained,
  more: readonly (string | undefined)[],
): string[] {
  const { headline, advice = [], stallSites } = failure;
  const details = [
    ...evidenceOf(failure),
    stallSites && `the scheduler stalls at ${stallSites}`,
    ...advice,
    ...more,
  ].flatMap((line) => (line ? `  ${line}` : []));
  return [`✗ ${headline ?? titleOf(failure)}`, ...details].map(plain);
}

export function failureLines(failure: Failure): string[] {
  const { signatures = [], faultKinds, trouble, page } = failure;
  return explainedLines(failure, [
    signatures[0] && `signature: ${entryOf(signatures[0], faultKinds)}`,
    trouble,
    ...reproLines(failure),
    page && `report: ${page}`,
  ]);
}
