/**
 * Selects the tests in which a server sent a response that no rule of the adapter explains. A hunt
 * keeps the run folders of the first few, so that the user can inspect the response.
 */

import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { unexplainedIn } from '../../run/analyze/unexplained-response.ts';
import type { Verdict } from '../../run/analyze/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';

/**
 * The most runs with an unexplained response that a hunt keeps. A gap in the adapter's rules may
 * show in every test.
 */
export const unexplainedKeptMax = 3;

/**
 * Whether a test is inconclusive and has a response that no rule of the adapter explains. A test
 * that also failed has its own repro.
 */
export const isUnexplained = ({ verdict, history }: Outcome): boolean =>
  verdict.kind === 'undecided' && unexplainedIn(history) !== undefined;

/** Returns the command that replays a run folder. */
export const replayOf = (folder: string): string =>
  `dissent replay ${shellWord(shortPath(folder))}`;

/**
 * Appends the replay command to the reason of an inconclusive verdict. Other verdicts are
 * unchanged.
 */
export const withReplay = (verdict: Verdict, folder: string): Verdict =>
  verdict.kind === 'undecided'
    ? {
        ...verdict,
        reason: `${verdict.reason}; replay: ${replayOf(folder)}`,
      }
    : verdict;
