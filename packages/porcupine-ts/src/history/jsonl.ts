/** JSON lines: one operation per line. The format in which a run is recorded. */

import { isObject } from '../unknown-values.ts';
import type { Warning } from './collector.ts';
import { Mapping } from './field-map.ts';
import { syntaxErrorIn } from './json-lines-of.ts';
import { isTooDeep, parseJson, tooDeep } from './json-text.ts';
import { type Line, lineReader } from './lines.ts';
import type { Operation } from './operation.ts';
import type { FormatReader } from './reader.ts';
import { type Fields, type RecordSink, Records } from './records.ts';
import { badLine, pythonHint, show } from './source.ts';

const example = '{"type":"invoke","process":0,"f":"read","value":null}';

/**
 * Reads JSON lines. Blank lines and comments (`//`, `#`) are skipped. A last line without a line
 * break that is not JSON is what a killed writer leaves: it becomes a warning. Anywhere else, a
 * line that is not a JSON object is a BadInput.
 */
export function jsonlReader(
  file: string,
  mapping = new Mapping(),
  records: RecordSink = new Records(file, mapping),
): FormatReader {
  const warnings: Warning[] = [];
  const visit = (line: Line): void => {
    const fields = fieldsOf(file, line);
    if (fields !== undefined) records.add(fields, line.number);
    else if (!isBlankOrComment(line.text)) warnings.push(tornLine(file, line));
  };
  return lineReader(file, visit, () => {
    const collected = records.finish();
    return { ...collected, warnings: [...collected.warnings, ...warnings] };
  });
}

const isBlankOrComment = (text: string): boolean => /^\s*(?:$|\/\/|#)/.test(text);

/** The object on a line; undefined for a blank, comment or truncated line. */
function fieldsOf(file: string, { text, number, terminated }: Line): Fields | undefined {
  if (isTooDeep(text)) throw tooDeep(file, number);
  const value = parseJson(text) ?? parseJson(text.trimEnd().replace(/,$/, ''));
  if (isObject(value)) return value;
  if (!terminated || isBlankOrComment(text)) return undefined;
  const error = /^\s*\{/.test(text) ? syntaxErrorIn(text, number) : undefined;
  throw badLine(file, number, {
    problem: `not a JSON object: ${show(text)}${error === undefined ? '' : `: ${error.problem}`}`,
    allowed: `one JSON object per line, such as ${example}`,
    next: /^\s*\{\s*'/.test(text) ? pythonHint : 'For another format name it with --format',
  });
}

export const tornLine = (
  file: string,
  { text, number }: Pick<Line, 'text' | 'number'>,
): Warning => ({
  kind: 'torn-last-line',
  line: number,
  message: `${file}:${number}: the last line is truncated and was ignored: ${show(text)}`,
});

/**
 * One operation as a line of JSON with its line break, fields always in the same order. The inverse
 * of reading for every JSON value. Throws TypeError for a value that has no JSON (a bigint, a
 * cycle).
 */
export function serializeOperation(op: Operation): string {
  const { index, time, type, f, key, value, error, node, due, rawResponse } = op;
  const process = op.processName ?? op.process;
  // `stringify` omits undefined fields, and is faster than building the line by hand.
  const fields = {
    index,
    time,
    type,
    process,
    f,
    key,
    value,
    error,
    node,
    due,
    rawResponse,
    'final?': op.isFinal,
    'seek-to-beginning?': op.seeksToBeginning,
  };
  return `${JSON.stringify(fields)}\n`;
}

/** A whole history as JSON lines. */
export const serializeHistory = (history: Iterable<Operation>): string =>
  Array.from(history, serializeOperation).join('');
