/** Runs the variations of a simulated repro, for `replay` and `shrink`. */

import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { evidenceOf, verdictFor } from '../hunt/repro/evidence.ts';
import { preconditionsOf } from '../hunt/repro/preconditions.ts';
import { reachedEvents } from '../hunt/repro/shared-events.ts';
import type { SimulatedOptions } from '../hunt/run-simulated.ts';
import { narrowed, variationOf } from '../hunt/shrink/variations.ts';
import type { ReplayRun, ReproRuns } from './repro-runs.ts';
import { share } from './share.ts';

interface VariationOptions {
  /** With `variationOptions`. */
  readonly run: (spec: TestSpec) => Promise<SimulatedOutcome>;
  readonly onVariation?: ((number: number, of: number) => void) | undefined;
  readonly onRun?: ((number: number, outcome: SimulatedOutcome) => void) | undefined;
}

/** A server must start anew, but the process of stepped nodes serves test after test. */
export const variationOptions = ({ sim }: TestSpec): SimulatedOptions => ({
  findsPoints: true,
  usesCheckpoints: sim?.stepLoop !== undefined,
});

export async function runVariation(
  runs: ReproRuns,
  number: number,
  { run, onVariation, onRun }: VariationOptions,
): Promise<ReplayRun> {
  onVariation?.(number, runs.expected);
  const spec = variationOf(runs.repro, number);
  const outcome = await run(spec);
  onRun?.(number, outcome);
  const result = await resultOf(runs, outcome, run);
  const isHidden = outcome.verdict.kind === 'failed' && !runs.showsRecorded(outcome.verdict);
  const narrow = isHidden && runs.repro.calibration && narrowed(spec);
  return narrow ? { ...result, narrowed: await resultOf(runs, await run(narrow), run) } : result;
}

async function resultOf(
  runs: ReproRuns,
  outcome: SimulatedOutcome,
  run: VariationOptions['run'],
): Promise<ReplayRun> {
  const result = { verdict: verdictFor(runs.repro, outcome), ...evidenceOf(runs.repro, outcome) };
  const needed = preconditionsOf(runs.repro.calibration);
  if (needed.length === 0 || outcome.verdict.kind === 'undecided') return result;
  if (runs.showsRecorded(outcome.verdict)) return result;
  const events = runs.repro.calibration?.events;
  const reached = [
    ...(await runs.observer.reached(outcome, needed, run)),
    ...(events ? reachedEvents(events, outcome) : []),
  ];
  return { ...result, missing: needed.filter((one) => !reached.includes(one)) };
}

/** A suite of one repro, whose stored test has run. Rejects if a run does. */
export async function runVariations(
  runs: ReproRuns,
  options: VariationOptions & { readonly workers: number },
  mayStart: () => boolean,
): Promise<void> {
  const { workers } = options;
  await share(
    [runs],
    { workers, run: (_, number) => runVariation(runs, number, options) },
    mayStart,
  );
  if (runs.error !== undefined && runs.recurred === undefined) throw runs.error;
}
