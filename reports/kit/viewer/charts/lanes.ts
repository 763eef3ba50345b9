/** The lanes of nodes, with their leaderships and faults. */

import type { Leadership } from '#packages/core/metrics/types';
import { duration } from '../../text.ts';
import { key, s } from '../dom.ts';
import { leaderTermsOf } from './leader-terms.ts';
import { n, textPx } from './svg.ts';
import { texturePattern } from './textures.ts';

/** Maps time to px. */
export interface Plane {
  readonly left: number;
  readonly right: number;
  readonly x: (ms: number) => number;
}

/**
 * An interval of a lane. `down` and `paused` are drawn over the role of a node, and `fault` below
 * it.
 */
export interface Span {
  readonly node: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly look: 'leader' | 'deposed' | 'down' | 'paused' | 'fault' | 'fault dots';
  /** The first that fits is drawn. */
  readonly labels: readonly string[];
  /** The tooltip; the first line is a heading. */
  readonly lines: readonly string[];
}

/**
 * A leader is shown as deposed once another node leads in a later term. `era` is the system's word
 * for a term.
 */
export function leaderSpans(leaderships: readonly Leadership[], era: string): Span[] {
  return leaderTermsOf(leaderships).flatMap(
    ({ node, term, isCounted, startMs, overtakenMs, endMs }) => {
      const span = (look: 'leader' | 'deposed', fromMs: number, toMs: number): Span => {
        const long = isCounted
          ? look
          : `${look === 'deposed' ? 'old leader' : look} · ${era} ${term}`;
        const labels = isCounted ? [long] : [long, `${era.charAt(0)}${term}`];
        return {
          node,
          fromMs,
          toMs,
          look,
          labels,
          lines: [`${node}: ${long}`, `from ${duration(fromMs)} to ${duration(toMs)}`],
        };
      };
      return [
        span('leader', startMs, overtakenMs),
        ...(overtakenMs < endMs ? [span('deposed', overtakenMs, endMs)] : []),
      ];
    },
  );
}

export const bandPx = 20;

/** Relative to the middle of a lane, px. */
const places = {
  role: { top: -bandPx / 2, height: bandPx, font: 12, base: 4 },
  outage: { top: -bandPx / 2 - 2, height: bandPx + 4, font: 12, base: 4 },
  fault: { top: bandPx / 2 + 9, height: 11, font: 10, base: bandPx / 2 + 18 },
} as const;

const placeOf = (look: Span['look']): keyof typeof places =>
  look.startsWith('fault') ? 'fault' : look === 'down' || look === 'paused' ? 'outage' : 'role';

/** `y` is the middle of the lane. Empty if the span is out of view. */
export function drawSpan(
  { left, right, x }: Plane,
  { fromMs, toMs, look, labels }: Span,
  y: number,
): SVGElement[] {
  const [begin, end] = [Math.max(left, x(fromMs)), Math.min(right, x(toMs))];
  if (begin > end) return [];
  const width = Math.max(1, end - begin);
  const place = placeOf(look);
  const { top, height, font, base } = places[place];
  const box = { x: n(begin), y: n(y + top), width: n(width), height: n(height) };
  const isRole = place === 'role';
  const shapes: SVGElement[] = isRole
    ? [s('rect', { ...box, class: `band ${look}` })]
    : [
        s('rect', { ...box, class: `bar ${look} back` }),
        s('rect', { ...box, class: `bar ${look}` }),
      ];
  // Capitals are wider, and letter-spaced.
  const widthOf = (label: string): number => textPx(label, isRole ? font : font + 3);
  const text = labels.find((label) => widthOf(label) < width);
  if (text === undefined) return shapes;
  const at = place === 'outage' ? begin + width / 2 : begin + (isRole ? 6 : 4);
  const kind = `${isRole ? 'rolename' : 'barlabel'} ${look}`;
  shapes.push(s('text', { x: n(at), y: n(y + base), class: kind }, text));
  return shapes;
}

/** The baseline of a lane. */
export const lifeline = ({ left, right }: Plane, y: number): SVGElement =>
  s('line', { x1: n(left), x2: n(right), y1: n(y), y2: n(y), class: 'life' });

export const laneName = ({ left }: Plane, y: number, node: string): SVGElement =>
  s('text', { x: n(left - 10), y: n(y + 5), class: 'name' }, node);

/** The fill patterns of faults. Every SVG element needs its own. */
export const laneTextures = (): SVGElement[] => [
  texturePattern('down', 'cross'),
  texturePattern('paused', 'upright'),
  texturePattern('fault', 'diagonal'),
  texturePattern('dots', 'dots'),
];

export const laneKeys = (): HTMLElement[] => [
  key('k-leader', 'leader'),
  key('k-deposed', 'old leader: a newer term has begun'),
  key('k-down', 'down'),
  key('k-paused', 'paused'),
  key('k-fault', 'affected by a fault'),
];
