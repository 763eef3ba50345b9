/** Computes axis ticks, for these reports and Dissent's. */

/** The smallest of 1, 2, 5 times a power of ten that is not below `raw`. */
export function niceStep(raw: number): number {
  const power = 10 ** Math.floor(Math.log10(raw));
  const nice = [1, 2, 5, 10].find((times) => times * power >= raw * 0.999) ?? 10;
  return nice * power;
}

/** Multiples of `step` within [from, to]. */
export function multiples(from: number, to: number, step: number): number[] {
  const first = Math.ceil(from / step - 1e-9);
  const count = Math.max(0, Math.floor(to / step + 1e-9) - first + 1);
  return Array.from({ length: Math.min(count, 1000) }, (_, i) => (first + i) * step);
}
