/** The list of recent events, newest first. */

import { h } from '../../../reports/kit/viewer/dom.ts';
import { lastBefore, type Moment, type Recording } from '../recording.ts';

const shownMoments = 9;

export interface Moments {
  readonly element: HTMLElement;
  show(recording: Recording, ms: number): void;
}

const row = ({ ms, kind, words }: Moment): HTMLElement =>
  h('li', { class: kind }, h('time', {}, `${ms.toFixed(1)} ms`), ' ', words);

export function createMoments(): Moments {
  const element = h('ol', { class: 'moments' });
  let shown = -2;
  return {
    element,
    show: ({ moments }, ms) => {
      const last = lastBefore(moments, ms);
      if (last === shown) return;
      shown = last;
      const newest = moments.slice(Math.max(0, last - shownMoments + 1), last + 1);
      element.replaceChildren(...newest.toReversed().map(row));
    },
  };
}

/** The time of the next or the previous moment. */
export function neighbour({ moments }: Recording, ms: number, step: 1 | -1): number | undefined {
  if (step === 1) return moments[lastBefore(moments, ms) + 1]?.ms;
  // Several may have happened at once.
  return moments[lastBefore(moments, ms - 1e-6)]?.ms;
}
