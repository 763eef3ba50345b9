/**
 * Decides whether two failures show the same bug. A crash or a violated invariant points to its
 * cause, whereas an anomaly or a stall can have many causes, and one cause can show as several of
 * them.
 *
 * A failure's signature is the text that identifies it across runs, and a stall is a liveness
 * failure. A wrong step is an action of one node that violates its protocol, such as a second vote
 * in one term.
 */

import { protocolRules } from '#checkers/protocol/all';
import {
  anomalyIdentity,
  type FailureIdentity,
  needsFaults,
} from '#packages/core/failure-identity';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';

/**
 * Matches the files of helpers such as assertions and logging. Unrelated bugs crash at the same
 * line of such a file.
 */
const helperFile =
  /(?<![a-z])(?:assert|check|error|fatal|helper|invariant|logg|must|panic|util|option\.rs|result\.rs)/i;

/**
 * Returns the key that identifies a failure's bug: the place of a crash, whose message may vary,
 * and otherwise the signature.
 */
export const bugOf = ({ place, signature }: FailureIdentity): string =>
  place !== undefined && !helperFile.test(place) ? `crash at ${place}` : signature;

/**
 * Whether the failure is a violated invariant, which is closer to the cause than what follows it.
 */
export const isInvariant = (one?: FailureIdentity): boolean => one?.detector === 'invariant';

/** Whether a checker found the failure. */
export const isAnomaly = (one?: FailureIdentity): boolean => one?.detector === 'checker';

/** Whether the failure is an anomaly or a stall, which says little about its cause. */
export const hasManyCauses = (one: FailureIdentity): boolean =>
  needsFaults(one) && !isInvariant(one);

const isOutage = ({ detector, rule }: FailureIdentity): boolean =>
  detector === 'liveness' && rule.endsWith('-serves');

/**
 * Whether two anomalies or stalls are the same symptom under different names. An outage is named
 * after the check that detected it, and an anomaly without a class may be of any class.
 */
const isSameSymptom = (...pair: readonly [FailureIdentity, FailureIdentity]): boolean =>
  pair.every(isOutage) ||
  (pair.every((one) => isAnomaly(one) && one.rule === 'linearizable') &&
    pair.some(({ anomaly }) => anomaly === 'nonlinearizable'));

/**
 * Returns an anomaly of the check `old-data-survives` under the name that the history's checkers
 * give it. Other failures are unchanged.
 */
function withCheckerName(one: FailureIdentity): FailureIdentity {
  const { rule, anomaly } = one;
  if (rule !== 'old-data-survives' || anomaly === undefined) return one;
  return anomalyIdentity(anomaly === 'lost-write' ? 'lost-writes' : 'linearizable', anomaly);
}

const isAmong = ({ signature }: FailureIdentity, all: readonly FailureIdentity[]): boolean =>
  all.some((one) => one.signature === signature);

/**
 * Whether the first of a test's `failures` is among the symptoms of a `saved` failure. A saved
 * anomaly of the check `old-data-survives` may also match a later one of `failures`, because the
 * history's checkers report it under several names.
 */
export function showsSame(
  saved: readonly FailureIdentity[],
  failures: readonly FailureIdentity[],
): boolean {
  const [known, shown] = [saved.map(withCheckerName), failures.map(withCheckerName)];
  const [[main], [first]] = [known, shown];
  if (main === undefined || first === undefined) return false;
  if (isAmong(first, known) || isSameSymptom(first, main)) return true;
  const wasFoundInOldData = main !== saved[0];
  return wasFoundInOldData && isAnomaly(first) && isAmong(main, shown);
}

/** Returns the name of the protocol rule that the failure violates, if any. */
export const protocolRuleOf = (one?: FailureIdentity): string | undefined =>
  one && isInvariant(one) && protocolRules.has(one.rule) ? one.rule : undefined;

const invariantsOfOneNode = ['monotone-term', 'promise-respected'];

/**
 * Whether a failure proves that one node took a wrong protocol step, even if another violation came
 * before it. The rules `acknowledged-*` do not prove that: they depend on a log that an earlier
 * wrong step may have damaged.
 */
export const isWrongStep = (one: FailureIdentity): boolean =>
  (isInvariant(one) && invariantsOfOneNode.includes(withoutInvariantId(one.rule))) ||
  protocolRuleOf(one)?.startsWith('acknowledged-') === false;

/**
 * Returns the wrong protocol step that explains a test's first failure, if that failure is a
 * violated invariant that shows only a consequence, and not a wrong step itself.
 */
export function wrongStepBehind([first, ...others]: readonly FailureIdentity[]):
  | FailureIdentity
  | undefined {
  const isHarm = first && isInvariant(first) && !isWrongStep(first) && !protocolRuleOf(first);
  return isHarm ? others.find(isWrongStep) : undefined;
}

/**
 * Returns the failure that shows another bug in a test that continued past violations of these
 * protocol rules, if there is one. That is the next violated invariant if it is a wrong step, or an
 * anomaly if all other failures are anomalies too. A crash, a stall or another violation is more
 * likely a consequence of the violated rules, and would explain an anomaly too.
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

/**
 * The families of similar fault kinds. Within a family, one kind can mostly stand in for another.
 */
const families = [
  ['kill', 'power-loss'],
  ['partition', 'flapping', 'pause', 'slow-link', 'slow-cpu', 'loss', 'reset'],
];

/** Replaces each fault kind by the first kind of its family of similar faults. */
export const familiesOf = (kinds: readonly string[] = []): string[] =>
  kinds.map((kind) => families.find((family) => family.includes(kind))?.[0] ?? kind);
