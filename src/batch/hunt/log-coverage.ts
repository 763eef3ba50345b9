/**
 * Measures the coverage points that an adapter defines as log patterns. Passing runs are deleted,
 * so nothing else tells what their nodes did.
 */

import type { FinishedRun } from '../../run/analyze/check.ts';
import { declaredSpace } from './generate/declared.ts';
import { hasLogged } from './known/match.ts';

/**
 * Returns, for each log pattern in the adapter's `hunt.coverage`, 1 if some node logged it and
 * else 0.
 */
export async function logCoverage(run: FinishedRun): Promise<Record<string, number>> {
  const { system, systemOptions } = run.spec;
  const { coverage = {} } = declaredSpace({ system, systemOptions }) ?? {};
  const reached: Record<string, number> = {};
  for (const [name, pattern] of Object.entries(coverage)) {
    reached[`log: ${name}`] = Number(await hasLogged(run, pattern));
  }
  return reached;
}
