/** The buttons and keys that step the cursor through the events and the evidence. */

import { h } from '../../../kit/viewer/dom.ts';
import type { EventList } from '../../../kit/viewer/events/event-list.ts';
import type { Failure } from './failure.ts';

export function stepper({ cursor, steps }: Failure, list: EventList): HTMLElement {
  const toEvent = (by: 1 | -1) => (): void => {
    const next = list.beside(cursor, by);
    if (next) cursor.move(next.timeMs, next);
  };
  const toEvidence = (by: 1 | -1) => (): void => {
    const next =
      by === 1
        ? steps.find(({ timeMs }) => timeMs > cursor.timeMs)
        : steps.findLast(({ timeMs }) => timeMs < cursor.timeMs);
    if (next) cursor.move(next.timeMs, 'stack' in next ? undefined : list.eventOf(next));
  };
  const actions = [
    { key: '[', sign: '«', name: 'Previous evidence ([)', act: toEvidence(-1) },
    { key: 'ArrowLeft', sign: '‹', name: 'Previous event (←)', act: toEvent(-1) },
    { key: 'ArrowRight', sign: '›', name: 'Next event (→)', act: toEvent(1) },
    { key: ']', sign: '»', name: 'Next evidence (])', act: toEvidence(1) },
  ];
  addEventListener('keydown', (event) => {
    const { key, defaultPrevented, metaKey, altKey, target } = event;
    const isTyping = target instanceof Element && target.matches('[type=search], select');
    // Some keyboards need Alt for a bracket.
    const isBrowsers = metaKey || (altKey && key.startsWith('Arrow'));
    const action = actions.find((one) => one.key === key);
    if (action === undefined || defaultPrevented || isTyping || isBrowsers) return;
    event.preventDefault();
    action.act();
  });
  const buttons = actions.map(({ sign, name, act }) => {
    const attributes = { type: 'button', class: 'quiet', title: name, 'aria-label': name };
    const button = h('button', attributes, sign);
    button.addEventListener('click', act);
    return button;
  });
  const [time, selected] = [h('output'), h('code')];
  cursor.onMove(() => {
    const { node, to, text } = cursor.event ?? {};
    time.textContent = `${(cursor.timeMs / 1000).toFixed(6)} s`;
    selected.textContent = [node, to && `→ ${to}`, text].filter(Boolean).join(' ');
  });
  return h(
    'div',
    { class: 'stepper' },
    ...buttons.toSpliced(2, 2),
    time,
    ...buttons.slice(2),
    selected,
    h('small', {}, '← → events · [ ] evidence'),
  );
}
