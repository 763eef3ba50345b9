/** Finds the settings of the harness on which the figures of a comparison depend. */

import type { ClientLimits } from '#packages/core/metrics/blocked';
import { meanOf } from '#packages/core/metrics/student';
import type { HarnessEffect } from '#reports/compare/types';

export interface HarnessEvidence extends ClientLimits {
  /** The interval of ticks, if the nodes have no other timers. */
  readonly tickMs: number | undefined;
}

/**
 * Smaller differences in throughput are never reported, and fewer timeouts do not reach the p99
 * latency.
 */
const fractionsMin = { blocked: 0.05, timedOut: 0.01 } as const;

export function harnessEffects(
  runs: readonly { readonly system: string; readonly harness: HarnessEvidence }[],
): HarnessEffect[] {
  return [...Map.groupBy(runs, ({ system }) => system)].flatMap(([system, own]) => {
    const effectOf = (
      setting: HarnessEffect['setting'],
      name: keyof ClientLimits,
    ): HarnessEffect[] => {
      const amount = meanOf(own.map(({ harness }) => harness[name]));
      return amount >= fractionsMin[name] ? [{ setting, system, amount }] : [];
    };
    const tickMs = own[0]?.harness.tickMs;
    return [
      ...effectOf('clients', 'blocked'),
      ...effectOf('opTimeoutMs', 'timedOut'),
      ...(tickMs === undefined ? [] : [{ setting: 'tickMs', system, amount: tickMs } as const]),
    ];
  });
}
