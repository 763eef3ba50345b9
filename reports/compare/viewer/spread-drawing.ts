/**
 * Medians and ranges of several systems over one scale, so that overlap can be seen:
 *
 *     |----o------|
 *                   |--o-|
 */

import type { Spread } from '#packages/core/metrics/compare';
import { systemClass } from '../../kit/system-look.ts';
import { s } from '../../kit/viewer/dom.ts';
import { systemMark } from '../../kit/viewer/system-mark.ts';

const width = 230;
const laneHeight = 20;
const margin = 9;

/**
 * Starts at 0, unless that would make the values indistinguishable. A scale of fractions ends at 1
 * at most.
 */
function scaleOf(spreads: readonly Spread[], isFraction: boolean): (value: number) => number {
  const low = Math.min(...spreads.map(({ min }) => min));
  const high = Math.max(...spreads.map(({ max }) => max));
  const near = low > 0.6 * high;
  const pad = (high - low) * 0.08;
  const from = near ? low - pad : 0;
  const to = isFraction ? Math.min(1, high + pad) : high + pad;
  if (!(to > from)) return () => width / 2;
  return (value) => margin + ((value - from) / (to - from)) * (width - 2 * margin);
}

/** `label` is the text alternative. Returns null if nothing was measured. */
export function spreadDrawing(
  spreads: readonly (Spread | null)[],
  label: string,
  isFraction: boolean,
): SVGSVGElement | null {
  const known = spreads.filter((spread) => spread !== null);
  if (known.length === 0) return null;
  const x = scaleOf(known, isFraction);
  const height = spreads.length * laneHeight;
  const lanes = spreads.flatMap((spread, at) => {
    const y = laneHeight * (at + 0.5);
    const base = s('line', {
      class: 'lane',
      x1: '0',
      x2: String(width),
      y1: String(y),
      y2: String(y),
    });
    if (spread === null) return [base];
    const [from, to] = [x(spread.min), x(spread.max)];
    return [
      base,
      s(
        'g',
        { class: systemClass(at) },
        s('path', {
          class: 'range',
          d: `M${from} ${y - 4}V${y + 4}M${from} ${y}H${to}M${to} ${y - 4}V${y + 4}`,
        }),
        systemMark(at, x(spread.median), y, 4.4),
      ),
    ];
  });
  return s(
    'svg',
    {
      class: 'spread',
      width: String(width),
      height: String(height),
      viewBox: `0 0 ${width} ${height}`,
      role: 'img',
      'aria-label': label,
    },
    ...lanes,
  );
}
