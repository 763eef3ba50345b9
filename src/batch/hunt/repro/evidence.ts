/**
 * Decides whether a passing simulated run of a repro is evidence of a fix. It is not if the run
 * could not have shown the failure, as when no fault took effect.
 */

import { gapsOfRun } from '#packages/core/claim';
import { gapTexts } from '#reports/kit/claim-text';
import { whyUnchecked } from '../../../run/analyze/claims.ts';
import type { Verdict } from '../../../run/analyze/verdict.ts';
import { confirming } from '../../../run/leads.ts';
import type { Outcome, SimulatedOutcome } from '../../../run/outcome.ts';
import { recordsOf } from '../../../run/rules/probes.ts';
import { claimsOfTest } from '../test-claims.ts';
import type { Repro } from './repro.ts';

/** Whether a run of a repro could have shown its failure. */
export interface ReplayEvidence {
  /** False if the run proves nothing by passing, as when no fault took effect. */
  readonly isEvidence: boolean;
  /** A defect of the set-up that kept the run from showing the failure, with its remedy. */
  readonly gap?: string | undefined;
}

/**
 * Returns the run's verdict, adjusted to the repro's failure:
 *
 * - A violated protocol rule without visible harm becomes a failure if it is the repro's rule.
 * - `idle`, which says that too few operations succeeded, becomes `passed` if the healed cluster
 *   served a write, unless a checker found the repro's failure. Only a checker needs the clients'
 *   own writes.
 */
export function verdictFor(
  { failure }: Repro,
  { verdict, probes = [] }: Outcome & Partial<Pick<SimulatedOutcome, 'probes'>>,
): Verdict {
  if (verdict.kind === 'undecided') return confirming(verdict, ({ name }) => name === failure.name);
  if (verdict.kind !== 'idle' || failure.by === 'checker') return verdict;
  const isWritable = recordsOf(probes, 'request').some(
    ({ isRead, outcome }) => !isRead && outcome === 'served',
  );
  return isWritable ? { kind: 'passed' } : verdict;
}

/**
 * Tells whether any fault of the run took effect, and whether the repro's failure was checked for.
 */
export function evidenceOf({ spec, failure }: Repro, outcome: Outcome): ReplayEvidence {
  // A known failure may have cut the run short.
  const { claims } = outcome.verdict.kind === 'failed' ? claimsOfTest({ spec, outcome }) : outcome;
  // Each claim records whether one kind of fault or one check was exercised.
  const injected = claims.filter(({ kind, mayBeChance }) => kind === 'fault' && !mayBeChance);
  const missed = gapsOfRun(injected);
  const isEvidence = spec.schedule.length === 0 || missed.length < injected.length;
  const gap = whyUnchecked(failure, claims) ?? (isEvidence ? undefined : gapTexts(missed)[0]);
  return { isEvidence, gap };
}

/** Whether the run would have been able to show the repro's failure. */
export const couldFail = ({ isEvidence, gap }: ReplayEvidence): boolean =>
  isEvidence && gap === undefined;

/**
 * Whether the run passed although it could have failed. Only such runs are evidence of a fix:
 * a known failure may have ended its run early.
 */
export const isFullPass = (run: ReplayEvidence & Pick<Outcome, 'verdict'>): boolean =>
  run.verdict.kind === 'passed' && couldFail(run);
