/** How a system call fails: as on Linux, or because it is not simulated. */

import { constants } from 'node:os';
import type { UnsupportedCode } from '../kernel/unsupported-call.ts';
import type { ErrorCode } from '../system-error.ts';
import type { Call } from './call.ts';

/** Negative, as system calls return them. */
export const errno = Object.fromEntries(
  Object.entries(constants.errno).map(([code, number]) => [code, -number]),
) as Readonly<Record<ErrorCode, number>>;

/** Reused, because capturing a stack costs more than a system call. */
const errors = new Map<number, Error>();

/** Throws a negative result as its errno, and returns any other. */
export function check(result: number): number {
  if (result >= 0) return result;
  if (!errors.has(result)) {
    errors.set(result, Object.assign(new Error(`errno ${-result}`), { errno: result }));
  }
  throw errors.get(result);
}

export function fail(code: ErrorCode): never {
  return check(errno[code]) as never;
}

/** Rethrows an error that has no errno. */
export function errnoOf(error: unknown): number {
  const { errno: number } = Object(error);
  if (typeof number !== 'number') throw error;
  return number;
}

export class NotSimulated extends Error {
  readonly code: UnsupportedCode | undefined;

  constructor(detail: string, code?: UnsupportedCode) {
    super(detail);
    this.code = code;
  }
}

/**
 * Fails as a kernel without the feature would, and records that. Call it before any effect.
 * `detail` continues "the system call NAME with", as in "the flag O_PATH".
 */
export function unsupported(detail: string, code: UnsupportedCode = 'EINVAL'): never {
  throw new NotSimulated(detail, code);
}

/** For a request that no Linux refuses. `call` continues "the system call". */
export function noteIgnored({ process }: Call, call: string): void {
  process.simulation.notice(`the system call ${call} succeeds, but its effect is not simulated`);
}

/** Ends the run as inconclusive, where no program could expect an error. */
export function abortRun(detail: string): never {
  throw new NotSimulated(detail);
}

export const hex = (value: number): string => `0x${value.toString(16)}`;

export function requireKnownFlags(flags: number, known: number, code?: UnsupportedCode): void {
  if ((flags & ~known) !== 0) unsupported(`the flags ${hex((flags & ~known) >>> 0)}`, code);
}
