/** Converts what a program's own client returns to the outcome of an operation. */

import type { Outcome } from '#packages/core/client/connection';
import { shorten, show } from '#reports/kit/text';
import type { Return } from './contract.ts';

/** Returns the outcome of a request that has not succeeded. */
export function failureOf(
  effect: Exclude<Return, { type: 'respond' }>,
): Exclude<Outcome, { kind: 'ok' }> {
  if (effect.type === 'refuse') return { kind: 'fail', error: 'the client reported a failure' };
  const reason = effect.text ? `: ${shorten(effect.text, 200)}` : '';
  return { kind: 'unknown', error: `the client reported an indeterminate result${reason}` };
}

/** Describes a client's result for the event log, where the text follows the client's name. */
export function returnText(effect: Return): string {
  if (effect.type === 'respond') return `returned ${show(effect.value ?? null, 80)}`;
  return failureOf(effect).error.replace('the client ', '');
}
