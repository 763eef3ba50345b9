/** What the nodes' logs show during the validation of an adapter. */

import type { LogRules, NodeLog } from '#checkers/checker';
import { logPattern } from '#checkers/log-pattern';
import { observationOf } from '#checkers/observe';
import { plain } from '#reports/kit/text';
import { firstExceptionIn } from '../../adapter/first-exception.ts';
import type { AdapterCheck } from './adapter-check.ts';

type Logs = ReadonlyMap<string, NodeLog>;

/** Returns a remark on the first exception in the logs, if any. The node may have handled it. */
export async function exceptionChecks(logs: Logs): Promise<AdapterCheck[]> {
  const name = await firstExceptionIn(logs);
  return name === undefined ? [] : [{ name, isOpen: true }];
}

/**
 * Returns a failed check if the logs would fail every test or make it inconclusive; otherwise none.
 */
export async function logChecks(
  logs: Logs,
  logRules: LogRules | undefined,
): Promise<AdapterCheck[]> {
  const checker = logPattern();
  const result = await checker.check({ history: [], logs, logRules, timeLimitMs: Infinity });
  const [first] = result.anomalies ?? [];
  if (first !== undefined) {
    const problem = 'If this line is harmless, match it with logs.ignore.';
    return [{ name: 'no node logs a fatal error', details: [plain(first.explanation)], problem }];
  }
  const seen = observationOf(checker, result, []);
  return seen.kind === 'missed' && !seen.isOptional
    ? [{ name: 'the logs allow a verdict', problem: seen.cause, next: seen.remedy }]
    : [];
}
