/** Arrows between nodes, and the cross where a message was lost. */

import { s } from '../dom.ts';
import { n } from './svg.ts';

/** Every drawing with messages needs one. */
export const arrowHead = (): SVGElement =>
  s(
    'marker',
    {
      id: 'head',
      viewBox: '0 0 8 8',
      refX: '8',
      refY: '4',
      markerUnits: 'userSpaceOnUse',
      markerWidth: '8',
      markerHeight: '8',
      orient: 'auto',
    },
    s('path', { d: 'M0 0L8 4L0 8z', class: 'head' }),
  );

export interface Segment {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

const reach = 4.5;

export const lostCross = (x: number, y: number): SVGElement =>
  s('path', { d: `M${n(x - reach)} ${n(y - reach)}l9 9m0 -9l-9 9`, class: 'cross' });

/** `kind` is the CSS class. */
export function drawMessage(
  { x1, y1, x2, y2 }: Segment,
  kind: string,
  isLost: boolean,
  attributes: Readonly<Record<string, string>> = {},
): SVGElement {
  const ends = { x1: n(x1), y1: n(y1), x2: n(x2), y2: n(y2) };
  return s(
    'g',
    { ...attributes, class: `mail ${kind}` },
    // A wider hit area for the pointer.
    s('line', { ...ends, class: 'catch' }),
    s('line', { ...ends, ...(isLost ? {} : { 'marker-end': 'url(#head)' }) }),
    isLost ? lostCross(x2, y2) : null,
  );
}
