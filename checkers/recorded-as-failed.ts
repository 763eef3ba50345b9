/** Explains an anomaly that would vanish if one operation recorded as failed had taken effect. */

import { recordedAsFailed } from 'porcupine-ts/history';
import { BadInput } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import type { Anomaly, CheckContext, Checker, CheckResult } from './checker.ts';

/** Inserts the cause after the first line of the explanation. */
export function withCause(anomaly: Anomaly, sentence: string): Anomaly {
  const [first = '', ...more] = anomaly.explanation.split('\n');
  return { ...anomaly, cause: sentence, explanation: [first, sentence, ...more].join('\n') };
}

/** Wraps a checker so that its anomalies name such an operation. */
export const explainedByFailures = (checker: Checker): Checker => ({
  ...checker,
  async check(context: CheckContext): Promise<CheckResult> {
    const startedMs = performance.now();
    const result = await checker.check(context);
    const { anomalies = [] } = result;
    if (result.valid !== false || anomalies.length === 0) return result;
    const judge = async (history: History, timeLimitMs: number) => {
      try {
        const { valid, provesNothing, isSuspect } = await checker.check({ history, timeLimitMs });
        if (valid === false) return 'illegal';
        return valid === true || provesNothing === true || isSuspect === true ? 'ok' : 'unknown';
      } catch (error) {
        // A write of the initial value may be allowed only as long as it counts as failed.
        if (error instanceof BadInput) return 'unknown';
        throw error;
      }
    };
    const causes = await recordedAsFailed(
      context.history,
      anomalies.map(({ operations }) => operations),
      judge,
      context.timeLimitMs - (performance.now() - startedMs),
    );
    return {
      ...result,
      anomalies: anomalies.map((anomaly, i) => {
        const cause = causes[i];
        return cause === undefined ? anomaly : withCause(anomaly, cause);
      }),
    };
  },
});
