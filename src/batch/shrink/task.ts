/** What the two worlds of `dissent shrink` share. */

import { Undecided } from '#packages/core/errors';
import { plural } from '#reports/kit/text';
import { failureTitle } from '#reports/verdict/failure-title';
import { isSameFailure, symptomsIn } from '../../run/analyze/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';
import { type KnownFailure, showing } from '../hunt/known/match.ts';
import type { Repro } from '../hunt/repro/repro.ts';
import type { RealOptions } from '../hunt/run-real.ts';

export interface ShrinkTask extends Omit<RealOptions, 'words'> {
  readonly signal: AbortSignal;
  readonly knownFailures: readonly KnownFailure[];
  readonly workers: number;
  readonly runsPerCandidate: number;
  /** The remaining time. */
  leftMs(): number;
  onProgress(phase: string, runs: number): void;
}

/** The outcome, reported by the repro's failure. Undefined if it does not show that. */
export function showingRecorded<O extends Outcome>({ failure }: Repro, outcome: O): O | undefined {
  // Signatures change with line numbers, and a repro may have none.
  const alike = symptomsIn(outcome.verdict).find((one) =>
    isSameFailure({ kind: 'failed', ...one }, failure),
  );
  return showing(failure.signature, outcome) ?? showing(alike?.signature, outcome);
}

/** `first`: the outcome of the stored test. */
export function noLongerFails(
  { failure }: Repro,
  runs: number,
  first: Outcome | undefined,
): Undecided {
  const others = (first ? symptomsIn(first.verdict) : []).map(({ signature, known }) =>
    known ? `${signature} (known)` : signature,
  );
  return new Undecided(
    [
      `the recorded failure (${failureTitle(failure)}) did not occur in ${plural(runs, 'run')}, so the repro is unchanged.`,
      ...(others.length > 0 ? [`The stored test shows ${others.join('; ')}.`] : []),
      ...(first?.verdict.kind === 'undecided'
        ? [`The stored test is inconclusive: ${first.verdict.reason}`]
        : []),
      'next: shrink it with a build that has the bug',
    ].join('\n'),
  );
}
