/** The guard against overload that comparisons and campaigns share. */

import { cpuBottleneck, saturated } from '#packages/core/metrics/capacity';
import type { Results } from '#reports/run/results';
import { isPaced } from '../run/folder/recorded.ts';
import type { TestSpec } from '../run/spec/spec.ts';

export interface MeasuredLoad {
  readonly spec: TestSpec;
  readonly results: Pick<Results, 'harness'>;
}

/**
 * The host's utilization, if the nodes had to wait for CPU time. A closed loop saturates the host
 * on purpose.
 */
export function hostSaturation({ spec, results }: MeasuredLoad): number | undefined {
  const utilization = results.harness?.hostUtilization ?? 0;
  return isPaced(spec) && utilization >= saturated ? utilization : undefined;
}

/** Whether Dissent's own clients or proxies lacked CPU time. */
export const isHarnessLimited = ({ results: { harness } }: MeasuredLoad): boolean =>
  harness !== undefined && cpuBottleneck(harness) !== undefined;
