/** A table with a column for each node. */

import { type Child, h } from '../../../kit/viewer/dom.ts';

export const gridRow = (name: Child, cells: readonly HTMLElement[], look = ''): HTMLElement =>
  h('tr', { class: look }, h('th', { scope: 'row' }, name), ...cells);

export function grid(
  id: string,
  nodes: readonly string[],
  rows: readonly HTMLElement[],
): HTMLElement {
  const names = nodes.map((node) => h('th', { scope: 'col' }, node));
  const table = h(
    'table',
    { id, class: 'grid' },
    h('thead', {}, h('tr', {}, h('td'), ...names)),
    h('tbody', {}, ...rows),
  );
  table.style.setProperty('--nodes', String(nodes.length));
  return h('div', { class: 'scroll' }, table);
}
