/** The interface of a format's reader. */

import type { Collected } from './collector.ts';
import type { FieldMap } from './field-map.ts';
import type { Source } from './source.ts';

/** The readable formats, each with a description. */
export const formats = {
  jsonl: 'one JSON object per line; what a run records',
  edn: "Jepsen's history.edn: a vector of maps, or one map per line",
  'jepsen-log': "Jepsen's text log or history.txt; lines that are no operations are skipped",
  'porcupine-kv': "Porcupine's key-value tests: one EDN map with a :key per line",
  json: 'a JSON list of operations, or JSON objects over several lines each',
  csv: 'a table with the columns process, type, f and value',
  dbcop: "dbcop's JSON: sessions of transactions",
  plume: 'lines of w(key,value,session,txn) and r(...), as Plume, PolySI and AWDIT read them',
} as const;
export type HistoryFormat = keyof typeof formats;

export interface ReadHistory extends Source, Collected {
  readonly format: HistoryFormat;
  readonly lines: readonly number[];
}

/** A streaming parser for one file. All methods throw BadInput with the file and line. */
export interface FormatReader {
  /** The line on which the next chunk begins. */
  readonly line: number;
  write(chunk: string): void;
  finish(): Collected;
}

export interface ReadOptions {
  /** Default: detected from the content, or else the file's extension. */
  readonly format?: HistoryFormat;
  /**
   * Every value is a plain `[key value]`, as tests over independent objects print it. Tagged tuples
   * (`#jepsen.independent/tuple [key value]`) are recognized without this. Default false.
   */
  readonly independent?: boolean;
  /**
   * What a recorder's fields and codes mean, in JSON and CSV:
   * `{ observed: 'result', 'status:2': 'info' }`.
   */
  readonly map?: FieldMap;
  /**
   * `merged` says that several files are the clients of one run. By default, they are refused if
   * they may be separate runs.
   */
  readonly files?: 'merged';
  /**
   * Whether the long history of a run may be stored in columns, with operations created on access.
   * Default true.
   */
  readonly compact?: boolean;
}
