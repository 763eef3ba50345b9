/** A mean as a bar from zero, with its confidence interval: ███████├──┤ */

import type { Spread } from '#packages/core/metrics/compare';
import { systemClass } from '../../kit/system-look.ts';
import { s } from '../../kit/viewer/dom.ts';

const width = 96;

/** `most` is the scale's maximum, and `at` the system's index. The caller adds the label. */
export function drawBar(
  spread: Spread | null | undefined,
  most: number,
  at: number,
): SVGSVGElement {
  const x = (value: number): number => 1 + (Math.max(0, value) / most) * (width - 2);
  const { mean = 0, margin = 0 } = spread ?? {};
  const [from, to] = [x(mean - margin), x(mean + margin)];
  return s(
    'svg',
    { class: `bars ${systemClass(at)}`, viewBox: `0 0 ${width} 12`, 'aria-hidden': 'true' },
    s('rect', { class: 'bar', x: '0', y: '1', width: String(x(mean)), height: '10' }),
    ...(margin === 0
      ? []
      : [s('path', { class: 'range', d: `M${from} 6H${to}M${from} 2v8M${to} 2v8` })]),
  );
}
