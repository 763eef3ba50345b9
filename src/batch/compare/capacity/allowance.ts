/** `--node-cpu auto` in a capacity comparison. */

import { busiestNodeOf, capacityOf, type LoadStep } from '#packages/core/metrics/capacity';
import { roundedAllowance } from '../../../run/load/node-cpu.ts';

/**
 * The fraction of its unthrottled CPU time that the busiest node keeps. A throttled node makes
 * larger batches, so with half it still reaches most of the rate at which Dissent saturated.
 */
const headroom = 1 / 3;

/** Infinity if Dissent kept up with this search. */
function allowanceFor(steps: readonly LoadStep[]): number {
  const { perSecond = 0, bottleneck = 'system' } = capacityOf(steps) ?? {};
  if (bottleneck === 'system') return Infinity;
  const loaded = steps.filter(({ offered = 0 }) => offered >= 0.8 * perSecond);
  return headroom * (busiestNodeOf(loaded)?.cores ?? Infinity);
}

const ratio = 0.6;

/**
 * From unthrottled searches: the allowance, up to `most`, at which Dissent should keep up with all.
 * It is one of a few fixed values, because capacities are comparable only at the same allowance.
 */
export function autoAllowance(searches: readonly (readonly LoadStep[])[], most: number): number {
  const estimate = Math.min(...searches.map(allowanceFor));
  let cores = roundedAllowance(most);
  while (estimate < Math.sqrt(ratio) * cores && lowered(cores) < cores) cores = lowered(cores);
  return cores;
}

/** After Dissent has saturated all the same. */
export const lowered = (cores: number): number => roundedAllowance(ratio * cores);
