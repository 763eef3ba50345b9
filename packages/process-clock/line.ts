/**
 * Models a skewed clock as a piecewise linear function of the host's clock, in integer nanoseconds.
 * The arithmetic matches `blob/clock.c` exactly.
 */

/**
 * Reads `shownNs` at true time `sinceNs`, with slope `rateBefore` before that and `rate` after.
 * Keeping the old slope avoids a step for a process that sees a change before it takes effect.
 */
export interface LinearClock {
  readonly sinceNs: bigint;
  readonly shownNs: bigint;
  /** Both rates are fixed-point numbers, in units of 2^-32. */
  readonly rateBefore: bigint;
  readonly rate: bigint;
}

/** A rate of 1. */
export const unitRate = 1n << 32n;

/** The unskewed clock. */
export const trueClock: LinearClock = {
  sinceNs: 0n,
  shownNs: 0n,
  rateBefore: unitRate,
  rate: unitRate,
};

/** Converts a rate to fixed point. Throws RangeError unless it is positive. */
export function fixedRate(rate: number): bigint {
  const fixed = Math.round(rate * 2 ** 32);
  if (!(fixed > 0) || !Number.isSafeInteger(fixed)) {
    throw new RangeError(`a clock cannot run at ${rate} times the right rate; allowed: above 0`);
  }
  return BigInt(fixed);
}

export const rateOf = ({ rate }: LinearClock): number => Number(rate) / 2 ** 32;

/** The clock's reading at true time `trueNs`. */
export function readingAt(
  { sinceNs, shownNs, rateBefore, rate }: LinearClock,
  trueNs: bigint,
): bigint {
  const elapsed = trueNs - sinceNs;
  return shownNs + ((elapsed * (elapsed < 0n ? rateBefore : rate)) >> 32n);
}

/** The clock stepped by `offsetNs`, which may be negative. */
export const jumpedBy = (line: LinearClock, offsetNs: bigint): LinearClock => ({
  ...line,
  shownNs: line.shownNs + offsetNs,
});

/**
 * Changes the rate at `fromNs` without a step. `fromNs` is clamped to the previous change, because
 * older slopes are not kept.
 */
export function atRate(line: LinearClock, fromNs: bigint, rate: bigint): LinearClock {
  if (rate === line.rate) return line;
  const sinceNs = fromNs > line.sinceNs ? fromNs : line.sinceNs;
  return { sinceNs, shownNs: readingAt(line, sinceNs), rateBefore: line.rate, rate };
}

/** Whether the clock always equals the host's. */
export const isTrueClock = ({ sinceNs, shownNs, rateBefore, rate }: LinearClock): boolean =>
  sinceNs === shownNs && rateBefore === unitRate && rate === unitRate;
