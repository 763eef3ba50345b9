/** Lets the user select two runs to compare. */

import { shellWord } from '#packages/core/shell-word';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h } from '../../kit/viewer/dom.ts';
import type { StorePageData, TimedRow } from '../types.ts';

export interface RunSelection {
  /** Shows the compare link and command. Empty without a selection. */
  readonly element: HTMLElement;
  /** Creates the checkbox for a run's row. */
  readonly box: (row: TimedRow) => HTMLInputElement;
}

function offer([one, other]: readonly TimedRow[], { isServed, store }: StorePageData): Node[] {
  if (one === undefined || other === undefined) {
    return [h('span', {}, 'Select a second run to see both side by side.')];
  }
  if (one.alike !== other.alike) {
    const words = `These cannot be compared: ${one.alike} against ${other.alike}. Select runs of the same workload and length.`;
    return [h('span', {}, words)];
  }
  const command = `npx dissent compare ${[one, other].map(({ path }) => shellWord(`${store}/${path}`)).join(' ')}`;
  const query = new URLSearchParams([one, other].map(({ path }) => ['run', path]));
  return [
    ...(isServed
      ? [h('a', { href: `./compare?${query}`, class: 'go' }, 'Compare the two runs')]
      : []),
    copyable(command),
  ];
}

export function createRunSelection(data: StorePageData): RunSelection {
  const element = h('div', { class: 'ticked', role: 'status' });
  const boxes = new Map<TimedRow, HTMLInputElement>();
  let rows: readonly TimedRow[] = [];
  const tick = (now: readonly TimedRow[]): void => {
    // Keep the last two selected.
    rows = now.slice(-2);
    for (const [row, box] of boxes) box.checked = rows.includes(row);
    element.replaceChildren(...(rows.length === 0 ? [] : offer(rows.toReversed(), data)));
  };
  return {
    element,
    box(row) {
      const box = h('input', { type: 'checkbox', 'aria-label': `compare the run of ${row.time}` });
      box.checked = rows.includes(row);
      box.addEventListener('change', () =>
        tick(box.checked ? [...rows, row] : rows.filter((one) => one !== row)),
      );
      boxes.set(row, box);
      return box;
    },
  };
}
