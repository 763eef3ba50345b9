/** Parses timestamps: numbers, numeric strings and ISO 8601 dates. */

import { isNatural } from './processes.ts';

const isoDate =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:[.,](\d{1,9}))?\s*(Z|[+-]\d\d:?\d\d)?$/i;

/** Nanoseconds since the Unix epoch. Only ISO dates are accepted, since others are ambiguous. */
function dateNs(text: string): bigint | undefined {
  const [, day, clock, fraction = '', zone = 'Z'] = isoDate.exec(text) ?? [];
  if (day === undefined) return undefined;
  const ms = Date.parse(`${day}T${clock}${zone}`);
  return Number.isNaN(ms) ? undefined : BigInt(ms) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}

/**
 * Returns a bigint if a double would round the time, and undefined if it is invalid. Fractions are
 * allowed, since only the order matters.
 */
export function timeOf(time: unknown): number | bigint | undefined {
  if (isNatural(time)) return Number.isSafeInteger(time) ? time : BigInt(time);
  if (typeof time === 'bigint') return time;
  if (typeof time === 'number') return Number.isFinite(time) && time >= 0 ? time : undefined;
  if (typeof time !== 'string') return undefined;
  if (/^\d+$/.test(time)) return time.length < 16 ? Number(time) : BigInt(time);
  if (/^\d+(?:\.\d+)?(?:e[-+]?\d{1,2})?$/i.test(time)) return Number(time);
  return dateNs(time);
}

/** Jepsen writes -1 where it has no time. */
export const isTimeless = (time: unknown): boolean =>
  time === undefined || time === null || time === -1 || time === '-1' || time === '';
