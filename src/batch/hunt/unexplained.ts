/** Keeps the first tests of a hunt in which a server sent a response that made no sense. */

import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { unexplainedIn } from '../../run/analyze/unexplained-response.ts';
import type { Verdict } from '../../run/analyze/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';

/** A gap in the adapter's rules may show in every test. */
export const unexplainedKeptMax = 3;

/** A test that also failed has its own repro. */
export const isUnexplained = ({ verdict, history }: Outcome): boolean =>
  verdict.kind === 'undecided' && unexplainedIn(history) !== undefined;

export const replayOf = (folder: string): string =>
  `dissent replay ${shellWord(shortPath(folder))}`;

export const withReplay = (verdict: Verdict, folder: string): Verdict =>
  verdict.kind === 'undecided'
    ? {
        ...verdict,
        reason: `${verdict.reason}; replay: ${replayOf(folder)}`,
      }
    : verdict;
