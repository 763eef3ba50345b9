/**
 * Reads YAML with line numbers, so that each error names the line, the actual value and the
 * expected one.
 */

import { type Document, isAlias, isMap, isNode, isScalar, isSeq, type LineCounter } from 'yaml';
import { BadInput } from '../../packages/core/errors.ts';
import { parseUserYaml } from '../../packages/core/user-files/yaml.ts';

interface Source {
  readonly file: string;
  readonly lines: LineCounter;
  readonly document: Document;
}

/** A YAML value with its source position. */
export class Place {
  readonly #source: Source;
  /** Errors point here, also when it is an alias. */
  readonly #written: unknown;
  readonly #node: unknown;
  readonly #what: string;

  constructor(source: Source, node: unknown, what: string) {
    this.#source = source;
    this.#written = node;
    this.#node = isAlias(node) ? node.resolve(source.document) : node;
    this.#what = what;
  }

  get line(): number {
    const range = isNode(this.#written) ? this.#written.range : undefined;
    return this.#source.lines.linePos(range?.[0] ?? 0).line;
  }

  /** Throws BadInput. */
  fail(message: string): never {
    throw new BadInput(`${this.#source.file}:${this.line}: ${message}`);
  }

  #expected(what: string): never {
    this.fail(`${this.#what} is ${JSON.stringify(this.raw())}; expected is ${what}`);
  }

  /** The plain value. */
  raw(): unknown {
    // `parseUserYaml` has already limited the aliases of the whole document.
    return isNode(this.#node)
      ? this.#node.toJS(this.#source.document, { maxAliasCount: -1 })
      : this.#node;
  }

  isText(): boolean {
    return isScalar(this.#node);
  }

  /** A string. Numbers keep their source spelling. */
  text(): string {
    if (!isScalar(this.#node) || this.#node.value === null) this.#expected('a string');
    return typeof this.#node.value === 'string'
      ? this.#node.value.trim()
      : (this.#node.source ?? JSON.stringify(this.#node.value));
  }

  /** An integer of at least `min`. */
  count(min: number): number {
    const value = isScalar(this.#node) ? Number(this.#node.value) : Number.NaN;
    if (!Number.isSafeInteger(value) || value < min)
      this.#expected(`an integer of at least ${min}`);
    return value;
  }

  list(): readonly Place[] {
    if (!isSeq(this.#node)) this.#expected('a list');
    return this.#node.items.map(
      (item, i) => new Place(this.#source, item, `${this.#what}, item ${i + 1},`),
    );
  }

  /** A mapping, whose keys must be in `allowed` if that is given. */
  map(allowed?: readonly string[]): ReadonlyMap<string, Place> {
    if (!isMap(this.#node)) this.#expected('a mapping (key: value)');
    const out = new Map<string, Place>();
    for (const { key, value } of this.#node.items) {
      if (isScalar(key) && typeof key.value === 'symbol') {
        // A merge key (`<<`): keys that are written out take precedence, then earlier sources.
        const merged = new Place(this.#source, value, this.#what);
        for (const source of isSeq(merged.#node) ? merged.list() : [merged]) {
          for (const [name, place] of source.map(allowed)) if (!out.has(name)) out.set(name, place);
        }
        continue;
      }
      const name = isScalar(key) ? String(key.value) : String(key);
      if (allowed !== undefined && !allowed.includes(name)) {
        new Place(this.#source, key, name).fail(
          `unknown key ${name} in ${this.#what}; allowed are ${allowed.join(', ')}`,
        );
      }
      out.set(name, new Place(this.#source, value ?? key, name));
    }
    return out;
  }

  /** Runs `reader`, and adds the line number to any RangeError. */
  read<T>(reader: () => T): T {
    try {
      return reader();
    } catch (error) {
      if (error instanceof RangeError) this.fail(error.message);
      throw error;
    }
  }
}

/** Throws BadInput on invalid YAML. */
export function readYaml(file: string, text: string): Place {
  const { document, lines } = parseUserYaml(text, file);
  return new Place({ file, lines, document }, document.contents, 'the scenario');
}
