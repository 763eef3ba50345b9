/** Checks that every response equals its request. */

import type { Anomaly, CheckResult, ShippedChecker } from '#checkers/checker';
import { identity } from '#checkers/identity';
import { counted } from '#checkers/observe';
import type { History, Operation } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { isErrorResponse, timedOut } from '../protocol.ts';
import { wasInstalled } from './faults.ts';

interface Completed {
  readonly invoke: Operation;
  readonly completion: Operation;
}

/** Wrong echoes that are shown; all are counted. */
const shownMax = 8;

/**
 * As in Maelstrom, an error or a timeout is a wrong echo too, unless the harness itself caused it.
 */
function isWrong({ invoke, completion }: Completed, wasPaused: boolean): boolean {
  const { type, value, error = '' } = completion;
  if (type === 'ok') return identity(invoke.value) !== identity(value);
  return error.startsWith(timedOut) ? !wasPaused : isErrorResponse(error);
}

function anomalyOf({ invoke, completion }: Completed): Anomaly {
  const { type, value, error } = completion;
  const result =
    type === 'ok' ? `${JSON.stringify(value)} came back` : `the request failed: ${error}`;
  return {
    name: type === 'ok' ? 'wrong-echo' : 'missing-echo',
    explanation: `${JSON.stringify(invoke.value)} was sent, and ${result}.`,
    operations: [invoke, completion],
    ...(type === 'ok' && { impossible: completion.index }),
  };
}

function judge(history: History): CheckResult {
  const completed = pairs(history).flatMap(({ invoke, completion }) =>
    completion === undefined ? [] : [{ invoke, completion }],
  );
  const wasPaused = wasInstalled(history, ['pause', 'slow-cpu']);
  const wrong = completed.filter((one) => isWrong(one, wasPaused));
  if (wrong.length > 0) {
    return {
      valid: false,
      reason: `${wrong.length} of ${completed.length} echoes were wrong or missing`,
      anomalies: wrong.slice(0, shownMax).map(anomalyOf),
    };
  }
  const echoes = completed.filter(({ completion }) => completion.type === 'ok').length;
  if (echoes > 0) return { valid: true, echoes };
  return {
    valid: 'unknown',
    reason: 'nothing was checked: nothing was echoed',
    provesNothing: true,
  };
}

export const echo = (): ShippedChecker => ({
  name: 'echo',
  summary: 'every response equals its request',
  observationIn: counted('echoes', 'echoes compared'),
  check: ({ history }) => judge(history),
});
