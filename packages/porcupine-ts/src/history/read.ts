/** Reads a history in any format. */

import { statSync } from 'node:fs';
import { BadInput } from '../errors.ts';
import { ClientFiles, oneClock } from './client-files.ts';
import type { Collected } from './collector.ts';
import { formatOf } from './detect.ts';
import { ednReader, porcupineKvReader } from './edn.ts';
import { Mapping } from './field-map.ts';
import { historyIn } from './folder.ts';
import { withKeys } from './independent.ts';
import { jepsenLogReader } from './jepsen-log.ts';
import { jsonReader } from './json.ts';
import { jsonlReader } from './jsonl.ts';
import { damagedLine } from './lines.ts';
import { readLong } from './long/read-long.ts';
import {
  type FormatReader,
  formats,
  type HistoryFormat,
  type ReadHistory,
  type ReadOptions,
} from './reader.ts';
import { type RecordSink, Records } from './records.ts';
import { SeparateRuns } from './separate-runs.ts';
import { dbcopReader, plumeReader } from './sessions.ts';
import { fenceAt, type Source, show } from './source.ts';
import { tableReader } from './table.ts';
import { notText, type TextChunk, textOf } from './text.ts';

const readers: Readonly<
  Record<HistoryFormat, (file: string, mapping: Mapping, sink?: RecordSink) => FormatReader>
> = {
  jsonl: jsonlReader,
  edn: (file, _, sink) => ednReader(file, sink),
  'jepsen-log': jepsenLogReader,
  'porcupine-kv': (file, _, sink) => porcupineKvReader(file, sink),
  json: jsonReader,
  csv: tableReader,
  dbcop: dbcopReader,
  plume: plumeReader,
};

/** With a `sink`, the file is merged with others. */
function readerFor(
  format: HistoryFormat,
  file: string,
  mapping: Mapping,
  sink?: RecordSink,
): FormatReader {
  if (sink !== undefined && ['jepsen-log', 'dbcop', 'plume'].includes(format)) {
    throw new BadInput(
      `${file}: the format ${format} has no times, so the files cannot be merged. Allowed: ${oneClock}. If each file is a run of its own, pass --files separate.`,
    );
  }
  if (mapping.isEmpty || ['json', 'jsonl', 'csv'].includes(format))
    return readers[format](file, mapping, sink);
  throw new BadInput(
    `${file}: --map does not apply to the format ${format}. Allowed: json, jsonl, csv.`,
  );
}

/**
 * Validates the name of a format.
 *
 * Throws BadInput that lists the formats.
 */
export function historyFormat(name: string): HistoryFormat {
  const known = Object.keys(formats).find((format): format is HistoryFormat => format === name);
  if (known !== undefined) return known;
  throw new BadInput(`unknown format ${show(name)}. Allowed: ${Object.keys(formats).join(', ')}.`);
}

function known(file: string, format: HistoryFormat | 'unknown', isEmpty: boolean): HistoryFormat {
  if (format !== 'unknown') return format;
  const what = isEmpty ? 'it is empty' : 'neither its extension nor its content tells';
  throw new BadInput(
    `cannot tell the format of ${show(file)}: ${what}. Allowed: ${Object.keys(formats).join(', ')}. Name it with --format.`,
  );
}

/** The reader of logs skips all other lines, and so also a fence. */
function refuseFence(file: string, text: string, format: HistoryFormat): void {
  const [before] = /^\s*(?=```|~~~)/.exec(text) ?? [];
  if (before !== undefined && format !== 'jepsen-log')
    throw fenceAt(file, before.split('\n').length);
}

/** Buffers the input until its format is known, so that a pipe is read only once. */
class SniffingReader {
  readonly #file: string;
  readonly #mapping: Mapping;
  readonly #sink: RecordSink | undefined;
  #format: HistoryFormat | undefined;
  #reader: FormatReader | undefined;
  #buffered = '';
  #isDamaged = false;

  constructor(file: string, { format, map }: ReadOptions, sink?: RecordSink) {
    this.#sink = sink;
    this.#mapping = new Mapping(map);
    this.#file = file;
    this.#format = format;
  }

  write({ text, isDamaged }: TextChunk): void {
    if (this.#reader !== undefined) {
      this.#pass(this.#reader, text, isDamaged);
      return;
    }
    this.#buffered += text;
    this.#isDamaged ||= isDamaged;
    this.#begin(false);
  }

  finish(): Collected & { readonly format: HistoryFormat } {
    const reader = this.#reader ?? this.#begin(true);
    if (reader === undefined || this.#format === undefined) throw new Error('no format was chosen');
    return { ...reader.finish(), format: this.#format };
  }

  #begin(isComplete: boolean): FormatReader | undefined {
    // A pipe may deliver the start of a fence by itself.
    if (!isComplete && /^\s*[`~]{0,2}$/.test(this.#buffered)) return undefined;
    const format = this.#format ?? formatOf(this.#file, this.#buffered, isComplete, this.#mapping);
    if (format === undefined) return undefined;
    // Report binary input as such, not as an unknown format.
    if (format === 'unknown' && this.#isDamaged) throw notText(this.#file, 1);
    this.#format = known(this.#file, format, this.#buffered === '');
    refuseFence(this.#file, this.#buffered, this.#format);
    this.#reader = readerFor(this.#format, this.#file, this.#mapping, this.#sink);
    this.#pass(this.#reader, this.#buffered, this.#isDamaged);
    this.#buffered = '';
    return this.#reader;
  }

  /**
   * Only logs may have invalid UTF-8, since most of their lines are ignored. Elsewhere it could
   * make distinct values equal.
   */
  #pass(reader: FormatReader, text: string, isDamaged: boolean): void {
    if (isDamaged && this.#format !== 'jepsen-log') {
      throw notText(this.#file, damagedLine(text, reader.line));
    }
    reader.write(text);
  }
}

/**
 * Reads a history in any supported format, in one streaming pass: a file, a pipe, `-` for stdin, or
 * the newest run of a folder. The files of one run's clients are merged by their times.
 * `validateHistory` checks it as a whole.
 *
 * Throws BadInput when it cannot be read, when its format is not known, and for every operation
 * that makes no sense by itself.
 */
export async function readHistory(
  source: string | readonly string[],
  options: ReadOptions = {},
): Promise<ReadHistory> {
  const [file, ...others] = [source].flat();
  if (file === undefined) throw new BadInput('no history file was given');
  if (others.length > 0) return readMerged([file, ...others], options);
  const { files, message } = historyIn(file);
  const name = files.length === 1 ? (files[0] as string) : file;
  const read = finishRead(
    name,
    longIn(files, options) ?? (await readAll(name, files, options)),
    options,
  );
  if (message === undefined) return read;
  return { ...read, warnings: [{ kind: 'chosen', message }, ...read.warnings] };
}

/** Tries the columnar fast path for a long Dissent history. */
function longIn(files: readonly string[], options: ReadOptions) {
  const { format = 'jsonl', independent = false, compact = true } = options;
  const [file] = files;
  const isPlain =
    files.length === 1 &&
    format === 'jsonl' &&
    !independent &&
    compact &&
    options.map === undefined;
  const long = isPlain && file !== undefined ? readLong(file) : undefined;
  return long === undefined ? undefined : { ...long, format };
}

async function readAll(
  name: string,
  files: readonly string[],
  options: ReadOptions,
  sink?: RecordSink,
) {
  const reading = new SniffingReader(name, options, sink);
  for (const one of files) {
    for await (const chunk of textOf(one)) reading.write(chunk);
  }
  return reading.finish();
}

const isFolder = (name: string): boolean =>
  statSync(name, { throwIfNoEntry: false })?.isDirectory() === true;

function refuseUnmergeable(names: readonly string[]): void {
  const seen = new Set<string>();
  for (const name of names) {
    const found = statSync(name, { throwIfNoEntry: false, bigint: true });
    const identity = found?.isFile() ? `${found.dev}:${found.ino}` : name;
    if (found?.isDirectory() || seen.has(identity)) {
      const what = seen.has(identity) ? 'is given twice' : 'is a folder';
      throw new BadInput(`${name} ${what}. Allowed: one history, or each file of one run once.`);
    }
    seen.add(identity);
  }
}

/**
 * Interprets the records of all files together, because the meaning of one can depend on the
 * others: "done" is a value only if some client has written it. Outcomes are each file's own.
 */
async function readMerged(names: readonly string[], options: ReadOptions): Promise<ReadHistory> {
  const files = new ClientFiles(names);
  if (names.every(isFolder) && options.files !== 'merged')
    throw new SeparateRuns(files.name, 'each is a folder', true);
  refuseUnmergeable(names);
  const records = new Records(files, new Mapping(options.map));
  const parts = [];
  for (const name of names) {
    const offset = files.offsetOf(name);
    const sink: RecordSink = {
      add: (record, line, linesOf) =>
        records.add(
          record,
          offset + line,
          (list) => linesOf?.(list).map((one) => offset + one) ?? [],
        ),
      addRaw: (raw, line) => records.addRaw(raw, offset + line),
      finish: () => ({ history: [], lines: [], warnings: [] }),
    };
    const part = await readAll(name, [name], options, sink);
    if (part.format === 'csv') files.noteTable(name);
    parts.push(part);
  }
  const collected = records.finish();
  const warnings = [
    ...files.finish(options.files === 'merged'),
    ...parts.flatMap((part) => part.warnings),
    ...collected.warnings.filter(({ kind }) => kind !== 'sorted-by-time'),
  ];
  const format = parts[0]?.format as HistoryFormat;
  return finishRead(files.name, { ...collected, files, warnings, format }, options);
}

/** Like `readHistory`, for a string. `file` is its name in error messages. */
export function parseHistory(
  text: string,
  options: ReadOptions & { readonly format: HistoryFormat; readonly file?: string },
): ReadHistory {
  const file = options.file ?? 'history';
  refuseFence(file, text, options.format);
  const reader = readerFor(options.format, file, new Mapping(options.map));
  reader.write(text);
  return finishRead(file, { ...reader.finish(), format: options.format }, options);
}

function finishRead(
  file: string,
  collected: Collected & Pick<Source, 'files'> & { readonly format: HistoryFormat },
  { independent = false }: ReadOptions,
): ReadHistory {
  const plain = { ...collected, file };
  const read = independent ? withKeys(plain) : plain;
  if (read.history.some((op) => op.process !== 'nemesis')) return read;
  const message = `${read.file}: there is no operation of a client in it`;
  return { ...read, warnings: [...read.warnings, { kind: 'no-operations', message }] };
}

/**
 * Detects the format of a file from its extension, unless the content clearly contradicts it.
 *
 * Throws BadInput when neither tells, or when the file cannot be read.
 */
export async function detectFormat(file: string): Promise<HistoryFormat> {
  let text = '';
  for await (const chunk of textOf(file)) {
    text += chunk.text;
    const format = formatOf(file, text, false);
    if (format !== undefined) return known(file, format, false);
  }
  return known(file, formatOf(file, text, true) ?? 'unknown', text === '');
}
