/** Durations as users type them. */

const unitsMs = { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 };

export type DurationUnit = keyof typeof unitsMs;

/** Such as `90s`, `1.5 h` or `1m30s`, converted to `unit`. Undefined for a bare number too. */
export function parseDuration(text: string, unit: DurationUnit = 'ms'): number | undefined {
  const [, sign, rest = ''] = /^(-?)(.*)$/s.exec(text.trim()) ?? [];
  const parts = [...rest.matchAll(/(\d+(?:\.\d+)?|\.\d+)\s*(ms|min|[smhd])\s*/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== rest) return undefined;
  const ms = parts.reduce((sum, [, n, of]) => sum + Number(n) * unitsMs[of as DurationUnit], 0);
  // Without the rounding of binary fractions: 1.1 s are 1100 ms.
  return Number(`${sign}${(ms / unitsMs[unit]).toPrecision(15)}`);
}
