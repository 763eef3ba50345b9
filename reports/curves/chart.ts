/**
 * A line chart as an SVG tree, which becomes a part of the page or a file of its own. Its colours
 * are attributes, so that a file needs no style sheet; the page overrides them by class.
 */

import { systemClass, systemDash, systemShape } from '../kit/system-look.ts';
import { escapeMarkup, plain, shorten } from '../kit/text.ts';
import { shapePath } from '../kit/viewer/charts/shapes.ts';
import { n, textPx } from '../kit/viewer/charts/svg.ts';
import { type Axis, type Scale, scaleOf } from './scale.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
  /** Half the height of its error bar. */
  readonly margin?: number | undefined;
  readonly isHollow?: boolean | undefined;
  readonly tooltip?: string;
}

export interface Series {
  /** An index into the legend. */
  readonly system: number;
  readonly look: 'curve' | 'marks' | 'line' | 'faint-line' | 'faint-marks';
  readonly points: readonly Point[];
}

export interface Chart {
  /** The name of its file. */
  readonly name: string;
  readonly title: string;
  /** Its text alternative. Default: the title and the legend. */
  readonly description?: string;
  readonly x: Axis;
  readonly y: Axis;
  readonly legend: readonly string[];
  /** Later ones are drawn over earlier ones. */
  readonly series: readonly Series[];
  /** A horizontal line, such as an objective. */
  readonly rule?: { readonly y: number; readonly label: string };
  /** A shaded range of x, such as a fault. */
  readonly band?: { readonly from: number; readonly to: number; readonly label: string };
}

export interface SvgNode {
  readonly tag: 'svg' | 'g' | 'path' | 'rect' | 'text' | 'title';
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly (SvgNode | string)[];
}

const node = (
  tag: SvgNode['tag'],
  attributes: SvgNode['attributes'],
  ...children: SvgNode['children']
): SvgNode => ({ tag, attributes, children });

const size = { width: 540, left: 68, right: 520, plotHeight: 250, row: 20 } as const;

/** Those of the light theme. */
const colors = ['#4350b8', '#b25c00', '#1d7f6b', '#9c2f6f', '#3f6c1d', '#7a5230', '#51606e'];
const ink = { class: 'chart-ink', color: '#1b2126', fill: 'currentColor' };
const paper = { class: 'chart-paper', fill: '#ffffff' };
const stroked = { fill: 'none', stroke: 'currentColor' };
const centred = { 'text-anchor': 'middle' };

const text = (x: number, y: number, content: string, more: SvgNode['attributes'] = {}): SvgNode =>
  node('text', { x: n(x), y: n(y), ...more }, plain(content));

const inColor = (
  system: number,
  more: SvgNode['attributes'],
  children: readonly SvgNode[],
): SvgNode =>
  node(
    'g',
    { class: systemClass(system), color: colors[system % colors.length] ?? '', ...more },
    ...children,
  );

const line = (system: number, d: string): SvgNode =>
  node('path', {
    d,
    ...stroked,
    'stroke-width': '1.8',
    'stroke-linejoin': 'round',
    'stroke-dasharray': systemDash(system).join(' ') || 'none',
  });

const mark = (system: number, { x, y, isHollow, tooltip }: Point, radius = 3.8): SvgNode =>
  node(
    'path',
    {
      d: shapePath(systemShape(system), 0, 0, radius),
      transform: `translate(${n(x)} ${n(y)})`,
      stroke: 'currentColor',
      'stroke-width': '1.4',
      ...(isHollow ? paper : { fill: 'currentColor' }),
    },
    ...(tooltip === undefined ? [] : [node('title', {}, plain(tooltip))]),
  );

/** Wraps into rows. `bottom` is the baseline of the last. */
function legendOf(names: readonly string[]): { nodes: SvgNode[]; bottom: number } {
  let x: number = size.left;
  let y = 42;
  const nodes = names.flatMap((name, system) => {
    const label = shorten(name, 60);
    const width = 34 + textPx(label, 12);
    if (x > size.left && x + width > size.width) [x, y] = [size.left, y + size.row];
    const sample = [line(system, `M${n(x)} ${y - 4}h28`), mark(system, { x: x + 14, y: y - 4 })];
    const entry = [inColor(system, {}, sample), text(x + 34, y, label)];
    x += width + 12;
    return entry;
  });
  return { nodes, bottom: y };
}

interface Frame {
  readonly x: Scale;
  readonly y: Scale;
  readonly top: number;
  readonly bottom: number;
}

function axesOf(chart: Chart, { x, y, top, bottom }: Frame): SvgNode[] {
  const { left, right } = size;
  const grid = y.ticks.map(({ value }) => `M${left} ${n(y.at(value))}H${right}`);
  const ticks = x.ticks.map(({ value }) => `M${n(x.at(value))} ${bottom}v5`);
  return [
    node('path', { d: grid.join(''), ...stroked, opacity: '0.1' }),
    node('path', {
      d: `M${left} ${top}V${bottom}H${right}${ticks.join('')}`,
      ...stroked,
      opacity: '0.6',
    }),
    ...x.ticks.map((tick) => text(x.at(tick.value), bottom + 19, tick.text, centred)),
    ...y.ticks.map((tick) =>
      text(left - 7, y.at(tick.value) + 4, tick.text, { 'text-anchor': 'end' }),
    ),
    text((left + right) / 2, bottom + 40, chart.x.label, centred),
    text(-(top + bottom) / 2, 15, chart.y.label, { ...centred, transform: 'rotate(-90)' }),
  ];
}

function annotationsOf({ rule, band }: Chart, { x, y, top, bottom }: Frame): SvgNode[] {
  const muted = { opacity: '0.7' };
  const shaded = band && [
    node('path', {
      d: `M${n(x.at(band.from))} ${top}H${n(x.at(band.to))}V${bottom}H${n(x.at(band.from))}Z`,
      opacity: '0.08',
    }),
    text(x.at(band.from) + 4, top + 14, band.label, muted),
  ];
  const ruled = rule && [
    node('path', {
      d: `M${size.left} ${n(y.at(rule.y))}H${size.right}`,
      ...stroked,
      ...muted,
      'stroke-dasharray': '3 3',
    }),
    text(size.left + 6, y.at(rule.y) - 5, rule.label, muted),
  ];
  return [...(shaded ?? []), ...(ruled ?? [])];
}

function seriesOf({ system, look, points }: Series, { x, y }: Frame, shiftPx: number): SvgNode {
  const placed = points.map((point) => ({
    ...point,
    x: x.at(point.x) + shiftPx,
    y: y.at(point.y),
  }));
  const bars = points.flatMap(({ margin, ...point }) => {
    if (!margin) return [];
    const d = `M${n(x.at(point.x) + shiftPx - 3)} ${n(y.at(point.y + margin))}h6h-3V${n(y.at(Math.max(0, point.y - margin)))}h-3h6`;
    return node('path', { d, ...stroked });
  });
  const isFaint = look.startsWith('faint');
  const path = placed.map((point, at) => `${at === 0 ? 'M' : 'L'}${n(point.x)} ${n(point.y)}`);
  return inColor(system, isFaint ? { opacity: '0.3' } : {}, [
    ...(look.endsWith('marks') ? [] : [line(system, path.join(''))]),
    ...bars,
    ...(look.endsWith('line')
      ? []
      : placed.map((point) => mark(system, point, isFaint ? 2 : undefined))),
  ]);
}

export function chartTree(chart: Chart): SvgNode {
  const { title, series, rule, band } = chart;
  const legend = legendOf(chart.legend);
  const top = legend.bottom + 16;
  const bottom = top + size.plotHeight;
  const points = series.flatMap((one) => one.points);
  const xs = [...points.map(({ x }) => x), ...(band ? [band.to] : [])];
  const ys = [...points.map(({ y, margin = 0 }) => y + margin), ...(rule ? [rule.y] : [])];
  const frame = {
    x: scaleOf(chart.x, xs, size.left, size.right),
    y: scaleOf(chart.y, ys, bottom, top),
    top,
    bottom,
  };
  // Systems with equal values would hide each other.
  const shiftPx = (system: number): number =>
    chart.x.categories ? 8 * (system - (chart.legend.length - 1) / 2) : 0;
  const box = { width: n(size.width), height: n(bottom + 50) };
  const label = plain(chart.description ?? `${title}: ${chart.legend.join('; ')}`);
  const font = { 'font-family': 'Helvetica, Arial, sans-serif', 'font-size': '12' };
  const heading = shorten(title, 90);
  const headingPx = Math.min(14, (14 * (size.width - size.left)) / textPx(heading, 14));
  return node(
    'svg',
    {
      ...box,
      viewBox: `0 0 ${box.width} ${box.height}`,
      role: 'img',
      'aria-label': label,
      ...font,
      ...ink,
    },
    node('rect', { ...box, ...paper }),
    text(size.left, 20, heading, { 'font-size': n(headingPx), 'font-weight': 'bold' }),
    ...legend.nodes,
    ...axesOf(chart, frame),
    ...annotationsOf(chart, frame),
    ...series.map((one) => seriesOf(one, frame, shiftPx(one.system))),
  );
}

function markupOf(part: SvgNode | string): string {
  if (typeof part === 'string') return escapeMarkup(part);
  const attributes = Object.entries(part.attributes).map(
    ([name, value]) => ` ${name}="${escapeMarkup(value)}"`,
  );
  return `<${part.tag}${attributes.join('')}>${part.children.map(markupOf).join('')}</${part.tag}>`;
}

export function chartFile(chart: Chart): string {
  const tree = chartTree(chart);
  return `${markupOf({ ...tree, attributes: { xmlns: 'http://www.w3.org/2000/svg', ...tree.attributes } })}\n`;
}
