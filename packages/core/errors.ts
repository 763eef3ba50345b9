/** The errors that determine an exit code. Any other exception is a bug. */

import { BadInput } from 'porcupine-ts/errors';

/**
 * Invalid input. The message names the cause, the value, what is allowed and the fix. Exit
 * code 254.
 */
export { BadInput };

/**
 * Such as a cluster that does not start. Once a test has run, the input is not the likely cause.
 */
export class SeedFailure extends BadInput {}

/** The user's glue has violated its protocol. In mid-hunt, only that test is inconclusive. */
export class GlueFailure extends SeedFailure {}

/**
 * The harness, not the system under test, could not do its work (no free port, no disk space, ...).
 * Exit code 255.
 */
export class HarnessFailure extends Error {
  override readonly name = 'HarnessFailure';
}

/** The test is inconclusive, because it would prove nothing. Exit code 2. */
export class Undecided extends HarnessFailure {}

/** No test of the system would prove anything in the way it is connected, so a hunt ends too. */
export class Untestable extends Undecided {}

/** The user interrupted the run before there was anything to analyze. Exit code 130. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
}

/** The exit codes of the command line, by name. */
export const exitCodes = {
  valid: 0,
  violation: 1,
  unknown: 2,
  notRecovered: 3,
  interrupted: 130,
  badInput: 254,
  harnessFailure: 255,
} as const;

/** The default case of an exhaustive switch: a new union member becomes a compile error. */
export function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`);
}

/**
 * For errors that are thrown all the time and never shown: capturing a stack costs more than a
 * request.
 */
export function withoutStack<T>(create: () => T): T {
  // The types of browsers lack V8's field.
  const v8 = Error as { stackTraceLimit?: number | undefined };
  const { stackTraceLimit } = v8;
  v8.stackTraceLimit = 0;
  try {
    return create();
  } finally {
    v8.stackTraceLimit = stackTraceLimit;
  }
}

/** The message of whatever was thrown. */
export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
