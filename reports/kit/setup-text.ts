/** Describes the setup of a measurement, so that it can be reproduced. */

import { listed, plural } from './text.ts';

export interface Setup {
  readonly world: 'real' | 'sim';
  readonly nodes: number;
  /** Requests per second. */
  readonly rate: number;
  readonly seed: number;
}

const worldLabels: Readonly<Record<string, string>> = { sim: 'simulated' };

export const worldInWords = (world = ''): string => worldLabels[world] ?? 'real processes';

/** `simulated, 5 nodes, 200 requests per second, seed 7`. */
export const setupInWords = ({ world, nodes, rate, seed }: Setup): string =>
  `${worldInWords(world)}, ${plural(nodes, 'node')}, ${plural(rate, 'request')} per second, seed ${seed}`;

/**
 * A sentence for each group of systems with the same timeouts.
 */
export function timeoutsInWords(
  bySystem: Readonly<Record<string, readonly string[]>> = {},
): readonly string[] {
  const known = Object.keys(bySystem).filter((system) => bySystem[system]?.length);
  const groups = Map.groupBy(known, (system) => bySystem[system]?.join(', '));
  return [...groups].map(([timeouts, systems]) => `Timeouts of ${listed(systems)}: ${timeouts}.`);
}
