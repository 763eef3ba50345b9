/** The time axis of drawings in SVG; `drawTicks` is the same for canvases. */

import type { Tick } from 'porcupine-ts/marks';
import { s } from '../dom.ts';
import { n, textPx } from './svg.ts';

interface Bounds {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  /** The baseline of the labels. */
  readonly labelY: number;
}

const betweenPx = 20;

/** Draws a line per tick. Labels are kept within the bounds, and skipped if they would overlap. */
export function drawAxis(
  ticks: readonly Tick[],
  { left, right, top, bottom, labelY }: Bounds,
  fontPx = 11,
): SVGElement[] {
  let free = left;
  return ticks.flatMap(({ x, text }) => {
    const line = s('line', { x1: n(x), x2: n(x), y1: n(top), y2: n(bottom), class: 'tick' });
    const wide = textPx(text, fontPx);
    const begin = Math.max(left, Math.min(x - wide / 2, right - wide));
    if (text === '' || begin < free) return [line];
    free = begin + wide + betweenPx;
    return [line, s('text', { x: n(begin + wide / 2), y: n(labelY), class: 'ticklabel' }, text)];
  });
}
