/** The coverage of guided searches over time, for the reports of hunts and campaigns. */

import { systemDash } from '../system-look.ts';
import { duration, grouped } from '../text.ts';
import { figureOf } from './charts/quantities.ts';
import { h } from './dom.ts';
import { systemColor } from './system-mark.ts';

export interface Curve {
  /** The index of its system, which determines colour and dashes. */
  readonly system: number;
  readonly points: readonly (readonly [seconds: number, features: number])[];
}

const note =
  'A feature is an event in a context that no earlier test reached. While a curve still rises, a longer hunt tests new behaviour.';

export function coverageCurves(curves: readonly Curve[], caption: string): HTMLElement {
  const ends = curves.map(({ points }) => points.at(-1) ?? ([0, 0] as const));
  const seconds = Math.max(1, ...ends.map(([x]) => x));
  const features = Math.max(1, ...ends.map(([, y]) => y));
  const chart = figureOf(
    {
      series: curves.map(({ system, points }) => ({
        points,
        look: { kind: 'line', dash: systemDash(system) },
        color: () => systemColor(system),
      })),
      most: features * 1.05,
      words: (count) => (count < 1000 ? String(count) : `${count / 1000}k`),
      range: () => [0, seconds],
      xWords: (x) => (x === 0 ? '0' : duration(x * 1000)),
    },
    260,
    `Up to ${grouped(features)} features in ${duration(seconds * 1000)}`,
  );
  return h('figure', {}, h('figcaption', {}, caption), chart, h('p', { class: 'note' }, note));
}
