/** Filters entries by search terms and drop-downs, which are kept in the URL. */

import { setHashParam, watchHashParam } from '../../kit/viewer/address.ts';
import { h } from '../../kit/viewer/dom.ts';
import type { TimedRow } from '../types.ts';
import { kindWords, verdictWords } from './row-words.ts';

/** For each drop-down, an entry's values as displayed in the list. */
const facets: Readonly<Record<string, (row: TimedRow) => readonly string[]>> = {
  system: ({ systems }) => systems,
  verdict: ({ verdict }) => [verdictWords[verdict]],
  fault: ({ faults }) => faults,
  kind: ({ kind }) => [kindWords[kind]],
};

const textOf = (row: TimedRow): string =>
  [
    row.time,
    row.path,
    row.workload,
    row.figures,
    row.reason,
    ...row.signatures,
    ...Object.values(facets).flatMap((of) => of(row)),
  ]
    .join(' ')
    .toLowerCase();

export interface RowFilter {
  readonly element: HTMLElement;
  readonly shows: (row: TimedRow) => boolean;
}

function choiceOf(name: string, values: readonly string[]): HTMLSelectElement {
  const options = [...new Set(values)].toSorted().map((value) => h('option', { value }, value));
  return h(
    'select',
    { 'aria-label': name, name },
    h('option', { value: '' }, `any ${name}`),
    ...options,
  );
}

export function rowFilter(rows: readonly TimedRow[], changed: () => void): RowFilter {
  const texts = new Map(rows.map((row) => [row, textOf(row)]));
  const search = h('input', {
    type: 'search',
    name: 'search',
    placeholder: 'Search: words, dates, reasons',
    'aria-label': 'Search',
  });
  const selects = Object.entries(facets).map(([name, of]) => choiceOf(name, rows.flatMap(of)));
  let isReady = false;
  for (const field of [search, ...selects]) {
    field.addEventListener('input', () => {
      setHashParam(field.name, field.value === '' ? undefined : field.value);
      changed();
    });
    watchHashParam(field.name, (value = '') => {
      field.value = value;
      if (isReady) changed();
    });
  }
  isReady = true;
  return {
    element: h('div', { class: 'filter', role: 'search' }, search, ...selects),
    shows(row) {
      const words = search.value.toLowerCase().split(/\s+/);
      const text = texts.get(row) ?? '';
      return (
        words.every((word) => text.includes(word)) &&
        selects.every(({ name, value }) => value === '' || facets[name]?.(row).includes(value))
      );
    },
  };
}
