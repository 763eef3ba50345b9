/**
 * What identifies a failure across seeds, nodes and shrinking. Code decides by its fields. People,
 * stored results and files of known failures get its signature.
 */

import { asLine, sourcePlacesIn } from './stable-text.ts';

export interface FailureIdentity {
  /** `unknown` only for a stored signature of another form. */
  readonly detector: 'crash' | 'assertion' | 'invariant' | 'liveness' | 'checker' | 'unknown';
  /** The invariant, liveness rule or checker, or the message of a crash or an assertion. */
  readonly rule: string;
  /** What a checker found. */
  readonly anomaly?: string;
  /** The source line of a crash or an assertion, such as `log.rs:88`. */
  readonly place?: string;
  readonly signature: string;
}

export const ruleIdentity = (
  detector: FailureIdentity['detector'],
  rule: string,
): FailureIdentity => ({ detector, rule, signature: `${detector}: ${rule}` });

export const anomalyIdentity = (checker: string, anomaly: string): FailureIdentity => ({
  detector: 'checker',
  rule: asLine(checker),
  anomaly: asLine(anomaly),
  signature: asLine(`checker ${checker}: ${anomaly}`),
});

/** A log line's caller: a field of logfmt, the header of glog, or what follows zap's level. */
const callers = [
  /(?:^| )(?:caller|source|file)=(\S+)/,
  /^N (\S+)\] /,
  /^[N ]*(?:fatal|d?panic) (?:[\w.-]+ )?(\S+:\d+) /i,
];

function placeIn(message: string): string | undefined {
  const last = sourcePlacesIn(message).at(-1);
  if (last !== undefined && message.endsWith(`${last})`)) return last;
  return callers.flatMap((caller) => sourcePlacesIn(caller.exec(message)?.[1] ?? ''))[0];
}

/** `message` is a `stableText`. */
export function crashIdentity(message: string): FailureIdentity {
  const place = placeIn(message);
  return { ...ruleIdentity('crash', message), ...(place !== undefined && { place }) };
}

/** Like a crash, an assertion whose message has values ends with its place. */
export const assertionIdentity = (message: string): FailureIdentity => ({
  ...crashIdentity(message),
  ...ruleIdentity('assertion', message),
});

/** For readers of stored results. The symptoms of a run have their identity already. */
export function parseSignature(signature: string): FailureIdentity {
  const [, checker, anomaly = ''] = /^checker (.+?):(?: |$)(.*)$/s.exec(signature) ?? [];
  if (checker !== undefined) return { ...anomalyIdentity(checker, anomaly), signature };
  const [, label, rule = ''] = /^(\w+): ?(.*)$/s.exec(signature) ?? [];
  if (label === 'crash') return { ...crashIdentity(rule), signature };
  if (label === 'assertion') return { ...assertionIdentity(rule), signature };
  // A variant, as in `I26 promise-respected (defeated candidate)`, is no part of the rule.
  const [, invariant] = /^invariant: (I\d+ \S+) \(/.exec(signature) ?? [];
  if (invariant !== undefined) return { detector: 'invariant', rule: invariant, signature };
  const isKnown = label === 'invariant' || label === 'liveness';
  return { detector: isKnown ? label : 'unknown', rule, signature };
}

/**
 * The message of a crash or an assertion identifies its bug. Many bugs can cause one anomaly, so
 * there the faults must tell them apart.
 */
export const needsFaults = ({ detector }: FailureIdentity): boolean =>
  detector !== 'crash' && detector !== 'assertion';
