/** The mark and the name of a system under comparison. */

import { systemClass, systemShape } from '../system-look.ts';
import { shapePath } from './charts/shapes.ts';
import { h, s } from './dom.ts';

/** The colour of the system with this index, for a canvas. */
export const systemColor = (at: number): string =>
  getComputedStyle(document.documentElement)
    .getPropertyValue(`--${systemClass(at)}`)
    .trim();

export const systemMark = (at: number, x: number, y: number, r = 5): SVGPathElement =>
  s('path', {
    d: shapePath(systemShape(at), x, y, r),
    class: 'mark',
  });

export const systemName = (systems: readonly string[], system: string): HTMLElement => {
  const at = Math.max(0, systems.indexOf(system));
  return h(
    'span',
    { class: `system ${systemClass(at)}` },
    s(
      'svg',
      { viewBox: '-8 -8 16 16', class: 'icon', 'aria-hidden': 'true' },
      systemMark(at, 0, 0),
    ),
    system,
  );
};
