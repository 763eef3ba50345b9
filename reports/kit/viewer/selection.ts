/** The selected operation, which is described below the chart and kept in the URL. */

import type { OperationColumns } from '../../run/types.ts';
import { setHashParam, watchHashParam } from './address.ts';
import { linesOf } from './charts/operations-chart.ts';
import { h } from './dom.ts';

export interface Selection {
  readonly element: HTMLElement;
  /** Its index in the columns; -1 for none. */
  readonly at: number;
  readonly select: (at: number) => void;
}

export function selection(operations: OperationColumns, changed: () => void): Selection {
  const element = h('div', { class: 'details', 'aria-live': 'polite' });
  let selected = -1;
  const show = (at: number): void => {
    selected = at;
    const lines = at < 0 ? [] : linesOf(operations, at);
    element.replaceChildren(...lines.map((line, i) => h(i === 0 ? 'strong' : 'div', {}, line)));
  };
  let isFirst = true;
  watchHashParam('operation', (value) => {
    show(value === undefined ? -1 : operations.index.indexOf(Number(value)));
    if (!isFirst) changed();
    isFirst = false;
  });
  return {
    element,
    get at() {
      return selected;
    },
    select(at) {
      show(at);
      setHashParam('operation', at < 0 ? undefined : String(operations.index[at]));
      changed();
    },
  };
}
