/**
 * Draws the selected linearization: a line through its linearization points, which are numbered
 * where there is room.
 */

import { barHeight } from './bars.ts';
import type { State } from './state.ts';
import { font, type Theme } from './theme.ts';
import { laneHeight } from './view.ts';

/** More visible points than this would be unreadable. */
const maxPoints = 1500;
const pointTop = 5 + barHeight + 3;

const firstAtOrAfter = (moments: Float64Array, at: number): number => {
  let low = 0;
  let high = moments.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((moments[middle] ?? 0) < at) low = middle + 1;
    else high = middle;
  }
  return low;
};

interface Point {
  readonly step: number;
  readonly x: number;
  readonly y: number;
}

const numberWidth = ({ step }: Point): number => Math.max(14, `${step + 1}`.length * 6 + 6);

export function drawChain(state: State, ctx: CanvasRenderingContext2D, theme: Theme): void {
  const { view, moments, order, layout, selected } = state;
  const from = Math.max(0, firstAtOrAfter(moments, view.from) - 1);
  const to = Math.min(moments.length, firstAtOrAfter(moments, view.to) + 1);
  if (to - from > maxPoints) return;
  const points: Point[] = [];
  for (let step = from; step < to; step += 1) {
    const lane = layout.laneOf[order.operations[step] ?? 0] ?? 0;
    const y = lane * laneHeight - view.top + pointTop;
    points.push({ step, x: view.x(moments[step] ?? 0), y });
  }
  ctx.strokeStyle = theme['band-edge'];
  ctx.lineWidth = 1.5;
  ctx.beginPath();
  for (const { x, y } of points) ctx.lineTo(x, y);
  ctx.stroke();
  ctx.font = font(10, 600);
  ctx.textAlign = 'center';
  ctx.textBaseline = 'middle';
  const crowded = new Set<Point>();
  for (const lane of Map.groupBy(points, ({ y }) => y).values()) {
    for (const [at, point] of lane.entries()) {
      const before = lane[at - 1];
      if (before && point.x - before.x <= numberWidth(point)) crowded.add(before).add(point);
    }
  }
  for (const point of points) {
    const isSelected = order.operations[point.step] === selected;
    drawPoint(ctx, theme, point, { hasRoom: !crowded.has(point) || isSelected, isSelected });
  }
}

function drawPoint(
  ctx: CanvasRenderingContext2D,
  theme: Theme,
  point: Point,
  { hasRoom, isSelected }: { readonly hasRoom: boolean; readonly isSelected: boolean },
): void {
  const { step, x, y } = point;
  ctx.strokeStyle = theme.ink;
  ctx.lineWidth = 1.5;
  ctx.beginPath();
  ctx.moveTo(x, y - 9);
  ctx.lineTo(x, y);
  ctx.stroke();
  ctx.fillStyle = isSelected ? theme.ink : theme.surface;
  ctx.beginPath();
  if (!hasRoom) {
    ctx.fillStyle = theme.ink;
    ctx.arc(x, y, 2, 0, 7);
    ctx.fill();
    return;
  }
  const text = `${step + 1}`;
  const width = numberWidth(point);
  ctx.roundRect(x - width / 2, y - 6.5, width, 13, 6.5);
  ctx.fill();
  ctx.lineWidth = 1;
  ctx.stroke();
  ctx.fillStyle = isSelected ? theme.surface : theme.ink;
  ctx.fillText(text, x, y + 0.5);
}
