/** The fill patterns of faults, which differ without colour. */

import type { FaultStyles } from '../../../run/types.ts';
import { s } from '../dom.ts';

export type Texture = FaultStyles[string]['texture'];

/** Diagonal lines that continue across tiles. */
const rising = 'M-1 9L9 -1M-1 1L1 -1M7 9L9 7';
const falling = 'M-1 -1L9 9M-1 7L1 9M7 -1L9 1';

/** In a tile of 8 by 8 px. */
const lines: Readonly<Record<Texture, string>> = {
  upright: 'M4 0V8',
  diagonal: rising,
  cross: `${rising}${falling}`,
  dots: 'M3 3h2v2h-2Z',
};

/** A fill: `url(#id)`. */
export const texturePattern = (id: string, texture: Texture): SVGElement =>
  s(
    'pattern',
    { id, width: '8', height: '8', patternUnits: 'userSpaceOnUse' },
    s('path', { d: lines[texture], class: 'hatch' }),
  );
