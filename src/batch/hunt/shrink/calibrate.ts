/**
 * Measures how often variations of a simulated repro show its failure. A variation is a similar
 * test with another seed and timing, and this rate tells a replay how many of them must pass after
 * a fix.
 *
 * The shrunk test and some larger (amplified) versions of it first compete for a few failures
 * (race.ts). The winner is then measured with other seeds, because its rate in the race is biased
 * upwards. A script is a test's list of written operations, and an episode is a test of stepped
 * nodes that is a list of actions.
 */

import { BadInput } from '#packages/core/errors';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { algorithmOf } from '../../../systems/index.ts';
import { scaleOf } from '../generate/cost.ts';
import { showing } from '../known/match.ts';
import {
  type Amplified,
  type Calibration,
  calibrationRunsMax,
  partsOf,
} from '../repro/calibration.ts';
import { evidenceOf, isFullPass, verdictFor } from '../repro/evidence.ts';
import { commonTo, type Scenario, scenarios, withRun } from '../repro/preconditions.ts';
import type { Repro } from '../repro/repro.ts';
import { isOrdinary, ScenarioObserver, type Simulate } from '../repro/scenario-observer.ts';
import { EventCollector, eventsOf } from '../repro/shared-events.ts';
import type { Run } from '../runner.ts';
import { drawTest } from '../strategies.ts';
import { faultlessTest } from '../without-faults.ts';
import { amplifications } from './amplify.ts';
import { withUpcoming } from './lookahead.ts';
import {
  repeatedMaxMs,
  type Varied,
  variationOf,
  withFormerFaults,
  withScriptOf,
} from './variations.ts';

/**
 * Runs a test, and resolves with whether it shows the failure. The result is `inconclusive` if a
 * replay would not count the run as a pass either, and undefined once time is up.
 */
export type Fails = (
  spec: TestSpec,
  upcoming: readonly TestSpec[],
) => Promise<boolean | 'inconclusive' | undefined>;

/**
 * Runs a test, or resolves with undefined once time is up. The `upcoming` tests follow if this one
 * passes, and may be started in parallel.
 */
export type RunAhead = (
  spec: TestSpec,
  upcoming: readonly TestSpec[],
) => Promise<SimulatedOutcome | undefined>;

/** Returns a `Fails` that runs tests with `run`, and looks for the repro's failure. */
export const failsIn =
  (repro: Repro, run: RunAhead): Fails =>
  async (spec, upcoming) => {
    const outcome = await run(spec, upcoming);
    if (outcome === undefined) return undefined;
    if (outcome.verdict.kind === 'failed')
      return showing(repro.failure.signature, outcome) !== undefined;
    const result = { verdict: verdictFor(repro, outcome), ...evidenceOf(repro, outcome) };
    return isFullPass(result) ? false : 'inconclusive';
  };

/** A test that competes in the race: an amplified test, or `{}` for the repro's own. */
export type Contender = Pick<Calibration, 'amplified'>;

/**
 * A calibration ends after this many failures. More would hardly lower the number of variations
 * that a replay needs.
 */
export const failuresMeasured = 8;

/**
 * Returns the contenders of the race: the shrunk test itself, and larger tests that have its faults
 * from before shrinking, or repetitions of its faults. Each larger test enters twice: with the full
 * workload, and with the shrunk script.
 */
export function contendersOf(smallest: Run, unshrunk: Amplified): Contender[] {
  const { spec } = smallest;
  // An episode needs no amplification, because each of its variations is already a search.
  if (spec.episode) return [{}];
  const clients = Math.max(unshrunk.clients, spec.nodes);
  const larger = [
    withFormerFaults(spec, unshrunk, relevantKinds(spec, unshrunk)),
    ...amplifications(smallest, repeatedMaxMs).slice(-2),
  ];
  const tests = [
    ...larger.map((test) => ({ ...test, clients })),
    ...larger.map((test) => withScriptOf(spec, test)),
  ];
  return [{}, ...tests.map((test) => ({ amplified: partsOf(test) }))];
}

/**
 * Returns the fault kinds that larger tests may have. These are the shrunk test's, since other
 * kinds lead to other bugs. If it has only slow links, the original partitions count too: a rare
 * timing can stand in for a partition, and shrinking then removes the faults that make the failure
 * likely.
 */
function relevantKinds({ schedule }: TestSpec, unshrunk: Amplified): string[] {
  const entries = schedule.every(({ fault }) => fault.kind === 'slow-link')
    ? unshrunk.schedule.filter(({ fault }) => ['partition', 'slow-link'].includes(fault.kind))
    : schedule;
  return [...new Set(entries.map(({ fault }) => fault.kind))];
}

/**
 * Returns a generator of further contenders, which have the faults and the load of a hunt's tests
 * with only this test's kinds of fault. A hunt stops at its first failure, which may be one of the
 * rarest ways to reach the bug.
 */
export function generatorOf(
  spec: TestSpec,
  unshrunk: Amplified,
): ((seed: number) => Contender) | undefined {
  const nemesis = relevantKinds(spec, unshrunk);
  // A built-in algorithm gets no generator, because its faults must fit the options that are
  // generated with them.
  if (nemesis.length === 0 || algorithmOf(spec.system) !== undefined || spec.episode)
    return undefined;
  const subject = {
    ...pickFields(spec, ['system', 'systemFile', 'systemOptions', 'workload', 'nodes']),
    ...withoutUndefined(pickFields(spec, ['workloadFile', 'faultFiles', 'regions'])),
    // With large values the request rate is kept, because another rate could overload a correct
    // server.
    ...('valueSize' in spec.workloadOptions && { rate: spec.rate }),
    nemesis,
  };
  const { operations: _, ...parts } = partsOf(spec);
  return (seed) => {
    // Seeds of large tests are skipped, because their cost would leave the generator few runs.
    let smallSeed = seed;
    while (scaleOf(smallSeed) > 1) smallSeed += calibrationRunsMax + 1;
    try {
      const { time, schedule, clients, rate, episode } = drawTest(subject, smallSeed);
      return episode ? {} : { amplified: { ...parts, time, schedule, clients, rate } };
    } catch (error) {
      // An edited repro may have faults or a workload that no hunt would combine.
      if (error instanceof BadInput) return {};
      throw error;
    }
  };
}

/** Continues the measurement of `calibration`, and yields it after each run. */
export async function* measured(
  repro: Varied,
  calibration: Calibration,
  fails: Fails,
): AsyncGenerator<Calibration> {
  let { runs, failed } = calibration;
  const tests = Array(calibrationRunsMax)
    .keys()
    .drop(runs)
    .map((i) => variationOf({ ...repro, calibration }, i + 1));
  for (const [test, upcoming] of withUpcoming(tests)) {
    const hasFailed = failed < failuresMeasured ? await fails(test, upcoming) : undefined;
    if (hasFailed === undefined) return;
    runs += 1;
    failed += Number(hasFailed === true);
    yield { ...calibration, runs, failed };
  }
}

/**
 * Returns the time just before the first sign of a failure, or before the end of a run without one.
 */
function healthyUntilMs({ verdict, evidence, ends, endNs }: SimulatedOutcome): number {
  const livenessFailureNs = (verdict.kind === 'failed' && verdict.duringNs) || [];
  const signsNs = [endNs, ...livenessFailureNs, ...ends.map(({ timeNs }) => timeNs)];
  return Math.min(evidence?.untilMs ?? Infinity, Math.min(...signsNs) / 1e6) - 1;
}

/**
 * The searches of a replay are this many times as long as the longest that a failing variation has
 * needed. That changes no measured run, and leaves room for an edit that makes the bug rarer.
 */
const searchMargin = 2;

/**
 * Measures as `measured` does, and also records the scenarios and events that the runs reached.
 * `run` must set the option `findsPoints`, which collects the events. Neither is recorded for a
 * built-in algorithm, because its repro fixes its thresholds and timeouts.
 */
export async function* calibrations(
  repro: Repro,
  given: Calibration,
  run: RunAhead,
  simulate: Simulate,
): AsyncGenerator<Calibration> {
  if (algorithmOf(repro.spec.system)) return yield* measured(repro, given, failsIn(repro, run));
  const start: Calibration =
    given.scenarios && given.events ? given : { amplified: given.amplified, runs: 0, failed: 0 };
  const observer = new ScenarioObserver(repro.spec);
  const events = new EventCollector(start.events);
  let groups = start.scenarios ?? [];
  let mostEpisodes = 0;
  const observed: RunAhead = async (spec, upcoming) => {
    const outcome = await run(spec, upcoming);
    if (outcome === undefined) return undefined;
    const hasFailed = showing(repro.failure.signature, outcome) !== undefined;
    if (hasFailed && groups.every(({ failed }) => failed === 0)) {
      // A control run without faults tells the program's routine events from the bug's effects,
      // even if every variation fails.
      const control = await simulate(faultlessTest(spec));
      events.add(control, healthyUntilMs(control));
    }
    if (hasFailed) mostEpisodes = Math.max(mostEpisodes, outcome.explored?.episodes ?? 0);
    if (hasFailed) events.addFailed(outcome);
    else events.add(outcome, isOrdinary(outcome) ? Infinity : 0);
    // If a run failed without any election, its failure did not need a fault that outlasts the
    // election timeout.
    const isIncidental = (one: Scenario) =>
      one === 'election-timeout' && hasFailed && !outcome.elections;
    const wanted = commonTo(groups, scenarios).filter((one) => !isIncidental(one));
    const reached = await observer.reached(outcome, wanted, simulate);
    groups = withRun(groups, [...reached, ...eventsOf(outcome).keys()], hasFailed);
    return outcome;
  };
  for await (const calibration of measured(repro, start, failsIn(repro, observed))) {
    const episodes = start.runs > 0 ? start.episodes : searchMargin * mostEpisodes;
    yield {
      ...calibration,
      ...(episodes && { episodes }),
      scenarios: groups,
      events: events.shared,
    };
  }
}
