/**
 * Measures how often variations of a simulated test show its failure. The test and its
 * amplifications first race for a few failures (race.ts). The winner is then measured with
 * other seeds, because its rate in the race is biased upwards.
 */

import { BadInput } from '#packages/core/errors';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { algorithmOf } from '../../../systems/index.ts';
import { scaleOf } from '../generate/cost.ts';
import {
  type Amplified,
  type Calibration,
  calibrationRunsMax,
  partsOf,
} from '../repro/calibration.ts';
import { commonTo, type Scenario, withRun } from '../repro/preconditions.ts';
import type { Run } from '../runner.ts';
import { drawTest } from '../strategies.ts';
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
 * Whether the test shows the failure; `inconclusive` if a replay would not count its run as a pass
 * either. Undefined once time is up.
 */
export type Fails = (
  spec: TestSpec,
  upcoming: readonly TestSpec[],
) => Promise<boolean | 'inconclusive' | undefined>;

export type Contender = Pick<Calibration, 'amplified'>;

/** More would hardly lower the number of variations that a replay needs. */
export const failuresMeasured = 8;

/**
 * The test as it is, and its former and repeated faults with its script and with the full workload.
 */
export function contendersOf(smallest: Run, unshrunk: Amplified): Contender[] {
  const { spec } = smallest;
  const clients = Math.max(unshrunk.clients, spec.nodes);
  const larger = [
    withFormerFaults(spec, unshrunk),
    ...amplifications(smallest, repeatedMaxMs).slice(-2),
  ];
  const tests = [
    ...larger.map((test) => ({ ...test, clients })),
    ...larger.map((test) => withScriptOf(spec, test)),
  ];
  return [{}, ...tests.map((test) => ({ amplified: partsOf(test) }))];
}

/**
 * The faults and the load of the tests that a hunt generates with only this test's kinds of fault.
 * A hunt stops at its first failure, which may be one of the rarest ways to reach the bug.
 */
export function generatorOf(spec: TestSpec): ((seed: number) => Contender) | undefined {
  const nemesis = [...new Set(spec.schedule.map(({ fault }) => fault.kind))];
  // A built-in algorithm's faults must fit the options that are generated with them.
  if (nemesis.length === 0 || algorithmOf(spec.system) !== undefined) return undefined;
  const subject = {
    ...pickFields(spec, ['system', 'systemFile', 'systemOptions', 'workload', 'nodes']),
    ...withoutUndefined(pickFields(spec, ['workloadFile', 'faultFiles', 'regions'])),
    // Large values at another rate could overload a correct server.
    ...('valueSize' in spec.workloadOptions && { rate: spec.rate }),
    nemesis,
  };
  const { operations: _, ...parts } = partsOf(spec);
  return (seed) => {
    // A large test would hold up the generator's turns.
    let small = seed;
    while (scaleOf(small) > 1) small += calibrationRunsMax + 1;
    try {
      const { time, schedule, clients, rate } = drawTest(subject, small);
      return { amplified: { ...parts, time, schedule, clients, rate } };
    } catch (error) {
      // An edited repro may have faults or a workload that no hunt would combine.
      if (error instanceof BadInput) return {};
      throw error;
    }
  };
}

/** Continues the measurement of `calibration`, and yields it after each run. `reached` tells the scenarios of the latest run. */
export async function* measured(
  repro: Varied,
  calibration: Calibration,
  fails: Fails,
  reached?: (wanted: readonly Scenario[]) => Promise<Scenario[]>,
): AsyncGenerator<Calibration> {
  let { runs, failed, scenarios } = calibration;
  const tests = Array(calibrationRunsMax)
    .keys()
    .drop(runs)
    .map((i) => variationOf({ ...repro, calibration }, i + 1));
  for (const [test, upcoming] of withUpcoming(tests)) {
    const hasFailed = failed < failuresMeasured ? await fails(test, upcoming) : undefined;
    if (hasFailed === undefined) return;
    runs += 1;
    failed += Number(hasFailed === true);
    if (scenarios && reached)
      scenarios = withRun(scenarios, await reached(commonTo(scenarios)), hasFailed === true);
    yield { ...calibration, runs, failed, ...(scenarios && { scenarios }) };
  }
}
