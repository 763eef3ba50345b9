/** What makes two failures one bug. */

import { protocolRules } from '#checkers/protocol/all';
import { sourcePlacesIn } from '#packages/core/stable-text';
import { isRule } from '#reports/hunt/entries';

/** Unrelated bugs crash at the same line of such a file. */
const helperFile =
  /(?<![a-z])(?:assert|check|error|fatal|helper|invariant|logg|must|panic|util|option\.rs|result\.rs)/i;

/** A log line's caller: a field of logfmt, the header of glog, or what follows zap's level. */
const callers = [
  / (?:caller|source|file)=(\S+)/,
  /^crash: N (\S+)\] /,
  /^crash: [N ]*(?:fatal|d?panic) (?:[\w.-]+ )?(\S+:\d+) /i,
];

function placeOf(signature: string): string | undefined {
  const last = sourcePlacesIn(signature).at(-1);
  if (last !== undefined && signature.endsWith(`${last})`)) return last;
  return callers.flatMap((caller) => sourcePlacesIn(caller.exec(signature)?.[1] ?? ''))[0];
}

/** The place of a crash, whose message may vary; otherwise the signature. */
export function bugOf(signature: string): string {
  const place = signature.startsWith('crash:') ? placeOf(signature) : undefined;
  return place !== undefined && !helperFile.test(place) ? `crash at ${place}` : signature;
}

const isOutage = (signature: string): boolean => /^liveness: .*-serves$/.test(signature);

const linearizability = 'checker linearizable: ';

/**
 * Whether two vague signatures describe one symptom. An outage is named after the check that came
 * upon it, and an anomaly without a class may be of any.
 */
function isSameSymptom(...pair: readonly [string, string]): boolean {
  if (pair[0] === pair[1] || pair.every(isOutage)) return true;
  return (
    pair.includes(`${linearizability}nonlinearizable`) &&
    pair.every((one) => one.startsWith(linearizability))
  );
}

/** An anomaly of old data, under the name that the checkers of the history give it. */
const inHistory = (signature: string): string =>
  signature
    .replace('checker old-data-survives: lost-write', 'checker lost-writes: lost-write')
    .replace('checker old-data-survives: ', linearizability);

/**
 * Whether the first signature of a test describes a symptom of a saved failure. An anomaly that the
 * reads of old data found may be any of the test's, since the history has several names for it.
 */
export function showsSame(saved: readonly string[], tried: readonly string[]): boolean {
  const [known, shown] = [saved.map(inHistory), tried.map(inHistory)];
  const [[main = ''], [first = '']] = [known, shown];
  if (known.includes(first) || isSameSymptom(first, main)) return true;
  return main !== saved[0] && first.startsWith('checker ') && shown.includes(main);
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
