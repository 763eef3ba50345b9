/** Finds when and on which key a run's failure shows. */

import { z } from 'zod';
import type { History, Operation } from '#packages/core/history/operation';
import type { Results } from '#reports/run/results';
import { failedChecker } from './analyze/verdict.ts';
import type { Evidence } from './outcome.ts';

/** Violations of invariants: only their times are read. */
const violationsSchema = z
  .array(z.looseObject({ events: z.array(z.looseObject({ timeNs: z.number() })).min(1) }))
  .min(1);

/**
 * Returns where in the history the first failed checker's violation shows, if that is known. Traces
 * use the host's clock, on which `originNs` is time 0 of the history.
 */
export function evidenceIn(
  results: Pick<Results, 'checkers'>,
  history: History,
  originNs: number,
): Evidence | undefined {
  const found = failedChecker(results.checkers)?.[1];
  const violations = violationsSchema.safeParse(found?.['violations']);
  if (violations.success) {
    const times = violations.data[0]?.events.map(({ timeNs }) => timeNs) ?? [];
    return { untilMs: (Math.max(...times) - originNs) / 1e6 };
  }
  const operations = found?.anomalies?.[0]?.operations ?? [];
  const [first] = operations;
  if (first === undefined) return undefined;
  const ends = operations.map(({ process, time }) => {
    const completes = (op: Operation): boolean =>
      op.process === process && op.time >= time && op.type !== 'invoke';
    return history.find(completes)?.time ?? time;
  });
  const untilMs = Math.max(...ends) / 1e6;
  return first.key === undefined ? { untilMs } : { untilMs, key: first.key };
}
