/**
 * Samples resource usage. It has no timer of its own, so that it cannot change the order of a
 * simulation's events.
 */

import type { UsageSample } from '#packages/core/metrics/usage';
import type { Stage } from '../../../system-kind/stage.ts';

const everyNs = 500e6;

export interface UsageSampler {
  /** Takes a sample if one is due. */
  readonly tick: () => void;
  sample(): void;
  /** Resolves when all samples are written. */
  flushed(): Promise<void>;
}

/**
 * Samples the resource usage of the nodes and the harness. Passes each sample to `append` as a JSON
 * line, starting at once.
 */
export function startUsageSampler(
  { system, clock, harnessUsage }: Stage,
  append: (line: string) => void,
): UsageSampler {
  let dueNs = 0;
  let written = Promise.resolve();
  const sample = (): void => {
    const timeNs = clock.nowNs();
    dueNs = timeNs + everyNs;
    const harness = harnessUsage?.();
    written = Promise.all([system.usage?.(), written]).then(([usage = { nodes: {} }]) =>
      append(`${JSON.stringify({ timeNs, ...usage, harness } satisfies UsageSample)}\n`),
    );
  };
  sample();
  return {
    sample,
    tick() {
      if (clock.nowNs() >= dueNs) sample();
    },
    flushed: () => written,
  };
}
