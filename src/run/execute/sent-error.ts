/** Errors that cross a thread or process boundary and still decide the exit code. */

import { codeOf, type ErrorCode, withCode } from '#packages/core/error-code';
import {
  BadInput,
  GlueFailure,
  HarnessFailure,
  Interrupted,
  SeedFailure,
  Undecided,
  Untestable,
} from '#packages/core/errors';

/** An error in a form that keeps its class and code between processes. */
export interface SentError {
  readonly kind: keyof typeof classes;
  readonly message: string;
  readonly code?: ErrorCode;
}

/**
 * Serializes an error for another process. `context` goes before the stack of an unexpected error.
 */
export function toSentError(error: unknown, context: string): SentError {
  const code = codeOf(error);
  return { ...classified(error, context), ...(code && { code }) };
}

function classified(error: unknown, context: string): SentError {
  if (error instanceof GlueFailure) return { kind: 'glue', message: error.message };
  if (error instanceof Untestable) return { kind: 'untestable', message: error.message };
  if (error instanceof SeedFailure) return { kind: 'seed', message: error.message };
  if (error instanceof BadInput) return { kind: 'bad-input', message: error.message };
  if (error instanceof Undecided) return { kind: 'undecided', message: error.message };
  if (error instanceof Interrupted) return { kind: 'interrupted', message: error.message };
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { kind: 'harness', message: `${context}: ${text}` };
}

const classes = {
  'bad-input': BadInput,
  glue: GlueFailure,
  untestable: Untestable,
  seed: SeedFailure,
  undecided: Undecided,
  interrupted: Interrupted,
  harness: HarnessFailure,
};

export const fromSentError = ({ kind, message, code }: SentError): Error =>
  withCode(code, new classes[kind](message));
