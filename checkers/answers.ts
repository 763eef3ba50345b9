/**
 * Checks that responses are well-formed. A workload records a malformed one, such as a transaction
 * result with the wrong steps, as indeterminate (see `notAnAnswer`). Every other checker accepts an
 * indeterminate operation, so the malformed response is reported here.
 */

import type { History } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import type { CheckResult, ShippedChecker } from './checker.ts';
import { successes } from './observe.ts';

/** The prefix of such a completion's error. */
export const notAnAnswer = 'not an answer: ';

/** Limits the examples; all anomalies are counted. */
const shownMax = 10;

function judge(history: History): CheckResult {
  const strange = pairs(history).filter(
    ({ completion }) =>
      completion !== undefined &&
      completion.type !== 'ok' &&
      completion.error?.startsWith(notAnAnswer) === true,
  );
  if (strange.length === 0) return { valid: true };
  return {
    valid: false,
    reason: `${strange.length} responses do not match their requests`,
    anomalies: strange.slice(0, shownMax).map(({ invoke, completion }) => ({
      name: 'strange-answer',
      explanation: `${invoke.f} ${JSON.stringify(invoke.value) ?? ''} received a malformed response: ${completion?.error?.slice(notAnAnswer.length) ?? ''}`,
      operations: [invoke, ...(completion === undefined ? [] : [completion])],
      impossible: invoke.index,
    })),
  };
}

/** Checks that every response has the shape that its workload expects. Linear time. */
export const answers = (): ShippedChecker => ({
  name: 'answers',
  summary: 'every response has the shape that its request requires',
  observationIn: successes('responses checked'),
  check: ({ history }) => judge(history),
});
