/**
 * Reads CSV and similar tables: one row per event or operation, under a header that names the
 * fields.
 */

import { detached, ednOf } from './edn-values.ts';
import { Mapping } from './field-map.ts';
import { isTooDeep, parseJson, tooDeep } from './json-text.ts';
import { type Line, lineReader } from './lines.ts';
import type { FormatReader } from './reader.ts';
import { FieldSorter } from './record-fields.ts';
import { type RecordSink, Records } from './records.ts';
import { badLine, fenceAt, show } from './source.ts';

const delimiters = [',', ';', '\t', '|'];

/** Matched case-insensitively, because headers are often capitalized. */
const known = ['index', 'time', 'type', 'process', 'f', 'key', 'value', 'error', 'node'];

interface Header {
  readonly delimiter: string;
  readonly names: readonly string[];
  /** A row is an operation with its call and its return. */
  readonly hasIntervals: boolean;
}

/** Splits a row. A quoted cell may contain the delimiter, line breaks and doubled quotes. */
function cellsOf(row: string, delimiter: string): string[] {
  const cells: string[] = [];
  let at = 0;
  for (;;) {
    if (row[at] !== '"') {
      const end = row.indexOf(delimiter, at);
      cells.push(row.slice(at, end < 0 ? row.length : end).trim());
      if (end < 0) return cells;
      at = end + 1;
      continue;
    }
    let end = row.indexOf('"', at + 1);
    while (end >= 0 && row[end + 1] === '"') end = row.indexOf('"', end + 2);
    const close = end < 0 ? row.length : end;
    cells.push(row.slice(at + 1, close).replaceAll('""', '"'));
    const next = row.indexOf(delimiter, close);
    if (next < 0) return cells;
    at = next + 1;
  }
}

/** Whether each row has both a call and a return. */
function hasIntervalColumns(row: Readonly<Record<string, string>>, mapping: Mapping): boolean {
  const { start, end, duration, function: f, value } = new FieldSorter(mapping).sort(row);
  return start !== undefined && (end ?? duration) !== undefined && (f ?? value) !== undefined;
}

/** Parses a line as a header. It must name the function and the type, or a call and a return. */
export function headerOf(line: string, mapping = new Mapping()): Header | undefined {
  for (const delimiter of delimiters) {
    const cells = cellsOf(line.trim(), delimiter);
    const names = cells.map((cell) => {
      const name = cell.trim().toLowerCase();
      return known.includes(name) ? name : cell.trim();
    });
    if (names.length < 2) continue;
    const row = Object.fromEntries(names.map((name) => [name, name]));
    const hasIntervals = names.length > 3 && hasIntervalColumns(row, mapping);
    const event = mapping.event(row);
    if (hasIntervals || ('type' in event && 'f' in event)) {
      return { delimiter, names, hasIntervals };
    }
  }
  return undefined;
}

const exponential = /^-?\d(?:[.,](\d+))?E\+(\d+)$/;

/** Detects a number that a spreadsheet rounded to scientific notation. */
function isShortened(cell: string): boolean {
  const [all, decimals = '', exponent] = exponential.exec(cell) ?? [];
  return all !== undefined && decimals.length < Number(exponent);
}

function cellValue(cell: string): unknown {
  if (cell === '' || /^(?:nil|null|<nil>)$/i.test(cell) || cell === 'None') return null;
  if (/^(?:true|false)$/i.test(cell)) return cell.toLowerCase() === 'true';
  if (/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(cell) || /^[[{]/.test(cell)) {
    const value = parseJson(cell);
    if (value !== undefined) return value;
  }
  if (exponential.test(cell)) return Number(cell.replace(',', '.'));
  if (/^:[A-Za-z][^\s]*$/.test(cell)) return detached(cell.slice(1));
  return (/^[[({#]/.test(cell) ? ednOf(cell) : undefined) ?? detached(cell);
}

const hasOddQuotes = (text: string): boolean => text.split('"').length % 2 === 0;

/** Otherwise an unclosed quote would swallow the rest of the file. */
const maxRowLines = 10_000;

class Table {
  readonly #file: string;
  readonly #records: RecordSink;
  readonly #mapping: Mapping;
  #header: Header | undefined;
  /** The lines so far of a row with a multi-line cell. */
  #row: string[] = [];
  #isOpen = false;

  constructor(file: string, mapping: Mapping, records: RecordSink) {
    this.#mapping = mapping;
    this.#file = file;
    this.#records = records;
  }

  line(text: string, line: number): void {
    if (this.#header === undefined) {
      this.#header = headerOf(text, this.#mapping);
      return;
    }
    this.#row.push(text);
    if (hasOddQuotes(text)) this.#isOpen = !this.#isOpen;
    const first = line - this.#row.length + 1;
    if (this.#row.length > maxRowLines) {
      throw badLine(this.#file, first, {
        problem: 'a quoted cell that is never closed, or is longer than the limit of 10 000 lines',
        allowed: 'a quote at the beginning and at the end of a cell, within 10 000 lines',
      });
    }
    if (this.#isOpen) return;
    const row = this.#row.join('\n').replace(/\r$/, '');
    this.#row = [];
    this.#add(this.#header, row, first);
  }

  #add({ delimiter, names, hasIntervals }: Header, row: string, line: number): void {
    if (/^(?:```|~~~)\s*$/.test(row)) throw fenceAt(this.#file, line);
    const cells = cellsOf(row, delimiter);
    if (cells.every((cell) => cell === '')) return;
    const fields = names.map((name, i): [string, unknown] => {
      const cell = cells[i] ?? '';
      if (isShortened(cell)) {
        throw badLine(this.#file, line, {
          problem: `${name} ${show(cell)}: a spreadsheet has shortened this number, so that values that differ look equal`,
          allowed: 'all digits',
          next: 'Format the column as text or as a number without decimals, and save again',
        });
      }
      if (/^[[({#]/.test(cell) && isTooDeep(cell.replaceAll('(', '[').replaceAll(')', ']'))) {
        throw tooDeep(this.#file, line);
      }
      // Locales with a decimal comma use semicolons as delimiters.
      const isNumber = delimiter === ';' && /^-?\d+,\d+$/.test(cell);
      return [name, cellValue(isNumber ? cell.replace(',', '.') : cell)];
    });
    const present = fields.filter(
      ([name, value]) => hasIntervals || name === 'value' || value !== null,
    );
    this.#records.add(Object.fromEntries(present), line);
  }

  finish(lastLine: number) {
    if (this.#header === undefined) {
      throw badLine(this.#file, lastLine, {
        problem: 'no line names the columns type and f',
        allowed:
          'a table with a header such as process,type,f,value or client,op,key,value,start,end',
        next: 'Name other columns with --map, as in --map verb=function,t0=start,t1=end',
      });
    }
    if (this.#isOpen) throw this.#neverClosed(lastLine - this.#row.length + 1);
    return this.#records.finish();
  }

  #neverClosed(line: number): Error {
    return badLine(this.#file, line, {
      problem: 'a quoted cell that is never closed',
      allowed: 'a quote at the beginning and at the end of a cell',
    });
  }
}

/** Ignores the lines above the header. An empty cell is nil. */
export function tableReader(
  file: string,
  mapping = new Mapping(),
  records: RecordSink = new Records(file, mapping),
): FormatReader {
  const table = new Table(file, mapping, records);
  const visit = ({ text, number }: Line): void => table.line(text, number);
  return lineReader(file, visit, (lastLine) => table.finish(Math.max(1, lastLine)));
}
