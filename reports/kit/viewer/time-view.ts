/** The visible time range and the time under the pointer, which all charts share. */

export interface TimeView {
  readonly durationMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** Where the pointer is, on any chart. */
  readonly cursorMs: number | null;
  /** Where the page's time cursor is, if it has one. */
  markMs: number | null;
  /** A page with a time cursor sets this, so that its sections can move the cursor. */
  moveCursor?: (atMs: number) => void;
  readonly zoomed: boolean;
  /** Shows [from, to], clamped to the run and to a minimum width. */
  show(fromMs: number, toMs: number): void;
  /** Factor below 1 zooms in. */
  zoom(factor: number, aroundMs: number): void;
  /** Moves by a fraction of the visible range. */
  pan(share: number): void;
  readonly reset: () => void;
  point(atMs: number | null): void;
  mark(atMs: number): void;
  /**
   * Called at most once per frame. `range` is true if the range changed, and false if only the
   * pointer moved.
   */
  onChange(listener: (range: boolean) => void): void;
}

/** No history needs a resolution finer than a microsecond. */
const narrowestMs = 0.001;

export function timeView(durationMs: number): TimeView {
  const listeners: ((range: boolean) => void)[] = [];
  let fromMs = 0;
  let toMs = durationMs;
  let cursorMs: number | null = null;
  let pending: 'nothing' | 'cursor' | 'range' = 'nothing';
  const changed = (what: 'cursor' | 'range'): void => {
    if (pending === 'nothing') {
      requestAnimationFrame(() => {
        const range = pending === 'range';
        pending = 'nothing';
        for (const listener of listeners) listener(range);
      });
    }
    if (pending !== 'range') pending = what;
  };
  const view: TimeView = {
    durationMs,
    markMs: null,
    get fromMs() {
      return fromMs;
    },
    get toMs() {
      return toMs;
    },
    get cursorMs() {
      return cursorMs;
    },
    get zoomed() {
      return fromMs > 0 || toMs < durationMs;
    },
    show(from, to) {
      const width = Math.min(durationMs, Math.max(narrowestMs, to - from));
      fromMs = Math.max(0, Math.min(from, durationMs - width));
      toMs = fromMs + width;
      changed('range');
    },
    zoom(factor, around) {
      view.show(around - (around - fromMs) * factor, around + (toMs - around) * factor);
    },
    pan(share) {
      const step = (toMs - fromMs) * share;
      view.show(fromMs + step, toMs + step);
    },
    reset: () => view.show(0, durationMs),
    point(at) {
      if (at === cursorMs) return;
      cursorMs = at;
      changed('cursor');
    },
    mark(at) {
      view.markMs = at;
      changed('cursor');
    },
    onChange: (listener) => listeners.push(listener),
  };
  return view;
}
