/** Saves the failure of a simulated test that no hunt has generated, as a hunt saves its own. */

import { differingEffect } from '../../run/loop/differing-effect.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { programSimulatorOf, systems } from '../../systems/index.ts';
import { type HuntFailure, noCounts } from '../formats/hunt-result.ts';
import { Workers } from '../worker/workers.ts';
import type { Attempt } from './attempt.ts';
import { huntDefaults } from './hunt.ts';
import { knownFailuresOf } from './known/file.ts';
import { newSymptoms } from './known/match.ts';
import type { HuntLimits } from './run-hunt.ts';
import { saveSimulated } from './save-simulated.ts';
import { Triage } from './triage.ts';

/**
 * The step loop has another execution, in which a broken node may become ever slower. Its source
 * lines must not delay the repro for longer.
 */
const variantPatienceMs = 30_000;

/** Returns the test, and for a module that repeats also in the step loop, which can trace it. */
async function variantsOf(spec: TestSpec, stop: AbortSignal | undefined): Promise<TestSpec[]> {
  if (!programSimulatorOf(spec.system)?.loop?.isModule) return [spec];
  const stepLoop = { isolated: false };
  const signal = AbortSignal.any([AbortSignal.timeout(variantPatienceMs), ...(stop ? [stop] : [])]);
  // A module may start only in the simulated runtime.
  const repeats = await differingEffect(spec, stepLoop, { signal }).then(
    (effect) => effect === undefined && !signal.aborted,
    () => false,
  );
  return repeats
    ? [spec, { ...spec, sim: { ...(spec.sim ?? defaultSimOptions), stepLoop } }]
    : [spec];
}

const signatureOf = (attempt: Attempt | undefined): string | undefined =>
  attempt && newSymptoms(attempt.verdict)[0]?.signature;

/**
 * Simulates one test, and saves its failure as a hunt would. Resolves with undefined if the test
 * shows no failure, or only known ones.
 */
export async function saveFailedTest(
  spec: TestSpec,
  options: Pick<HuntLimits, 'out' | 'shrinkBudgetMs' | 'signal' | 'onFailure'>,
): Promise<HuntFailure | undefined> {
  const { system, seed } = spec;
  const subject = { system, systemFile: systems.get(system)?.file };
  const knownFailures = knownFailuresOf([system], undefined);
  const limits = { ...huntDefaults, ...options, knownFailures };
  await using workers = new Workers(1, options.signal, true);
  const tests = (await variantsOf(spec, options.signal)).map((one) => ({ seed, spec: one }));
  const attempts = await workers.call('runAttempts', subject, tests, { knownFailures });
  const tried = attempts.findLast((one) => signatureOf(one) === signatureOf(attempts[0]));
  const triage = new Triage({
    ...limits,
    world: {
      save: (attempt: Attempt<SimulatedOutcome>, request) =>
        saveSimulated(attempt, request, workers, limits),
    },
    workers: workers.count,
    leftSeconds: () => Infinity,
    onProgress: () => undefined,
  });
  return tried && (await triage.take(tried, noCounts, 0))?.failures[0];
}
