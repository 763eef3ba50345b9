/** The chain of evidence. Each step moves the cursor to its event. */

import type { EvidenceStep } from '../../../run/results.ts';
import type { SourceLine } from '../../../source/types.ts';
import { seconds } from '../../text.ts';
import type { Cursor } from '../cursor.ts';
import { h } from '../dom.ts';
import type { EventList } from './event-list.ts';

export type Step = EvidenceStep | SourceLine;

export function evidenceSteps(
  steps: readonly Step[],
  cursor: Cursor,
  list: EventList,
): HTMLElement {
  const items = steps.map((step) => {
    const { timeMs, kind, text } = step;
    const link = h(
      'button',
      { type: 'button', class: 'step-link', title: 'Move the cursor here' },
      seconds(timeMs),
    );
    const item = h('li', { class: `step-${kind}` }, link, h('span', {}, text));
    item.addEventListener('click', () => {
      const event = 'stack' in step ? undefined : list.eventOf(step);
      if (event !== undefined) list.reveal(event);
      cursor.move(timeMs, event, step);
    });
    cursor.onMove(() => {
      item.ariaCurrent = timeMs === cursor.timeMs ? 'time' : null;
    });
    return item;
  });
  return h('ol', { class: 'steps' }, ...items);
}
