/** The drop-downs that select a partition and a linearization. */

import type { PartData } from '../page-data.ts';
import { grouped, h } from './dom.ts';
import type { State } from './state.ts';

const signs = { ok: '✓', illegal: '✕', unknown: '?' } as const;

const nameOf = ({ key, verdict, call, leftOut }: PartData): string =>
  `${signs[verdict]} ${key ?? 'all'}  (${grouped(call.length + leftOut)})`;

function chooser(
  label: string,
  names: readonly string[],
  chosen: number,
  choose: (index: number) => void,
): HTMLElement {
  const select = h(
    'select',
    { 'aria-label': label },
    ...names.map((name, index) => h('option', { value: `${index}` }, name)),
  );
  select.selectedIndex = chosen;
  select.addEventListener('change', () => choose(select.selectedIndex));
  return h('label', { class: 'group' }, h('span', { class: 'muted' }, label), select);
}

/** The partitions are already sorted with violations first. */
export function parts(state: State, chosen: () => void): HTMLElement | null {
  if (state.page.parts.length < 2) return null;
  const { parts: all } = state.page;
  return chooser('Key', all.map(nameOf), all.indexOf(state.part), (index) => {
    state.showPart(index);
    chosen();
  });
}

/** Empty if there is only one linearization. */
export function orders(state: State): { readonly element: HTMLElement; renew(): void } {
  const element = h('div', { class: 'orders' });
  const renew = (): void => {
    const all = state.part.orders;
    if (all.length < 2) return element.replaceChildren();
    const names = all.map(
      ({ operations }, at) => `${at + 1}: ${grouped(operations.length)} operations`,
    );
    element.replaceChildren(
      chooser('Order', names, state.orderIndex, (index) => state.showOrder(index)),
    );
  };
  renew();
  return { element, renew };
}
