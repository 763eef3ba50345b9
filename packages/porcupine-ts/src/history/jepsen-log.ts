/**
 * Jepsen's text log, in which every operation is one line among others, and its history.txt, which
 * has nothing else:
 *
 *     INFO  jepsen.util - 1   :invoke :cas    [1 2]
 *     INFO  jepsen.util - 1   :info   :cas    :timed-out
 *     2026-02-03 10:00:00,000{GMT}	INFO	[jepsen worker 1] jepsen.print: 1	:fail	:cas	[1 2]	:did-not-succeed
 *     1	:ok	:read	3
 */

import { stripVTControlCharacters } from 'node:util';
import { Collector, type RawOperation } from './collector.ts';
import { type Edn, EdnError, EdnParser } from './edn-parser.ts';
import { detached, ednOf, splitTuple } from './edn-values.ts';
import { type Line, lineReader } from './lines.ts';
import type { FormatReader } from './reader.ts';
import { badLine, show } from './source.ts';

/** An optional logger name, then the process, type, function and the rest. */
const operationLine =
  /(?:^|\bjepsen\.[\w.$-]+\s*[-:]?\s*)(-?\d+|:nemesis)\s+:(\S+)\s+(?::(\S+)|(\[[^\]\t]*\]))(?:\s+(.*))?$/;

/** Strips the ANSI colours of a log that was copied from a terminal. */
const cleaned = (line: string): string =>
  (line.includes('\x1b') ? stripVTControlCharacters(line) : line).trimEnd();

/** Whether a line logs an operation. */
export const isLogged = (line: string): boolean => {
  const type = operationLine.exec(cleaned(line))?.[2];
  return type !== undefined && /^(?:invoke|ok|fail|info)$/.test(type);
};

/** Reads the operation lines and skips all others. It uses only their order, not timestamps. */
export function jepsenLogReader(file: string): FormatReader {
  const collector = new Collector(file);
  const visit = ({ text, number }: Line): void => {
    const raw = operationOn(file, { text: cleaned(text), number });
    if (raw !== undefined) collector.add(raw, number);
  };
  return lineReader(file, visit, (lastLine) => {
    // An unrelated log must not pass as an empty history.
    if (lastLine > 0 && collector.size === 0) {
      throw badLine(file, lastLine, {
        problem: `no operation in ${lastLine} lines`,
        allowed: 'lines such as INFO  jepsen.util - 1   :invoke :write  3',
      });
    }
    return collector.finish();
  });
}

function operationOn(
  file: string,
  { text, number }: Pick<Line, 'text' | 'number'>,
): RawOperation | undefined {
  const found = operationLine.exec(text);
  if (found === null) return undefined;
  const [, process = '', type = '', name, composed, rest = ''] = found;
  const f = detached(name ?? composed ?? '');
  if (process === ':nemesis') return { type, f, process: 'nemesis', value: detached(rest) };
  if (rest.includes('\ufffd')) {
    throw badLine(file, number, {
      problem: `a value with bytes that are no UTF-8: ${show(rest)}`,
      allowed: 'text in UTF-8: else values that differ could look equal',
    });
  }
  return { type, f, process: Number(process), ...outcome(file, number, type, rest) };
}

/** What follows the function: a value, or an error, or both. */
function outcome(
  file: string,
  line: number,
  type: string,
  rest: string,
): Pick<RawOperation, 'key' | 'value' | 'error'> {
  if (rest === '') return {};
  const mayHaveError = type === 'fail' || type === 'info';
  // A keyword alone after a failure is the reason: `:timed-out`.
  if (mayHaveError && /^:\S+$/.test(rest)) return { error: detached(rest.slice(1)) };
  const { value, after } = valueAndRest(file, line, rest);
  const keyed = splitTuple(value);
  if (keyed === undefined) {
    throw badLine(file, line, { problem: `value ${rest}`, allowed: 'a tuple [key value]' });
  }
  if (after === '') return keyed;
  // Errors are often EDN, and sometimes plain text.
  const error = ednOf(after);
  return { ...keyed, error: error === undefined ? detached(after) : error };
}

function valueAndRest(file: string, line: number, text: string): { value: Edn; after: string } {
  const parser = new EdnParser(text);
  try {
    const value = parser.value();
    return { value, after: text.slice(parser.next() ?? text.length) };
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    throw badLine(file, line, {
      problem: `not a value: ${show(text)} (${error.message})`,
      allowed: 'a value in EDN: 3, nil, [1 2], ...',
    });
  }
}
