/** The outcome of a partial partition over several seeds. */

import type { Outcome } from './held-links.ts';

/** The common outcome, or a list of the different ones. */
export async function sameOutcome(
  seeds: readonly number[],
  run: (seed: number) => Promise<Outcome>,
): Promise<string> {
  const kinds = new Set<string>();
  for (const seed of seeds) kinds.add((await run(seed)).kind);
  return [...kinds].join(' or ');
}
