/**
 * Draws a dependency cycle on narrow screens: a column of transactions, with an edge from the last
 * back to the first.
 */

import { s } from '../../kit/viewer/dom.ts';
import type { AnomalyCycle } from '../types.ts';
import { box, boxHeight, boxWidth, drawnMax, type Point, shortened } from './cycle.ts';

/** From box to box, px. */
const step = boxHeight + 52;
/** The left margin, which holds the back edge, and the right margin. */
const [beside, margin] = [24, 6];
const width = boxWidth + beside + margin;

type Dependency = AnomalyCycle['dependencies'][number];

function label({ x, y }: Point, { kind, label: why }: Dependency): SVGElement {
  return s(
    'text',
    { class: 'why', x: String(x), y: String(y), dy: '0.35em' },
    s('tspan', { class: 'kind' }, kind),
    ` ${shortened(why, boxWidth - 60)}`,
    s('title', {}, why),
  );
}

const head = (x: number, y: number, way: 'down' | 'right'): SVGElement =>
  s('path', { class: 'head', d: `M${x} ${y}${way === 'down' ? 'l-4.5 -10h9Z' : 'l-10 -4.5v9Z'}` });

/** From the bottom of a box to the top of the next. */
function down(at: Point, dependency: Dependency): readonly SVGElement[] {
  const [from, to] = [at.y + boxHeight / 2, at.y + step - boxHeight / 2];
  return [
    s('path', { class: 'line', d: `M${at.x} ${from}V${to - 8}` }),
    head(at.x, to, 'down'),
    label({ x: at.x, y: (from + to) / 2 - 4 }, dependency),
  ];
}

/** From the last box around all others to the first. */
function back(first: Point, last: Point, dependency: Dependency): readonly SVGElement[] {
  const [edge, out, bottom] = [first.x - boxWidth / 2, beside / 4, last.y + boxHeight / 2 + 26];
  return [
    s('path', {
      class: 'line',
      d: `M${last.x} ${last.y + boxHeight / 2}V${bottom}H${out}V${first.y}H${edge - 8}`,
    }),
    head(edge, first.y, 'right'),
    label({ x: last.x, y: bottom }, dependency),
  ];
}

/** null when there are too many transactions for a drawing. */
export function cycleColumn({ transactions, dependencies }: AnomalyCycle): SVGSVGElement | null {
  if (transactions.length < 2 || transactions.length > drawnMax) return null;
  // Each dependency leads to the next one's transaction.
  const places = dependencies.map((_, i) => ({
    x: beside + boxWidth / 2,
    y: margin + boxHeight / 2 + i * step,
  }));
  const [first, last] = [places[0], places.at(-1)];
  if (first === undefined || last === undefined) return null;
  const height = last.y + boxHeight / 2 + 40;
  return s(
    'svg',
    {
      class: 'cycle',
      width: String(width),
      height: String(height),
      viewBox: `0 0 ${width} ${height}`,
      role: 'img',
      'aria-label': 'Each transaction must come before the next, and the last before the first',
    },
    ...dependencies.flatMap((one, i) =>
      i < dependencies.length - 1 ? down(places[i] ?? first, one) : back(first, last, one),
    ),
    ...dependencies.flatMap(({ from }, i) => {
      const transaction = transactions[from];
      return transaction === undefined ? [] : [box(places[i] ?? first, transaction)];
    }),
  );
}
