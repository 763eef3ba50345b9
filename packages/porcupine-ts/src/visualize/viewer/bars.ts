/**
 * Draws operations as bars in their clients' lanes. Skips those outside the viewport, or within a
 * pixel already drawn.
 */

import { outline, stripes } from '../marks.ts';
import type { State } from './state.ts';
import { font, type Theme } from './theme.ts';
import { laneHeight } from './view.ts';

const barTop = 5;
export const barHeight = 18;
/** An approximate character width; measuring text would cost more than drawing it. */
const characterPx = 6.4;

/** The index of a lane's first operation that ends at or after a position. */
export function firstEnding(
  operations: readonly number[],
  end: Float64Array,
  position: number,
): number {
  let low = 0;
  let high = operations.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((end[operations[middle] ?? 0] ?? Infinity) < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The visible lanes, as a half-open range. */
export function visibleLanes({ view, layout }: State): readonly [number, number] {
  const first = Math.floor(view.top / laneHeight);
  const last = Math.ceil((view.top + view.lanePixels) / laneHeight);
  return [Math.max(0, first), Math.min(layout.lanes.length, last)];
}

interface Bar {
  readonly op: number;
  readonly x: number;
  readonly width: number;
  readonly y: number;
  /** Where the lane's next bar begins; the label may extend that far. */
  readonly free: number;
}

/** Insets a bar. A 1 px stroke is crisp with an inset of 0.5. */
const boxOf = ({ x, y, width }: Bar, inside: number) => ({
  x: x + inside,
  y: y + inside,
  width: width - 2 * inside,
  height: barHeight - 2 * inside,
});

export class Bars {
  readonly #state: State;
  readonly #ctx: CanvasRenderingContext2D;
  readonly #theme: Theme;

  constructor(state: State, ctx: CanvasRenderingContext2D, theme: Theme) {
    this.#state = state;
    this.#ctx = ctx;
    this.#theme = theme;
  }

  draw(): void {
    const { layout, view } = this.#state;
    this.#ctx.font = font(12);
    this.#ctx.textBaseline = 'middle';
    this.#ctx.textAlign = 'left';
    const [first, last] = visibleLanes(this.#state);
    for (let lane = first; lane < last; lane += 1) {
      const y = lane * laneHeight - view.top + barTop;
      this.#lane(layout.lanes[lane]?.operations ?? [], y);
    }
  }

  #lane(operations: readonly number[], y: number): void {
    const { layout, view, part, selected, matches } = this.#state;
    const marked: Bar[] = [];
    let drawnTo = -Infinity;
    for (
      let at = firstEnding(operations, layout.barEnd, view.from);
      at < operations.length;
      at += 1
    ) {
      const op = operations[at] as number;
      const start = layout.start[op] ?? 0;
      if (start > view.to) break;
      const x = Math.max(-20, view.x(start));
      const end = Math.min(
        view.pixels + 20,
        view.x(Math.min(layout.barEnd[op] ?? 0, view.width * 2)),
      );
      const next = operations[at + 1];
      const free = next === undefined ? view.pixels : view.x(layout.start[next] ?? 0);
      const bar = { op, x, width: Math.max(2, end - x), y, free };
      const isMarked =
        op === selected || op === part.blocked || matches[op] === 1 || part.conflict.includes(op);
      if (isMarked) marked.push(bar);
      else if (end > drawnTo + 0.5) {
        this.#bar(bar);
        drawnTo = end;
      }
    }
    // Draw highlighted bars last, however narrow they are.
    for (const bar of marked) this.#marked(bar);
  }

  #bar(bar: Bar): void {
    const { part, stepOf } = this.#state;
    const ctx = this.#ctx;
    const isPlaced = (stepOf[bar.op] ?? -1) >= 0;
    const isOpen = part.return[bar.op] === null;
    const [color, tint] = isOpen
      ? [this.#theme.info, this.#theme['info-tint']]
      : [isPlaced ? this.#theme.ok : this.#theme.muted, this.#theme['ok-tint']];
    if (bar.width < 4 && !isOpen) {
      ctx.fillStyle = color;
      ctx.fillRect(bar.x, bar.y, bar.width, barHeight);
    } else {
      ctx.fillStyle = isPlaced ? tint : this.#theme.surface;
      ctx.strokeStyle = color;
      ctx.lineWidth = 1;
      ctx.setLineDash(isOpen ? [5, 3] : []);
      ctx.beginPath();
      outline(ctx, boxOf(bar, 0.5), isOpen ? 'open' : 'closed');
      ctx.fill();
      ctx.stroke();
      ctx.setLineDash([]);
    }
    this.#label(bar, isPlaced ? this.#theme.ink : this.#theme.muted);
  }

  #marked(bar: Bar): void {
    const { part, selected, matches } = this.#state;
    const ctx = this.#ctx;
    if (bar.op === part.blocked) this.#blocked(bar);
    else this.#bar(bar);
    const frame = (color: string, by: number): void => {
      ctx.strokeStyle = color;
      ctx.lineWidth = 2;
      ctx.strokeRect(bar.x - by, bar.y - by, bar.width + 2 * by, barHeight + 2 * by);
    };
    if (part.conflict.includes(bar.op)) frame(this.#theme.bad, 0);
    if (matches[bar.op] === 1) frame(this.#theme.found, 1);
    if (bar.op === selected) frame(this.#theme.ink, 2);
  }

  /** Stripes and a cross, so that it is not marked by colour alone. */
  #blocked(bar: Bar): void {
    const ctx = this.#ctx;
    const box = boxOf(bar, 0);
    ctx.fillStyle = this.#theme['tint-bad'];
    ctx.strokeStyle = this.#theme.bad;
    ctx.lineWidth = 2;
    ctx.beginPath();
    outline(ctx, box, 'closed');
    ctx.fill();
    ctx.stroke();
    ctx.globalAlpha = 0.3;
    ctx.beginPath();
    stripes(ctx, box);
    ctx.stroke();
    ctx.globalAlpha = 1;
    this.#label(bar, this.#theme.bad, '✕ ');
  }

  /** Truncates the label at the next bar. */
  #label({ op, x, width, y, free }: Bar, color: string, before = ''): void {
    const left = Math.max(x, 0) + 6;
    const right = Math.max(x + width, Math.min(free, this.#state.view.pixels) - 4);
    const room = Math.floor((right - left - 4) / characterPx);
    if (room < 2) return;
    const text = before + this.#state.label(op);
    this.#ctx.fillStyle = color;
    this.#ctx.fillText(
      text.length > room ? `${text.slice(0, room - 1)}…` : text,
      left,
      y + barHeight / 2 + 0.5,
      Math.max(1, right - left - 2),
    );
  }
}
