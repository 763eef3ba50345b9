/** The chain of evidence. Each step moves the cursor to its event. */

import type { EvidenceStep } from '../../../run/results.ts';
import type { RunEvent } from '../../../run/types.ts';
import type { SourceLine } from '../../../source/types.ts';
import { seconds } from '../../text.ts';
import type { Cursor } from '../cursor.ts';
import { h } from '../dom.ts';

export type Step = EvidenceStep | SourceLine;

export function evidenceSteps(
  steps: readonly Step[],
  cursor: Cursor,
  eventOf: (step: EvidenceStep) => RunEvent | undefined,
): HTMLElement {
  const items = steps.map((step) => {
    const { timeMs, kind, text } = step;
    const link = h(
      'button',
      { type: 'button', class: 'step-link', title: 'Move the cursor here' },
      seconds(timeMs),
    );
    const item = h('li', { class: `step-${kind}` }, link, h('span', {}, text));
    item.addEventListener('click', () =>
      cursor.move(timeMs, 'stack' in step ? undefined : eventOf(step), step),
    );
    cursor.onMove(() => {
      item.ariaCurrent = timeMs === cursor.timeMs ? 'time' : null;
    });
    return item;
  });
  return h('ol', { class: 'steps' }, ...items);
}
