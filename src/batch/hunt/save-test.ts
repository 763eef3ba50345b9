/** Saves the failure of a simulated test that no hunt has generated, as a hunt saves its own. */

import { differingEffect } from '../../run/loop/differing-effect.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { programSimulatorOf, systems } from '../../systems/index.ts';
import { type HuntFailure, noCounts } from '../formats/hunt-result.ts';
import { Workers } from '../worker/workers.ts';
import type { Attempt, Origin } from './attempt.ts';
import { huntDefaults } from './hunt.ts';
import { knownFailuresOf } from './known/file.ts';
import { type KnownFailure, newSymptoms } from './known/match.ts';
import { OpenBugs } from './open-bugs.ts';
import type { HuntLimits } from './run-hunt.ts';
import { saveSimulated } from './save-simulated.ts';
import type { HuntSubject } from './subject.ts';
import { Triage } from './triage.ts';

/**
 * The time limit for checking that a test is deterministic in the step loop, the scheduler of
 * stepped nodes that can trace source lines. Its execution differs there, and a broken node may
 * become ever slower, which must not delay the repro for long.
 */
const variantTimeoutMs = 30_000;

/**
 * Returns the test itself. If the node is a module that is deterministic in the step loop, it also
 * returns a variant for that loop, which can trace source lines.
 */
async function variantsOf(spec: TestSpec, stop: AbortSignal | undefined): Promise<TestSpec[]> {
  if (!programSimulatorOf(spec.system)?.loop?.isModule) return [spec];
  const stepLoop = { isolated: false };
  const signal = AbortSignal.any([AbortSignal.timeout(variantTimeoutMs), ...(stop ? [stop] : [])]);
  // An error means that there is no variant: some modules start only in the simulated runtime.
  const isDeterministic = await differingEffect(spec, stepLoop, { signal }).then(
    (effect) => effect === undefined && !signal.aborted,
    () => false,
  );
  return isDeterministic
    ? [spec, { ...spec, sim: { ...(spec.sim ?? defaultSimOptions), stepLoop } }]
    : [spec];
}

const signatureOf = (attempt: Attempt | undefined): string | undefined =>
  attempt && newSymptoms(attempt.verdict)[0]?.signature;

type Options = Pick<HuntLimits, 'out' | 'shrinkBudgetMs' | 'signal' | 'onFailure'> & {
  readonly knownFailures: readonly KnownFailure[];
  /** The name of the repro, without `.repro.json`. */
  readonly stem?: string;
};

const subjectOf = ({ system }: TestSpec) => ({ system, systemFile: systems.get(system)?.file });

/** Saves the failure of the last test that fails like the first. */
async function saveAmong(
  subject: HuntSubject,
  tests: readonly Origin[],
  options: Options,
  openBugsOf?: (workers: Workers) => OpenBugs,
): Promise<HuntFailure | undefined> {
  const { knownFailures } = options;
  const limits = { ...huntDefaults, ...options };
  await using workers = new Workers(1, options.signal, { waitsForIo: true });
  const attempts = await workers.call('runAttempts', subject, tests, { knownFailures });
  const tried = attempts.findLast((one) => signatureOf(one) === signatureOf(attempts[0]));
  const triage = new Triage({
    ...limits,
    world: {
      save: (attempt: Attempt<SimulatedOutcome>, request) =>
        saveSimulated(attempt, request, workers, limits),
      openBugs: openBugsOf?.(workers),
    },
    workers: workers.count,
    leftSeconds: () => Infinity,
    onProgress: () => undefined,
  });
  return tried && (await triage.take(tried, noCounts, 0))?.failures[0];
}

/**
 * Simulates one test, and saves its failure as a hunt would. Resolves with undefined if the test
 * shows no failure, or only known ones.
 */
export async function saveFailedTest(
  spec: TestSpec,
  options: Omit<Options, 'knownFailures'>,
): Promise<HuntFailure | undefined> {
  const { system, seed } = spec;
  const knownFailures = knownFailuresOf([system], undefined);
  const tests = (await variantsOf(spec, options.signal)).map((one) => ({ seed, spec: one }));
  return saveAmong(subjectOf(spec), tests, { ...options, knownFailures });
}

/**
 * Like `saveFailedTest`, for a test that is derived from a repro. If the failure is an open bug, it
 * resolves with the project's repro instead.
 */
export function saveNextFailure(
  test: { readonly seed: number; readonly spec: TestSpec },
  options: Options,
): Promise<HuntFailure | undefined> {
  const subject = { ...subjectOf(test.spec), systemOptions: test.spec.systemOptions };
  const { knownFailures } = options;
  return saveAmong(
    subject,
    [test],
    options,
    (workers) =>
      new OpenBugs(subject, 'sim', {
        run: (spec) => workers.call('runCandidate', spec, { knownFailures }),
        runsPerCandidate: 1,
      }),
  );
}
