/** When a run's nodes are throttled: from the end of the warm-up until the faults are healed. */

import { nodeCpuOf, nodeCpuRemark } from '#packages/core/metrics/node-cpu';
import type { TestSpec } from '../../spec/spec.ts';
import type { RunningTest } from '../running-test.ts';
import type { UsageSampler } from './usage-sampler.ts';

/**
 * Switches the nodes' CPU allowance on and off. Only the first call of `begin` and of `end` has an
 * effect.
 */
export interface Throttling {
  readonly begin: () => void;
  /** The allowance, once it has begun. */
  cores(): number | undefined;
  /** Records what the nodes have used. */
  end(): void;
}

const warmUpMs = ({ time, schedule }: TestSpec): number =>
  schedule.reduce((ms, { at }) => Math.min(ms, at), Math.min(1000, (time * 1000) / 4));

/**
 * Throttles the nodes' CPU time after the warm-up, and records their use at the end. Undefined
 * without an allowance. An open loop has a warm-up of its own, and calls `begin`.
 */
export function throttlingOf(
  { spec, control, stage: { throttle, timeline } }: RunningTest,
  usage: UsageSampler | undefined,
): Throttling | undefined {
  if (throttle === undefined) return undefined;
  let fromNs: number | undefined;
  let hasEnded = false;
  const begin = (): void => {
    if (fromNs !== undefined || hasEnded) return;
    throttle.begin();
    usage?.sample();
    fromNs = timeline.nowNs();
  };
  if (spec.openLoop === undefined) timeline.at(warmUpMs(spec) * 1e6, begin);
  return {
    begin,
    cores: () => (fromNs === undefined ? undefined : throttle.cores),
    end() {
      if (fromNs !== undefined && !hasEnded) {
        const span = { fromNs, toNs: timeline.nowNs() };
        control.remark({
          f: nodeCpuRemark,
          value: nodeCpuOf(throttle.cores, span, throttle.end()),
        });
      }
      hasEnded = true;
    },
  };
}
