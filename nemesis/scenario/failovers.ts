/** The schedule of a failover measurement as scenarios: each entry is one of its own. */

import { binWidthMs } from '#packages/core/metrics/failover';
import type { PlannedFault } from '../schedule/validate.ts';
import { untilHealedMs } from './file.ts';
import type { ScenarioOptions } from './play.ts';

/**
 * An entry's `at` counts from the return of normal service, and its `for` is an upper limit. The
 * calm periods are as short as the baseline throughput can be seen in.
 */
export function failoverScenarios(
  schedule: readonly PlannedFault[],
): Pick<ScenarioOptions, 'schedule' | 'scenarios' | 'isFailover'> {
  const calmMs = 2 * binWidthMs();
  const limits = { calmMs, settleMs: calmMs, thresholdMs: 0, slowdownMs: 0 };
  return {
    schedule: schedule.map((one, i) => ({
      ...one,
      entry: { ...one.entry, for: untilHealedMs, sequence: `${i}` },
    })),
    scenarios: schedule.map(({ entry }, i) => ({
      name: `${i}`,
      roles: [],
      holdMs: entry.for,
      ...limits,
    })),
    isFailover: true,
  };
}
