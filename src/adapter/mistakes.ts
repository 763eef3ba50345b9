/** Errors in the adapter, as opposed to the system under test. */

import { redact } from '#packages/core/credentials';
import { BadInput, HarnessFailure } from '#packages/core/errors';

/** The adapter violated the contract of `System`. */
export class Mistake extends Error {
  override readonly name = 'Mistake';
}

/** The adapter's rules do not say what a response means. The run ends as inconclusive. */
export class UnexplainedResponse extends Error {
  override readonly name = 'UnexplainedResponse';
}

/** The same after other responses were understood, so the server may be at fault. */
export class SuspectResponse extends UnexplainedResponse {}

/**
 * An emulated command does not apply to the key's value, such as an append to a number. A retry
 * would fail again.
 */
export class Inapplicable extends Error {
  override readonly name = 'Inapplicable';
}

/** The client supports no way to execute a command. */
export class NotServed extends Error {
  override readonly name = 'NotServed';
}

/**
 * Distinguishes a bug in the adapter from a network or server error. `fetch` also throws a
 * TypeError when a connection fails, but with a cause.
 */
export function isAdapterBug(error: unknown): boolean {
  if (error instanceof Mistake || error instanceof ReferenceError) return true;
  return error instanceof TypeError && (error.cause === undefined || isAdapterBug(error.cause));
}

/**
 * BadInput if `file` is a user's adapter, and HarnessFailure if it is the name of a shipped system.
 */
export const adapterError = (file: string, what: string, cause?: unknown): Error =>
  isUserFile(file)
    ? new BadInput(`${file}: ${what}`, { cause })
    : new HarnessFailure(`${file}: ${what}`, { cause });

/** Otherwise it is the name of a shipped system. */
export const isUserFile = (file: string): boolean => /\.\w+$/.test(file);

export const messageOf = (error: unknown): string =>
  redact(error instanceof Error ? error.message || error.name : String(error));

/** The error's message with the first stack frames in the user's code. */
export function describeWithStack(error: unknown): string {
  if (!(error instanceof Error) || error instanceof Mistake) return messageOf(error);
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  const userFrames = frames
    .filter((line) => !/node:|[\\/]node_modules[\\/]/.test(line))
    .slice(0, 2);
  // `fetch` names the unreachable address only in its cause.
  const cause = error.cause instanceof Error ? ` (${messageOf(error.cause)})` : '';
  return [`${error.name}: ${redact(error.message)}${cause}`, ...userFrames].join('\n');
}
