/**
 * Drawing primitives for operation bars and the time axis, shared by all reports, on canvas and in
 * SVG.
 */

/** A path builder: a canvas context, a `Path2D`, or the recorder in `pathOf`. */
export interface Pen {
  moveTo(x: number, y: number): void;
  lineTo(x: number, y: number): void;
  quadraticCurveTo(bendX: number, bendY: number, x: number, y: number): void;
}

/** Records a drawing as the `d` attribute of an SVG path. */
export function pathOf(draw: (pen: Pen) => void): string {
  const steps: string[] = [];
  const step = (letter: string, coordinates: readonly number[]): void => {
    steps.push(letter + coordinates.map((at) => Number(at.toFixed(1))).join(' '));
  };
  draw({
    moveTo: (...to) => step('M', to),
    lineTo: (...to) => step('L', to),
    quadraticCurveTo: (...to) => step('Q', to),
  });
  return steps.join('');
}

export interface Bar {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const cornerPx = 3;

/**
 * Outlines an operation from call to return. An `open` bar, for an indeterminate one, has no right
 * edge.
 */
export function outline(pen: Pen, { x, y, width, height }: Bar, end: 'closed' | 'open'): void {
  const [right, bottom] = [x + width, y + height];
  const r = Math.min(cornerPx, width / 2, height / 2);
  pen.moveTo(right - r, y);
  pen.lineTo(x + r, y);
  pen.quadraticCurveTo(x, y, x, y + r);
  pen.lineTo(x, bottom - r);
  pen.quadraticCurveTo(x, bottom, x + r, bottom);
  pen.lineTo(right - r, bottom);
  if (end === 'open') return;
  pen.quadraticCurveTo(right, bottom, right, bottom - r);
  pen.lineTo(right, y + r);
  pen.quadraticCurveTo(right, y, right - r, y);
}

const stripePx = 8;

/** Hatches the illegal operation, so that it is not marked by colour alone. */
export function stripes(pen: Pen, { x, y, width, height }: Bar): void {
  const [right, bottom] = [x + width, y + height];
  for (let from = x - height + stripePx / 2; from < right; from += stripePx) {
    const [left, end] = [Math.max(from, x), Math.min(from + height, right)];
    pen.moveTo(left, bottom - (left - from));
    pen.lineTo(end, bottom - (end - from));
  }
}

export interface Tick {
  readonly x: number;
  /** Empty for an unlabelled grid line. */
  readonly text: string;
}

/** The part of a canvas context that an axis uses. */
interface Brush {
  fillStyle: unknown;
  textAlign: string;
  textBaseline: string;
  fillRect(x: number, y: number, width: number, height: number): void;
  fillText(text: string, x: number, y: number): void;
  measureText(text: string): { readonly width: number };
}

/**
 * Draws grid lines from `top` to `bottom`, with labels below that stay between `left` and `right`.
 */
export function drawTicks(
  brush: Brush,
  ticks: readonly Tick[],
  { top, bottom, left, right }: Readonly<Record<'top' | 'bottom' | 'left' | 'right', number>>,
  { grid, muted }: Readonly<Record<'grid' | 'muted', string>>,
): void {
  brush.textAlign = 'center';
  brush.textBaseline = 'top';
  for (const { x, text } of ticks) {
    brush.fillStyle = grid;
    brush.fillRect(Math.round(x), top, 1, bottom - top);
    if (text === '') continue;
    brush.fillStyle = muted;
    const half = brush.measureText(text).width / 2;
    brush.fillText(text, Math.max(left + half, Math.min(x, right - half)), bottom + 7);
  }
}
