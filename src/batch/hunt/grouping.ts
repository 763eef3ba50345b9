/** What makes two failures one bug. */

import { protocolRules } from '#checkers/protocol/all';
import { sourcePlacesIn } from '#packages/core/stable-text';
import { isRule } from '#reports/hunt/entries';

/** Unrelated bugs crash at the same line of such a file. */
const helperFile =
  /(?<![a-z])(?:assert|check|error|fatal|helper|invariant|logg|must|panic|util|option\.rs|result\.rs)/i;

/** The place of a crash, whose message may vary; otherwise the signature. */
export function bugOf(signature: string): string {
  const place = signature.startsWith('crash:') ? sourcePlacesIn(signature).at(-1) : undefined;
  const isItsPlace = place && signature.endsWith(`${place})`) && !helperFile.test(place);
  return isItsPlace ? `crash at ${place}` : signature;
}

const isOutage = (signature: string): boolean => /^liveness: .*-serves$/.test(signature);

const linearizability = 'checker linearizable: ';

/**
 * Whether two vague signatures describe one symptom. An outage is named after the check that came
 * upon it, and an anomaly without a class may be of any.
 */
export function isSameSymptom(...pair: readonly [string, string]): boolean {
  if (pair[0] === pair[1] || pair.every(isOutage)) return true;
  return (
    pair.includes(`${linearizability}nonlinearizable`) &&
    pair.every((one) => one.startsWith(linearizability))
  );
}

/** The name of the protocol rule, if the signature is that of one. */
export const protocolRuleOf = (signature = ''): string | undefined =>
  protocolRules.keys().find((name) => signature === `invariant: ${name}`);

/**
 * Whether it names a wrong step of one node, even after another error. Acknowledgements do not:
 * they depend on a log that an earlier wrong step may have damaged.
 */
const isWrongStep = (signature = ''): boolean =>
  /^invariant: I\d+ (?:monotone-term|promise-respected)$/.test(signature) ||
  protocolRuleOf(signature)?.startsWith('acknowledged-') === false;

/** A test may show a violated invariant before the wrong step that explains it. */
export function wrongStepBehind([first, ...others]: readonly string[]): string | undefined {
  const isHarm = isRule(first) && !isWrongStep(first) && protocolRuleOf(first) === undefined;
  return isHarm ? others.find((one) => isWrongStep(one)) : undefined;
}

/**
 * The signature of another bug in a test that continued past these protocol rules. A crash, a stall
 * or any violation but a wrong step is more likely their harm, and explains an anomaly too.
 */
export function causeBeyond(
  rules: readonly string[],
  signatures: readonly string[],
): string | undefined {
  const rest = signatures.filter((one) => !rules.includes(protocolRuleOf(one) ?? ''));
  const next = rest.find((one) => isRule(one));
  if (isWrongStep(next)) return next;
  return rest.every((one) => one.startsWith('checker ')) ? rest[0] : undefined;
}

/** Within a family, one kind of fault can mostly stand in for another. */
const families = [
  ['kill', 'power-loss'],
  ['partition', 'flapping', 'pause', 'slow-link', 'slow-cpu', 'loss', 'reset'],
];

export const familiesOf = (kinds: readonly string[] = []): string[] =>
  kinds.map((kind) => families.find((family) => family.includes(kind))?.[0] ?? kind);
