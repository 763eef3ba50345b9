/** A mean as a bar from zero, stacked by phase, with its confidence interval: ███▓▓▒▒├──┤ */

import type { Spread } from '#packages/core/metrics/compare';
import { phases } from '#packages/core/metrics/phases';
import { h, key, s } from '../../kit/viewer/dom.ts';
import { phaseNames, phasesInWords } from '../causes.ts';

export type Bar = Pick<Spread, 'mean' | 'margin' | 'parts'>;

/** `most` is the scale's maximum. The caller adds the label. */
export function drawBar(bar: Bar | null | undefined, most: number): SVGSVGElement {
  const x = (value: number): number => (100 * Math.min(most, Math.max(0, value))) / most;
  const { mean = 0, margin = 0, parts } = bar ?? {};
  const segments = parts
    ? phases.map((phase) => [phase, parts[phase] ?? 0] as const)
    : [['unknown', mean] as const];
  let start = 0;
  const rectangles = segments.map(([phase, ms]) => {
    const left = x(start);
    start += ms;
    const size = { x: String(left), y: '0', width: String(x(start) - left), height: '12' };
    return s('rect', { class: `phase-${phase}`, ...size });
  });
  const [from, to] = [x(mean - margin), x(mean + margin)];
  // An interval that leaves the scale has no end mark.
  const end = mean + margin > most ? '' : `M${to} 3v6`;
  const words = parts && phasesInWords(parts);
  return s(
    'svg',
    {
      class: 'bars',
      viewBox: '0 0 100 12',
      preserveAspectRatio: 'none',
      ...(words ? { role: 'img', 'aria-label': words } : { 'aria-hidden': 'true' }),
    },
    ...(words ? [s('title', {}, words)] : []),
    ...rectangles,
    ...(margin === 0 ? [] : [s('path', { class: 'range', d: `M${from} 3v6m0-3H${to}${end}` })]),
  );
}

/** The legend of these bars. Null if none has phases. */
export function phaseKeys(bars: readonly (Bar | null | undefined)[]): HTMLElement | null {
  const shown = bars.filter((bar) => bar?.mean);
  if (!shown.some((bar) => bar?.parts)) return null;
  return h(
    'div',
    { class: 'keys' },
    ...phases.map((phase) => key(`phase-${phase}`, phaseNames[phase])),
    shown.some((bar) => !bar?.parts) ? key('phase-unknown', 'phases unknown') : null,
  );
}
