/**
 * Typed causes of errors, for callers that decide by them. An error's class determines the exit
 * code, and its message is only for people.
 */

export type ErrorCode =
  /** A stepped program exited before its first response. */
  | 'exited-at-start'
  /** A cluster elected no leader before its test began. */
  | 'no-leader'
  /** A program or file that a node needs does not exist. */
  | 'missing-program'
  /** A cluster did not form behind proxies, and might in network namespaces. */
  | 'unformed-behind-proxies'
  /** Nodes are connected directly. */
  | 'proxies-bypassed'
  /** Some nodes of a healed cluster served none of their clients. */
  | 'unserved-clients'
  /** An adapter's operation returned, but the nodes do not show its effect. */
  | 'no-effect'
  /** An adapter's `members` threw. */
  | 'members-failed';

const codes = new WeakMap<Error, ErrorCode>();

/** Gives the error this code, if there is one, and returns the error. */
export function withCode<E extends Error>(code: ErrorCode | undefined, error: E): E {
  if (code !== undefined) codes.set(error, code);
  return error;
}

/** The code of the error, or else of the error that it wraps. */
export const codeOf = (error: unknown): ErrorCode | undefined =>
  error instanceof Error ? (codes.get(error) ?? codeOf(error.cause)) : undefined;
