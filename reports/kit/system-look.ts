/** Each system under comparison has a colour, a dash pattern and a shape. */

import type { ShapeName } from './viewer/charts/shapes.ts';

const shapes: readonly ShapeName[] = ['circle', 'diamond', 'square', 'triangle', 'wedge', 'bar'];

/** There are this many colours in the style sheet. */
const colors = 7;

/** The class that gives an element the colour of the system with this index. */
export const systemClass = (at: number): string => `system-${at % colors}`;

const dashes = [[], [7, 4], [2, 3], [9, 3, 2, 3], [14, 4], [1, 6], [9, 3, 2, 3, 2, 3]];

/** The dash pattern of its lines, so that they differ by more than colour. */
export const systemDash = (at: number): readonly number[] => dashes[at % dashes.length] ?? [];

export const systemShape = (at: number): ShapeName => shapes[at % shapes.length] ?? 'circle';
