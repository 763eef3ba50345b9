/**
 * Counts the outcomes of a test by kind of operation, so that a hunt can detect an operation that
 * never succeeds. That may happen by chance in one test, but not in a whole hunt.
 */

import type { History } from '#packages/core/history/operation';
import { isUnsupportedCas } from '#packages/core/history/refusal';
import { getOrCreate } from '#packages/core/maps';
import { quotedError } from '#packages/core/metrics/client-errors';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { OperationCounts } from '../formats/hunt-coverage.ts';

/**
 * Counts the successes and failures of each operation. Only the first failure after a success at
 * the same node counts, so that an outage adds almost no failures.
 */
export function operationCounts(spec: TestSpec, history: History): OperationCounts {
  const mayBeRejected = spec.oddValues === true || spec.workloadOptions['valueSize'] !== undefined;
  const byFunction = new Map<string, OperationCounts[string]>();
  const serving = new Set<string | undefined>();
  for (const { type, process, f, node, error } of history) {
    if (type === 'invoke' || process === 'nemesis') continue;
    const counts = getOrCreate(byFunction, f, (): OperationCounts[string] => ({
      ok: 0,
      failed: 0,
    }));
    if (type === 'ok') {
      counts.ok += 1;
      serving.add(node);
    } else if (serving.delete(node) && !mayBeRejected) {
      counts.failed += 1;
      counts.error ??= quotedError(error);
    }
  }
  if (byFunction.get('cas')?.ok === 0 && history.some(isUnsupportedCas)) byFunction.delete('cas');
  return Object.fromEntries([...byFunction].map(([f, one]) => [`${f} of ${spec.workload}`, one]));
}
