/**
 * A report of charts and tables as plain data, from which the terminal summary, the Markdown and
 * the HTML page are rendered.
 */

import type { Valid } from '#checkers/checker';
import { endedEarly } from '../compare/text.ts';
import type { Chart } from './chart.ts';
import type { Outcome } from './types.ts';

export interface Table {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** For each row, the folder of the report that its first cell links to; empty for none. */
  readonly folders?: readonly string[];
  /** Its cells are sentences, which wrap. */
  readonly isText?: boolean;
}

export interface Section {
  readonly title: string;
  readonly findings: readonly string[];
  readonly charts: readonly Chart[];
  /** How to read the charts. */
  readonly caption?: string;
  readonly table?: Table;
  /** Below the table, on the page. */
  readonly notes?: readonly string[];
  /** Collapsed on the page, and omitted elsewhere. */
  readonly isDetail?: boolean;
}

export interface Sheet {
  readonly valid: Valid;
  /** The workload and the size. */
  readonly setup: string;
  readonly headline: string;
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
