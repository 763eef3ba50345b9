/**
 * A report of charts and tables as plain data, from which the terminal summary, the Markdown and
 * the HTML page are rendered.
 */

import type { Valid } from '#checkers/checker';
import type { Spread } from '#packages/core/metrics/compare';
import { endedEarly } from '../compare/text.ts';
import type { Chart } from './chart.ts';
import type { Outcome } from './types.ts';

export interface Span {
  readonly text: string;
  readonly look?: 'bad' | 'unsure' | 'muted' | 'code' | undefined;
  /** In small print. */
  readonly note?: string | undefined;
  readonly tooltip?: string;
  /** On the page it precedes the text. `most` is the end of its scale. */
  readonly bar?: Pick<Spread, 'mean' | 'parts'> & { readonly most: number };
  /** It links to this file, relative to the page, or to the section with this `id`. */
  readonly path?: string | undefined;
  readonly anchor?: string;
}

export type Cell = string | Span | readonly (string | Span)[];

export const code = (text: string): Span => ({ text, look: 'code' });

/** A failure, or a transaction of a witness. */
export interface Card extends Pick<Span, 'look'> {
  readonly title: string;
  /** Aligned lines of text, which precede the others. */
  readonly evidence?: readonly string[];
  readonly lines: readonly Cell[];
  readonly command?: string | undefined;
}

export interface Table {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  /** For each row, the folder of the report that its first cell links to; empty for none. */
  readonly folders?: readonly string[];
  /** Its cells are sentences, which wrap. */
  readonly isText?: boolean;
}

export interface Section {
  readonly id?: string;
  readonly title: string;
  readonly findings?: readonly string[];
  readonly charts?: readonly Chart[];
  /** How to read the charts. */
  readonly caption?: string;
  readonly table?: Table;
  readonly cards?: readonly Card[];
  /** Below the table, on the page and in Markdown. They explain its marks. */
  readonly notes?: readonly string[];
  /** Collapsed on the page, and omitted elsewhere. */
  readonly isDetail?: boolean;
}

/** A section with a table of text, or none without rows. */
export const tableSection = (
  section: Section,
  heads: Table['heads'],
  rows: Table['rows'],
): Section[] => (rows.length === 0 ? [] : [{ ...section, table: { heads, rows, isText: true } }]);

export interface Sheet {
  readonly valid: Valid;
  /** The workload and the size. */
  readonly setup: string;
  /** Precedes the headline of a verdict. A measurement has none. */
  readonly word?: string;
  readonly headline: string;
  readonly figures?: readonly (readonly [value: string, label: string])[];
  readonly warnings: readonly string[];
  readonly findings: readonly string[];
  readonly sections: readonly Section[];
  readonly notes: readonly string[];
  readonly command: string | undefined;
}

export interface SheetPage {
  readonly sheet: Sheet;
  readonly csv?: string;
  /** Where a reader without scripts finds the results. */
  readonly elsewhere?: string;
}

/** More are in the table of runs. */
const notValidMax = 4;

export const warningsOf = ({ notValid = [], isIncomplete, harnessFailure }: Outcome): string[] => [
  ...notValid.slice(0, notValidMax),
  ...(notValid.length > notValidMax
    ? [`${notValid.length - notValidMax} more are not valid.`]
    : []),
  ...(harnessFailure === undefined ? [] : [endedEarly(harnessFailure)]),
  ...(isIncomplete ? ['The comparison is incomplete; `dissent resume` continues it.'] : []),
];
