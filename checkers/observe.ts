/** What checkers say about the evidence behind their verdicts. */

import type { History } from '#packages/core/history/operation';
import {
  isObservation,
  type Miss,
  missed,
  type Observation,
  observed,
} from '#packages/core/observation';
import type { Checker, CheckResult, ShippedChecker } from './checker.ts';

type Observe = ShippedChecker['observationIn'];

const remedy = 'raise --time or --rate, or use fewer faults';

/** A checker that needs evidence is inconclusive without it, so a valid result may lack it. */
const nothingToCheck = (label: string): Miss => ({
  cause: `no ${label}`,
  remedy,
  isOptional: true,
});

/** For a checker whose result counts what it compared in `field`. */
export const counted =
  (field: string, label: string, ifNone = nothingToCheck(label)): Observe =>
  (result) =>
    observed({ [label]: Number(result[field] ?? 0) }, ifNone);

/** For a checker that reads every successful operation. */
export const successes =
  (label: string): Observe =>
  (_, history) => {
    let count = 0;
    for (const { type } of history) if (type === 'ok') count += 1;
    return observed(
      { [label]: count },
      { ...nothingToCheck(label), cause: 'no operation succeeded' },
    );
  };

/** All that is known about a user's checker that states no observation. */
export const givenOperations = successes('successful operations given to it');

export function observationOf(
  checker: Checker,
  result: CheckResult,
  history: History,
): Observation {
  if (result.valid === 'unknown') {
    const cause = result.reason ?? `${checker.name} is unknown`;
    const needsMore = result.provesNothing === true || checker.judges === 'run';
    return missed({ cause, remedy: needsMore ? remedy : 'remove that cause, and test again' });
  }
  // A user's checker may have another use for that field.
  const own = isObservation(result.observation)
    ? result.observation
    : (checker.observationIn ?? givenOperations)(result, history);
  return result.valid === false && own.kind === 'missed'
    ? { kind: 'observed', counts: { anomalies: result.anomalies?.length || 1 } }
    : own;
}
