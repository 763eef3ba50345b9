/**
 * A chart over the shared time axis: sizes, axis, pointer and keyboard. A `draw` function supplies
 * the content.
 */

import { drawTicks } from 'porcupine-ts/marks';
import { multiples } from 'porcupine-ts/ticks';
import { h, s } from '../dom.ts';
import { font, readTheme, type Theme } from '../theme.ts';
import type { TimeView } from '../time-view.ts';
import type { Tooltip } from '../tooltip.ts';
import { laneTextures, type Plane } from './lanes.ts';
import type { Plot } from './quantities.ts';
import { moment, timeStep } from './ticks.ts';

/** The margins are equal in all charts, so that their time axes align. All sizes are in CSS px. */
const marginLeft = 76;
const marginRight = 14;

/** The height of the labels of the time axis. */
const axisHeight = 24;

/** A drag shorter than this is a click. */
const dragMin = 5;

/** Where and how to draw. */
export interface Frame extends Plane {
  readonly context: CanvasRenderingContext2D;
  readonly theme: Theme;
  readonly top: number;
  readonly bottom: number;
  /** From px to ms. */
  readonly ms: (x: number) => number;
}

/** What is under the pointer. */
export interface Hover {
  readonly lines: readonly string[];
  /** Highlights it. */
  mark?(frame: Frame): void;
}

export interface ChartOptions {
  readonly name: string;
  /** Its text alternative. */
  readonly label: string;
  readonly view: TimeView;
  readonly tooltip: Tooltip;
  /** Labels of the time axis below. */
  readonly axis?: boolean;
  /** The height of the plot area. Called before every drawing. */
  height(frame: Frame): number;
  draw(frame: Frame): void;
  /** Series, drawn on top of that. */
  readonly plot?: Plot;
  /** An SVG layer on top, for a small number of shapes. */
  shapes?(frame: Frame): readonly SVGElement[];
  hover?(frame: Frame, x: number, y: number): Hover | null;
  click?(frame: Frame, x: number, y: number): void;
}

export interface Chart {
  readonly element: HTMLElement;
  redraw(): void;
}

interface Layers {
  readonly element: HTMLElement;
  readonly base: Plot;
  readonly shapes: SVGSVGElement;
  /**
   * Crosshair, selection and highlight, so that moving the pointer does not draw the data again.
   */
  readonly over: HTMLCanvasElement;
}

/** A canvas without series. */
function bare(): Plot {
  const element = h('canvas');
  const draw: Plot['draw'] = ({ width, height }, behind) =>
    behind?.(prepare(element, width, height));
  return { element, draw };
}

function layers({ name, label, plot: base = bare() }: ChartOptions): Layers {
  base.element.setAttribute('role', 'img');
  base.element.setAttribute('aria-label', label);
  const shapes = s('svg', { 'aria-hidden': 'true', class: 'lanes' });
  const over = h('canvas', { 'aria-hidden': 'true', class: 'over' });
  const element = h(
    'div',
    {
      class: 'chart',
      tabindex: '0',
      role: 'group',
      'aria-label': `${name}. Plus and minus zoom, arrow keys move, 0 shows all.`,
    },
    base.element,
    shapes,
    over,
  );
  return { element, base, shapes, over };
}

/** Scales a canvas to the device's pixel ratio, and returns its cleared context. */
function prepare(canvas: HTMLCanvasElement, width: number, height: number) {
  const scale = devicePixelRatio || 1;
  const [w, hgt] = [Math.round(width * scale), Math.round(height * scale)];
  if (canvas.width !== w || canvas.height !== hgt) {
    canvas.width = w;
    canvas.height = hgt;
    canvas.style.height = `${height}px`;
  }
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('this browser cannot draw on a canvas');
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.clearRect(0, 0, width, height);
  return context;
}

function frameOf(
  context: CanvasRenderingContext2D,
  theme: Theme,
  view: TimeView,
  width: number,
  height: number,
): Frame {
  const [left, right] = [marginLeft, Math.max(marginLeft + 50, width - marginRight)];
  const perMs = (right - left) / (view.toMs - view.fromMs);
  return {
    context,
    theme,
    left,
    right,
    top: 4,
    bottom: 4 + height,
    x: (ms) => left + (ms - view.fromMs) * perMs,
    ms: (x) => view.fromMs + (x - left) / perMs,
  };
}

/** Vertical grid lines at the ticks of time, and their labels where there is room for them. */
export function drawTimeAxis(frame: Frame, labels: boolean): void {
  const { context, theme, left, right, top, bottom } = frame;
  const [from, to] = [frame.ms(left), frame.ms(right)];
  const step = timeStep(to - from, 90 / (right - left));
  context.font = font(12);
  const ticks = multiples(from, to, step).map((at) => ({
    x: frame.x(at),
    text: labels ? moment(at, step) : '',
  }));
  drawTicks(context, ticks, { top, bottom, left: 0, right: right + marginRight }, theme);
}

/** Clips the drawing to the plot area. */
export function within(frame: Frame, draw: () => void): void {
  const { context, left, right, top, bottom } = frame;
  context.save();
  context.beginPath();
  context.rect(left, top, right - left, bottom - top);
  context.clip();
  draw();
  context.restore();
}

interface Pointer {
  /** Where a drag began. */
  dragFrom: number | null;
  x: number | null;
  y: number;
}

function drawOver(frame: Frame, view: TimeView, pointer: Pointer, found: Hover | null): void {
  const { context, theme, top, bottom } = frame;
  within(frame, () => {
    if (pointer.dragFrom !== null && pointer.x !== null) {
      context.fillStyle = theme.ok;
      context.globalAlpha = 0.16;
      context.fillRect(pointer.dragFrom, top, pointer.x - pointer.dragFrom, bottom - top);
      context.globalAlpha = 1;
    }
    context.fillStyle = theme.ink;
    if (view.markMs !== null) context.fillRect(frame.x(view.markMs) - 1, top, 2, bottom - top);
    if (view.cursorMs === null) return;
    const x = Math.round(frame.x(view.cursorMs)) + 0.5;
    context.strokeStyle = theme.muted;
    context.setLineDash([3, 3]);
    context.beginPath();
    context.moveTo(x, top);
    context.lineTo(x, bottom);
    context.stroke();
    context.setLineDash([]);
  });
  found?.mark?.(frame);
}

function listenToKeys(element: HTMLElement, view: TimeView): void {
  const middle = (): number => (view.fromMs + view.toMs) / 2;
  const actions = new Map<string, () => void>([
    ['+', () => view.zoom(0.5, middle())],
    ['=', () => view.zoom(0.5, middle())],
    ['-', () => view.zoom(2, middle())],
    ['ArrowLeft', () => view.pan(-0.2)],
    ['ArrowRight', () => view.pan(0.2)],
    ['0', view.reset],
    ['Escape', view.reset],
  ]);
  element.addEventListener('keydown', (event) => {
    const action = event.ctrlKey || event.metaKey ? undefined : actions.get(event.key);
    if (action === undefined) return;
    event.preventDefault();
    action();
  });
}

interface PointerListener {
  readonly frame: () => Frame;
  readonly pointer: Pointer;
  readonly view: TimeView;
  /** The pointer moved, `at` in the page, or left (null). */
  readonly moved: (at: { readonly x: number; readonly y: number } | null) => void;
  readonly clicked: (x: number, y: number) => void;
}

function listenToPointer(over: HTMLCanvasElement, listener: PointerListener): void {
  const { frame, pointer, view, moved, clicked } = listener;
  const inside = (event: PointerEvent): number => {
    const { left, right } = frame();
    return Math.max(left, Math.min(right, event.offsetX));
  };
  over.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    over.setPointerCapture(event.pointerId);
    pointer.dragFrom = inside(event);
  });
  over.addEventListener('pointermove', (event) => {
    pointer.x = inside(event);
    pointer.y = event.offsetY;
    view.point(frame().ms(pointer.x));
    moved({ x: event.clientX, y: event.clientY });
  });
  over.addEventListener('pointerup', (event) => {
    const from = pointer.dragFrom;
    pointer.dragFrom = null;
    if (from === null) return;
    const to = inside(event);
    if (Math.abs(to - from) < dragMin) return clicked(to, event.offsetY);
    const { ms } = frame();
    view.show(ms(Math.min(from, to)), ms(Math.max(from, to)));
  });
  over.addEventListener('pointerleave', () => {
    pointer.x = null;
    view.point(null);
    moved(null);
  });
  over.addEventListener('dblclick', view.reset);
}

/** Drawing sets a chart's height, which must not cause a second drawing. */
function onWidthChange(element: HTMLElement, changed: () => void): void {
  let width = 0;
  new ResizeObserver(() => {
    if (element.clientWidth === width) return;
    width = element.clientWidth;
    changed();
  }).observe(element);
}

/** The chart draws itself when it is added to the page, and whenever the view changes. */
export function chart(options: ChartOptions): Chart {
  const { view, tooltip } = options;
  const { element, base, shapes, over } = layers(options);
  const pointer: Pointer = { dragFrom: null, x: null, y: 0 };
  let theme = readTheme();
  let plotHeight = 0;
  let found: Hover | null = null;
  const width = (): number => element.clientWidth;
  const height = (): number => plotHeight + (options.axis ? axisHeight : 0) + 8;
  const frame = (): Frame =>
    frameOf(prepare(over, width(), height()), theme, view, width(), plotHeight);
  const redrawOver = (): void => drawOver(frame(), view, pointer, found);
  const redraw = (): void => {
    if (width() === 0) return;
    theme = readTheme();
    plotHeight = options.height(frame());
    const room = frame();
    element.style.height = `${height()}px`;
    base.draw({ ...room, width: width(), height: height() }, (context) => {
      const drawing = { ...room, context };
      drawTimeAxis(drawing, options.axis === true);
      options.draw(drawing);
    });
    if (options.shapes !== undefined) {
      shapes.replaceChildren(s('defs', {}, ...laneTextures()), ...options.shapes(room));
    }
    redrawOver();
  };
  listenToKeys(element, view);
  listenToPointer(over, {
    frame,
    pointer,
    view,
    clicked: (x, y) => options.click?.(frame(), x, y),
    moved(at) {
      const { x, y, dragFrom } = pointer;
      found =
        at === null || x === null || dragFrom !== null
          ? null
          : (options.hover?.(frame(), x, y) ?? null);
      tooltip.show(found === null || at === null ? null : { ...at, lines: found.lines });
    },
  });
  view.onChange((range) => {
    if (range) found = null;
    if (range) redraw();
    else if (plotHeight > 0) redrawOver();
  });
  onWidthChange(element, redraw);
  return { element, redraw };
}
