/** Draws the annotations, in scrollable rows above the operations. */

import type { AnnotationData } from '../page-data.ts';
import type { Layout } from './layout.ts';
import type { State } from './state.ts';
import { font, type Theme } from './theme.ts';

const rowHeight = 22;
/** Further rows need scrolling. */
const rowsShownMax = 8;
/** An approximate character width. */
const characterPx = 6;

interface Note {
  readonly data: AnnotationData;
  from: number;
  to: number;
}

interface Row {
  /** A ditto mark for the overflow rows of a name. */
  readonly name: string;
  readonly notes: readonly Note[];
}

const endOf = ({ end }: AnnotationData): number => end ?? Infinity;

/** One row per name, plus overflow rows for overlapping annotations. */
function rowsOf(annotations: readonly AnnotationData[]): readonly Row[] {
  const rows: Row[] = [];
  for (const [name, all] of Map.groupBy(annotations, ({ row }) => row)) {
    const own: { until: number; notes: Note[] }[] = [];
    for (const data of all.toSorted((a, b) => a.start - b.start)) {
      let row = own.find(({ until }) => until <= data.start);
      if (row === undefined) {
        row = { until: -Infinity, notes: [] };
        own.push(row);
      }
      row.until = endOf(data);
      row.notes.push({ data, from: 0, to: 0 });
    }
    for (const [nth, { notes }] of own.entries())
      rows.push({ name: nth === 0 ? name : '″', notes });
  }
  return rows;
}

export class Notes {
  readonly #state: State;
  readonly #rows: readonly Row[];
  #top = 0;
  /** The layout for which the positions were computed. */
  #positionedFor: Layout | undefined;

  constructor(state: State) {
    this.#state = state;
    this.#rows = rowsOf(state.page.annotations);
  }

  /** The height of the visible rows. */
  get height(): number {
    return Math.min(rowsShownMax, this.#rows.length) * rowHeight;
  }

  /** False when there was nothing left to scroll. */
  scroll(pixels: number): boolean {
    const before = this.#top;
    const most = this.#rows.length * rowHeight - this.height;
    this.#top = Math.max(0, Math.min(most, this.#top + pixels));
    return this.#top !== before;
  }

  /** One row up or down. */
  scrollRows(by: number): boolean {
    return this.scroll(by * rowHeight);
  }

  at(x: number, y: number): AnnotationData | undefined {
    const { view } = this.#state;
    const position = view.at(x);
    const near = 4 / view.pixelsPerUnit;
    this.#updatePositions();
    const row = this.#rows[Math.floor((y + this.#top) / rowHeight)];
    return row?.notes.findLast(({ from, to }) => from - near <= position && position <= to + near)
      ?.data;
  }

  drawNames(name: (text: string, y: number) => void): void {
    for (const [row, y] of this.#visibleRows()) name(row.name, y + 12);
  }

  /** Shades the annotations' intervals behind the operations, down to `bottom`. */
  drawBands(ctx: CanvasRenderingContext2D, theme: Theme, bottom: number): void {
    this.#updatePositions();
    const { view } = this.#state;
    ctx.fillStyle = theme.band;
    for (const { notes } of this.#rows) {
      for (const { data, from, to } of notes) {
        if (!data.isShaded || to < view.from || from > view.to) continue;
        const x = Math.max(-4, view.x(from));
        ctx.fillRect(x, this.height, Math.max(2, view.x(to) - x), bottom - this.height);
      }
    }
  }

  draw(ctx: CanvasRenderingContext2D, theme: Theme): void {
    this.#updatePositions();
    ctx.save();
    ctx.beginPath();
    ctx.rect(0, 0, this.#state.view.pixels, this.height);
    ctx.clip();
    ctx.font = font(11);
    ctx.textAlign = 'left';
    ctx.textBaseline = 'middle';
    for (const [row, y] of this.#visibleRows()) this.#row(ctx, theme, row, y);
    ctx.restore();
  }

  /** Drawn only if the rows overflow. */
  drawScrollbar(ctx: CanvasRenderingContext2D, theme: Theme, x: number): void {
    const all = this.#rows.length * rowHeight;
    if (all <= this.height) return;
    const height = Math.max(16, (this.height / all) * this.height);
    const y = (this.#top / (all - this.height)) * (this.height - height);
    ctx.fillStyle = theme['band-edge'];
    ctx.fillRect(x, y, 4, height);
  }

  *#visibleRows(): Generator<readonly [Row, number]> {
    const first = Math.floor(this.#top / rowHeight);
    for (let at = first; at <= first + rowsShownMax; at += 1) {
      const row = this.#rows[at];
      if (row !== undefined) yield [row, at * rowHeight - this.#top];
    }
  }

  #row(ctx: CanvasRenderingContext2D, theme: Theme, { notes }: Row, y: number): void {
    const { view } = this.#state;
    let drawnTo = -Infinity;
    for (const [nth, { data, from, to }] of notes.entries()) {
      if (to < view.from && from !== to) continue;
      if (from > view.to) break;
      const x = Math.max(-4, view.x(from));
      const end = Math.max(x + 2, Math.min(view.pixels + 4, view.x(to)));
      if (end < 0 || end <= drawnTo + 0.5) continue;
      drawnTo = end;
      ctx.fillStyle = theme['band-edge'];
      // Leave a gap between neighbours.
      ctx.fillRect(x, y + 3, Math.max(2, end - x - 1), rowHeight - 5);
      const next = notes[nth + 1];
      const isInstant = from === to;
      // An instant's label extends to its right.
      const room = isInstant ? (next === undefined ? view.pixels : view.x(next.from)) : end;
      drawLabel(ctx, theme, { text: data.text, x: Math.max(x, 0) + 5, end: room, y: y + 12 });
    }
  }

  #updatePositions(): void {
    const { layout } = this.#state;
    if (this.#positionedFor === layout) return;
    this.#positionedFor = layout;
    for (const { notes } of this.#rows) {
      for (const note of notes) Object.assign(note, layout.place(note.data));
    }
  }
}

function drawLabel(
  ctx: CanvasRenderingContext2D,
  theme: Theme,
  { text, x, end, y }: { text: string; x: number; end: number; y: number },
): void {
  const room = Math.floor((end - x) / characterPx);
  if (room < 3) return;
  ctx.fillStyle = theme.ink;
  ctx.fillText(text.length > room ? `${text.slice(0, room - 1)}…` : text, x, y, end - x);
}
