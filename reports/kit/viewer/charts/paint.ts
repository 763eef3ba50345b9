/** Paints the marks of operations on a canvas. */

import type { OutcomeName } from '../../../run/types.ts';

/** Successes are filled, other outcomes are outlined, and indeterminate ones dashed. */
export function paint(
  context: CanvasRenderingContext2D,
  path: Path2D,
  outcome: OutcomeName,
  color: string,
): void {
  if (outcome === 'ok') {
    context.fillStyle = color;
    context.globalAlpha = 0.75;
    context.fill(path);
    context.globalAlpha = 1;
    return;
  }
  context.strokeStyle = color;
  context.lineWidth = 1.5;
  context.setLineDash(outcome === 'info' ? [2.2, 1.6] : []);
  context.stroke(path);
  context.setLineDash([]);
}
