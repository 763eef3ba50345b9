/** The rates at which a node's clock can run, in both worlds. */

/** At a lower rate, a node would practically never tick again. The fastest is its inverse. */
export const slowestRate = 0.01;

/** The rate under overlapping faults: their product, clamped to the supported range. */
export function combinedRate(rates: readonly number[]): number {
  const product = rates.reduce((all, rate) => all * rate, 1);
  return Math.min(1 / slowestRate, Math.max(slowestRate, product));
}
