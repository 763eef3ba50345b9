/** What makes two failures one bug. */

import { protocolRules } from '#checkers/protocol/all';
import {
  anomalyIdentity,
  type FailureIdentity,
  needsFaults,
} from '#packages/core/failure-identity';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';

/** Unrelated bugs crash at the same line of such a file. */
const helperFile =
  /(?<![a-z])(?:assert|check|error|fatal|helper|invariant|logg|must|panic|util|option\.rs|result\.rs)/i;

/** The place of a crash, whose message may vary; otherwise the signature. */
export const bugOf = ({ place, signature }: FailureIdentity): string =>
  place !== undefined && !helperFile.test(place) ? `crash at ${place}` : signature;

/**
 * Whether the failure is a violated invariant, which is closer to the cause than what follows it.
 */
export const isInvariant = (one?: FailureIdentity): boolean => one?.detector === 'invariant';

/** Whether a checker found the failure. */
export const isAnomaly = (one?: FailureIdentity): boolean => one?.detector === 'checker';

/** Whether the failure is an anomaly or a stall, which says little about its cause. */
export const isVague = (one: FailureIdentity): boolean => needsFaults(one) && !isInvariant(one);

const isOutage = ({ detector, rule }: FailureIdentity): boolean =>
  detector === 'liveness' && rule.endsWith('-serves');

/**
 * Whether two vague failures are one symptom. An outage is named after the check that came upon it,
 * and an anomaly without a class may be of any.
 */
const isSameSymptom = (...pair: readonly [FailureIdentity, FailureIdentity]): boolean =>
  pair.every(isOutage) ||
  (pair.every((one) => isAnomaly(one) && one.rule === 'linearizable') &&
    pair.some(({ anomaly }) => anomaly === 'nonlinearizable'));

/** An anomaly of old data, under the name that the checkers of the history give it. */
function inHistory(one: FailureIdentity): FailureIdentity {
  const { rule, anomaly } = one;
  if (rule !== 'old-data-survives' || anomaly === undefined) return one;
  return anomalyIdentity(anomaly === 'lost-write' ? 'lost-writes' : 'linearizable', anomaly);
}

const isAmong = ({ signature }: FailureIdentity, all: readonly FailureIdentity[]): boolean =>
  all.some((one) => one.signature === signature);

/**
 * Whether the first failure of a test is a symptom of a saved failure. An anomaly that the reads of
 * old data found may be any of the test's, since the history has several names for it.
 */
export function showsSame(
  saved: readonly FailureIdentity[],
  tried: readonly FailureIdentity[],
): boolean {
  const [known, shown] = [saved.map(inHistory), tried.map(inHistory)];
  const [[main], [first]] = [known, shown];
  if (main === undefined || first === undefined) return false;
  if (isAmong(first, known) || isSameSymptom(first, main)) return true;
  const isOfOldData = main !== saved[0];
  return isOfOldData && isAnomaly(first) && isAmong(main, shown);
}

/** The name of the protocol rule, if the failure violates one. */
export const protocolRuleOf = (one?: FailureIdentity): string | undefined =>
  one && isInvariant(one) && protocolRules.has(one.rule) ? one.rule : undefined;

const invariantsOfOneNode = ['monotone-term', 'promise-respected'];

/**
 * Whether it names a wrong step of one node, even after another error. Acknowledgements do not:
 * they depend on a log that an earlier wrong step may have damaged.
 */
const isWrongStep = (one: FailureIdentity): boolean =>
  (isInvariant(one) && invariantsOfOneNode.includes(withoutInvariantId(one.rule))) ||
  protocolRuleOf(one)?.startsWith('acknowledged-') === false;

/**
 * If a test's first failure is an invariant that only shows harm, returns the wrong protocol step
 * among its other failures, which explains it.
 */
export function wrongStepBehind([first, ...others]: readonly FailureIdentity[]):
  | FailureIdentity
  | undefined {
  const isHarm = first && isInvariant(first) && !isWrongStep(first) && !protocolRuleOf(first);
  return isHarm ? others.find(isWrongStep) : undefined;
}

/**
 * Returns the failure that shows another bug in a test that continued past these protocol rules, if
 * any. A crash, a stall or any violation but a wrong step is more likely their harm, and explains
 * an anomaly too.
 */
export function causeBeyond(
  rules: readonly string[],
  failures: readonly FailureIdentity[],
): FailureIdentity | undefined {
  const rest = failures.filter((one) => !rules.includes(protocolRuleOf(one) ?? ''));
  const next = rest.find(isInvariant);
  if (next && isWrongStep(next)) return next;
  return rest.every(isAnomaly) ? rest[0] : undefined;
}

/** Within a family, one kind of fault can mostly stand in for another. */
const families = [
  ['kill', 'power-loss'],
  ['partition', 'flapping', 'pause', 'slow-link', 'slow-cpu', 'loss', 'reset'],
];

/** Replaces each fault kind by the first kind of its family of similar faults. */
export const familiesOf = (kinds: readonly string[] = []): string[] =>
  kinds.map((kind) => families.find((family) => family.includes(kind))?.[0] ?? kind);
