/** The viewport: the visible range of the axis and of the lanes. */

export const laneHeight = 36;

/** Canvases narrower than this many pixels get the phone layout. */
const narrow = 480;

/** The fraction of the viewport kept free around a revealed interval. */
const margin = 0.12;

export class View {
  /** The length of the axis. */
  width = 1;
  lanes = 0;
  from = 0;
  to = 1;
  /** The vertical scroll offset, in pixels. */
  top = 0;
  /** The width of the label column, in pixels. */
  gutter = 112;
  /** The width and height of the lanes' area. */
  pixels = 1;
  lanePixels = 1;

  /** Divides the canvas between labels and lanes. */
  fit(width: number, lanePixels: number): void {
    this.gutter = width < narrow ? 64 : 112;
    this.pixels = Math.max(1, width - this.gutter);
    this.lanePixels = Math.max(1, lanePixels);
  }

  x(at: number): number {
    return ((at - this.from) / (this.to - this.from)) * this.pixels;
  }

  at(x: number): number {
    return this.from + (x / this.pixels) * (this.to - this.from);
  }

  get pixelsPerUnit(): number {
    return this.pixels / (this.to - this.from);
  }

  show(from: number, to: number): void {
    this.#set(from, to);
  }

  showAll(): void {
    this.#set(0, this.width);
  }

  /** Zooms by `factor` around the axis position `at`. */
  zoom(factor: number, at = (this.from + this.to) / 2): void {
    // Zooming further shows nothing new and loses precision.
    const minSpan = this.width / 4_000_000;
    const span = Math.min(this.width, Math.max(minSpan, (this.to - this.from) / factor));
    const share = (at - this.from) / (this.to - this.from);
    this.#set(at - share * span, at - share * span + span);
  }

  pan(pixels: number): void {
    const by = (pixels / this.pixels) * (this.to - this.from);
    this.#set(this.from + by, this.to + by);
  }

  scroll(pixels: number): void {
    this.top = Math.max(0, Math.min(this.top + pixels, this.lanes * laneHeight - this.lanePixels));
  }

  center(at: number): void {
    const half = (this.to - this.from) / 2;
    this.#set(at - half, at + half);
  }

  /** Pans to an interval without zooming. If it does not fit, pans to `moment`. */
  reveal(from: number, to: number, moment: number): void {
    const span = this.to - this.from;
    const free = span * margin;
    if (from >= this.from + free && to <= this.to - free) return;
    if (to - from <= span - 2 * free) this.center((from + to) / 2);
    else if (moment < this.from + free || moment > this.to - free) this.center(moment);
  }

  revealLane(lane: number): void {
    const at = lane * laneHeight;
    const isVisible = at >= this.top && at + laneHeight <= this.top + this.lanePixels;
    if (!isVisible) this.top = at - (this.lanePixels - laneHeight) / 2;
    this.scroll(0);
  }

  #set(from: number, to: number): void {
    const span = Math.min(to - from, this.width);
    this.from = Math.max(0, Math.min(from, this.width - span));
    this.to = this.from + span;
  }
}
