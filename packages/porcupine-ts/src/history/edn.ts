/** Jepsen's `history.edn`, and Porcupine's key-value tests, which are EDN maps as well. */

import { Collector, type RawOperation } from './collector.ts';
import { type Edn, EdnError, EdnMap, EdnParser, EdnTagged } from './edn-parser.ts';
import { isSequence, plain, splitTuple } from './edn-values.ts';
import { longestPart, tooLong } from './lines.ts';
import type { FormatReader } from './reader.ts';
import type { RecordSink } from './records.ts';
import { badLine, show } from './source.ts';

const example = '{:process 0, :type :invoke, :f :read, :value nil}';

type EventSink = Pick<RecordSink, 'addRaw' | 'finish'>;

function ownSink(file: string): EventSink {
  const collector = new Collector(file);
  return { addRaw: (raw, line) => collector.add(raw, line), finish: () => collector.finish() };
}

/**
 * Reads a vector or a list of operation maps, or the maps one after another, of which only a few
 * are held at a time.
 */
export const ednReader = (file: string, sink = ownSink(file)): FormatReader =>
  reader(file, sink, (raw) => raw);

const kvFunctions: ReadonlySet<unknown> = new Set(['get', 'put', 'append']);

/** Reads maps with a `:key` whose `:f` is get, put or append. */
export const porcupineKvReader = (file: string, sink = ownSink(file)): FormatReader =>
  reader(file, sink, (raw, line) => {
    if (kvFunctions.has(raw.f) && raw.key !== undefined) return raw;
    throw badLine(file, line, {
      problem: `f ${show(raw.f)} of key ${show(raw.key)}`,
      allowed: 'f get, put or append, with a key',
      next: 'For a history of another kind use --format edn',
    });
  });

function reader(
  file: string,
  sink: EventSink,
  check: (raw: RawOperation, line: number) => RawOperation,
): FormatReader {
  const values = new EdnValues(file, (value, line) => {
    for (const one of operationsIn(value)) {
      sink.addRaw(check(rawOperation(file, line, one), line), line);
    }
  });
  return {
    get line() {
      return values.line;
    },
    write: (chunk) => values.write(chunk),
    finish() {
      values.end();
      return sink.finish();
    },
  };
}

/** Unwraps the `:history` of a whole test map. */
function operationsIn(value: Edn): readonly Edn[] {
  const map = value instanceof EdnTagged ? value.value : value;
  if (!(map instanceof EdnMap)) return [value];
  const inner = map.entries.find(([key]) => key === 'history')?.[1];
  const list = inner instanceof EdnTagged ? inner.value : inner;
  return list !== undefined && isSequence(list) ? list : [value];
}

/** Streams the top-level values, or the items of a single top-level vector or list. */
class EdnValues {
  /** The line on which the unparsed input starts. */
  line = 1;
  readonly #file: string;
  readonly #visit: (value: Edn, line: number) => void;
  /** The incomplete value to parse again, and the chunks received since. */
  #text = '';
  #chunks: string[] = [];
  #bufferedLength = 0;
  /** The closing bracket of the top-level list, if there is one. */
  #bracket: string | undefined;
  #isOver = false;
  #hasBegun = false;

  constructor(file: string, visit: (value: Edn, line: number) => void) {
    this.#file = file;
    this.#visit = visit;
  }

  write(chunk: string): void {
    this.#chunks.push(chunk);
    this.#bufferedLength += chunk.length;
    // Retry a long value only when the input has doubled, to avoid quadratic time.
    if (this.#bufferedLength >= this.#text.length) this.#read(false);
  }

  end(): void {
    this.#read(true);
  }

  #read(isLast: boolean): void {
    const text = this.#text + this.#chunks.join('');
    this.#chunks = [];
    this.#bufferedLength = 0;
    const parser = new EdnParser(text);
    const lineAt = lineCounter(text, this.line);
    let done = 0;
    try {
      while (this.#next(parser, lineAt, isLast)) done = parser.at;
    } catch (error) {
      if (!(error instanceof EdnError)) throw error;
      if (isLast || !parser.isAtEnd) throw this.#malformed(error, lineAt(error.at));
    }
    this.line = lineAt(done);
    this.#text = text.slice(done);
    if (this.#text.length > longestPart) throw tooLong(this.#file, this.line, 'value');
  }

  /** Reads one value; false when there is none that is complete. */
  #next(parser: EdnParser, lineAt: (at: number) => number, isLast: boolean): boolean {
    const at = parser.next();
    if (at === undefined) {
      if (isLast && this.#bracket !== undefined && !this.#isOver) {
        throw new EdnError('the history is never closed', parser.at);
      }
      return false;
    }
    if (this.#isOver) throw new EdnError('something after the end of the history', at);
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      this.#bracket = parser.open();
      if (this.#bracket !== undefined) return true;
    }
    if (this.#bracket !== undefined && parser.close(this.#bracket)) {
      this.#isOver = true;
      return true;
    }
    const value = parser.value();
    // A number or symbol may continue in the next chunk.
    if (!isLast && parser.isAtEnd && typeof value !== 'object') return false;
    this.#visit(value, lineAt(at));
    return true;
  }

  #malformed(error: EdnError, line: number): Error {
    return badLine(this.#file, line, {
      problem: `not EDN: ${error.message}`,
      allowed: `a vector of maps, or maps, such as ${example}`,
    });
  }
}

/** Maps increasing offsets to line numbers. */
function lineCounter(text: string, first: number): (at: number) => number {
  let line = first;
  let next = text.indexOf('\n');
  return (at) => {
    while (next >= 0 && next < at) {
      line += 1;
      next = text.indexOf('\n', next + 1);
    }
    return line;
  };
}

function rawOperation(file: string, line: number, value: Edn): RawOperation {
  const map = value instanceof EdnTagged ? value.value : value;
  const bad = (problem: string, allowed: string) => badLine(file, line, { problem, allowed });
  if (!(map instanceof EdnMap))
    throw bad(`not a map: ${show(plain(value))}`, `maps such as ${example}`);
  const fields = new Map(map.entries);
  if (fields.size !== map.entries.length) {
    throw bad('a field that is there twice', `maps such as ${example}`);
  }
  const opValue = fields.get('value');
  fields.delete('value');
  const raw: RawOperation = Object.fromEntries(
    Array.from(fields, ([name, field]) => [name, name === 'time' ? field : plain(field)]),
  );
  if (opValue === undefined) return raw;
  const keyed = splitTuple(opValue);
  if (keyed === undefined) throw bad(`value ${show(plain(opValue))}`, 'a tuple [key value]');
  return { ...raw, ...keyed };
}
