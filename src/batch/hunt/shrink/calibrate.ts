/**
 * Measures how often variations of a simulated test show its failure. The test and its
 * amplifications first race for a few failures at equal cost. The winner is then measured with
 * other seeds, because its rate in the race is biased upwards.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import { costOf } from '../generate/cost.ts';
import {
  type Amplified,
  type Calibration,
  calibrationRunsMax,
  partsOf,
} from '../repro/calibration.ts';
import type { Run } from '../runner.ts';
import { amplifications } from './amplify.ts';
import { withUpcoming } from './lookahead.ts';
import {
  repeatedMaxMs,
  type Varied,
  variationOf,
  withFormerFaults,
  withScriptOf,
} from './variations.ts';

/** Whether the test shows the failure. Undefined once time is up. */
type Fails = (spec: TestSpec, upcoming: readonly TestSpec[]) => Promise<boolean | undefined>;

type Contender = Pick<Calibration, 'amplified'>;

const failuresToWin = 3;

/** More would hardly lower the number of variations that a replay needs. */
export const failuresMeasured = 8;

/** Starting a cluster and the final phase, in the unit of `costOf`. */
const fixedCost = 200;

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

const runCost = (test: TestSpec): number =>
  fixedCost +
  costOf(test.operations ? { ...test, rate: test.operations.length / test.time } : test);

/** Each run goes to the contender that will then have cost the least. */
function* heats(repro: Varied, contenders: readonly Contender[], tried: number) {
  const next = (calibration: Contender, number: number, spent: number) => {
    const test = variationOf({ ...repro, calibration }, number);
    return { calibration, number, test, spent: spent + runCost(test) };
  };
  const queue = contenders.map((one) => next(one, calibrationRunsMax + tried + 1, 0));
  for (;;) {
    const heat = queue.reduce((a, b) => (b.spent < a.spent ? b : a));
    yield heat;
    queue[queue.indexOf(heat)] = next(heat.calibration, heat.number + 1, heat.spent);
  }
}

/**
 * Undefined if none failed. Once `isLate`, the leading contender wins. `tried`: the runs so far,
 * which an earlier race may have been among.
 */
export async function strongest(
  repro: Varied,
  contenders: readonly Contender[],
  fails: Fails,
  isLate: () => boolean,
  tried = 0,
): Promise<Contender | undefined> {
  const failures = new Map<Contender, number>();
  let [leading, most]: [Contender | undefined, number] = [undefined, 0];
  for (const [{ calibration, test }, upcoming] of withUpcoming(heats(repro, contenders, tried))) {
    const hasFailed = await fails(
      test,
      upcoming.map((one) => one.test),
    );
    if (hasFailed === undefined) break;
    const count = (failures.get(calibration) ?? 0) + Number(hasFailed);
    failures.set(calibration, count);
    if (count > most) [leading, most] = [calibration, count];
    if (most >= (isLate() ? 1 : failuresToWin)) break;
  }
  return leading;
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
    failed += Number(hasFailed);
    yield { ...calibration, runs, failed };
  }
}
