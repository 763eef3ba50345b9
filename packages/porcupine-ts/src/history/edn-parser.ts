/**
 * A strict parser of EDN, Clojure's data notation, with positions.
 *
 * General libraries silently accept a map with a missing value, or a vector closed by a brace. In a
 * history that would lose an observation, and so give a wrong verdict.
 */

import { maxDepth } from './json-text.ts';

/** The values of JSON, and those that only EDN has. */
export type Edn =
  | null
  | boolean
  | number
  | string
  /** Integers that a number would round. */
  | bigint
  | readonly Edn[]
  | EdnSet
  | EdnMap
  | EdnTagged;

/** Entries in the order of the text. Keys are usually keywords. */
export class EdnMap {
  readonly entries: readonly (readonly [Edn, Edn])[];
  constructor(entries: readonly (readonly [Edn, Edn])[]) {
    this.entries = entries;
  }
}

/** The order of the items is not significant. */
export class EdnSet {
  readonly items: readonly Edn[];
  constructor(items: readonly Edn[]) {
    this.items = items;
  }
}

/** `#tag value`. */
export class EdnTagged {
  readonly tag: string;
  readonly value: Edn;
  constructor(tag: string, value: Edn) {
    this.tag = tag;
    this.value = value;
  }
}

/** `at` is an offset in the text. */
export class EdnError extends Error {
  override readonly name = 'EdnError';
  readonly at: number;
  constructor(message: string, at: number) {
    super(message);
    this.at = at;
  }
}

const blank = /(?:[\s,]+|;[^\n]*)+/y;
/** A run of characters that can be part of one number, keyword, symbol or tag. */
const atom = /[^\s,;"()[\]{}\\]+/y;
/** A literal character, or a name such as `newline` or `u0041`. */
const character = /\\([a-zA-Z0-9]+|[^\s])/uy;
const integer = /^[-+]?\d+N?$/;
/** Clojure prints object addresses in hexadecimal. */
const hexadecimal = /^0[xX][\da-fA-F]+$/;
/** Clojure's exact fractions. */
const ratio = /^[-+]?\d+\/\d+$/;
const decimal = /^[-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?M?$/;
const symbol = /^[A-Za-z.*+!\-_?$%&=<>/][\w.*+!\-?$%&=<>:#'/]*$/;

const closing: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}', '#{': '}' };
const escapes: Readonly<Record<string, string>> = {
  t: '\t',
  r: '\r',
  n: '\n',
  b: '\b',
  f: '\f',
  '\\': '\\',
  '"': '"',
};
const characters: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
};
const constants = new Map<string, Edn>([
  ['nil', null],
  ['true', true],
  ['false', false],
]);
const numbers = new Map<string, number>([
  ['Inf', Number.POSITIVE_INFINITY],
  ['-Inf', Number.NEGATIVE_INFINITY],
  ['NaN', Number.NaN],
]);

/** A cursor over one text. */
export class EdnParser {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(source: string) {
    this.#text = source;
  }

  /** The current offset. */
  get at(): number {
    return this.#at;
  }

  /** At the end of the text, a malformed value may only be incomplete. */
  get isAtEnd(): boolean {
    return this.#at >= this.#text.length;
  }

  /**
   * Where the next value begins; undefined at the end of the text. Skips comments and `#_`
   * discarded values.
   */
  next(): number | undefined {
    for (;;) {
      this.#take(blank);
      if (this.#at >= this.#text.length) return undefined;
      if (!this.#text.startsWith('#_', this.#at)) return this.#at;
      const from = this.#at;
      this.#at += 2;
      this.#nested(from, () => {
        if (this.next() === undefined) throw new EdnError('nothing after #_', from);
        return this.value();
      });
    }
  }

  /**
   * Enters a vector or list that begins here, and returns its closing bracket. Otherwise returns
   * undefined.
   */
  open(): string | undefined {
    const bracket = this.#text[this.#at];
    if (bracket !== '[' && bracket !== '(') return undefined;
    this.#at += 1;
    return closing[bracket];
  }

  /** Steps over a closing bracket, if it comes next. */
  close(bracket: string): boolean {
    if (this.next() === undefined || this.#text[this.#at] !== bracket) return false;
    this.#at += 1;
    return true;
  }

  /** Reads one value. Throws EdnError when there is none, or it is malformed. */
  value(): Edn {
    const from = this.next();
    if (from === undefined) throw new EdnError('the text ends too early', this.#text.length);
    const first = this.#text[from] as string;
    if (first === '"') return this.#string();
    if (first === '\\') return this.#character();
    if (first === '[' || first === '(') return this.#nested(from, () => this.#sequence(first));
    if (first === '{') return this.#nested(from, () => this.#map());
    if (first === '^') return this.#nested(from, () => this.#withoutMetadata());
    if (first === '#') return this.#nested(from, () => this.#dispatch());
    const word = this.#take(atom);
    if (word === undefined) throw new EdnError(`unexpected ${first}`, from);
    return this.#word(word, from);
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text);
    if (found === null) return undefined;
    this.#at = pattern.lastIndex;
    return found[1] ?? found[0];
  }

  #nested(from: number, read: () => Edn): Edn {
    this.#depth += 1;
    if (this.#depth > maxDepth) throw new EdnError(`nested deeper than ${maxDepth}`, from);
    const value = read();
    this.#depth -= 1;
    return value;
  }

  #sequence(bracket: string): Edn[] {
    const from = this.#at;
    this.#at += bracket.length;
    const items: Edn[] = [];
    while (!this.close(closing[bracket] as string)) {
      if (this.next() === undefined) throw new EdnError(`${bracket} is never closed`, from);
      items.push(this.value());
    }
    return items;
  }

  #map(): EdnMap {
    const from = this.#at;
    const items = this.#sequence('{');
    if (items.length % 2 === 1) throw new EdnError('a map with a key that has no value', from);
    const entries: [Edn, Edn][] = [];
    for (let i = 0; i < items.length; i += 2)
      entries.push([items[i] ?? null, items[i + 1] ?? null]);
    return new EdnMap(entries);
  }

  /** Skips `^metadata` and returns the value after it. */
  #withoutMetadata(): Edn {
    this.#at += 1;
    this.value();
    return this.value();
  }

  /** `#:conf{:size 3}` is short for `{:conf/size 3}`; `:_/size` has no namespace. */
  #namespaced(word: string): Edn {
    const name = word.replace(/^#::?/, '');
    const map = this.value();
    if (!(map instanceof EdnMap)) throw new EdnError(`no map after ${word}`, this.#at);
    const entries = map.entries.map(([key, value]): [Edn, Edn] => {
      if (typeof key !== 'string') return [key, value];
      if (key.startsWith('_/')) return [key.slice(2), value];
      return [key.includes('/') || name === '' ? key : `${name}/${key}`, value];
    });
    return new EdnMap(entries);
  }

  /** An unreadable object as Clojure up to 1.6 prints it: `#<Atom@1f: 3>`. */
  #unreadable(): string {
    const from = this.#at;
    let depth = 0;
    for (let i = from + 1; i < this.#text.length; i += 1) {
      if (this.#text[i] === '<') depth += 1;
      else if (this.#text[i] === '>') depth -= 1;
      if (depth > 0) continue;
      this.#at = i + 1;
      return this.#text.slice(from, this.#at);
    }
    throw this.#truncated('#< is never closed', from);
  }

  #truncated(message: string, from: number): EdnError {
    this.#at = this.#text.length;
    return new EdnError(message, from);
  }

  #dispatch(): Edn {
    const from = this.#at;
    if (this.#text.startsWith('#{', from)) return new EdnSet(this.#sequence('#{'));
    if (this.#text.startsWith('#<', from)) return this.#unreadable();
    if (this.#text.startsWith('#"', from)) {
      this.#at += 1;
      return this.#quoted();
    }
    if (this.#text.startsWith('#^', from)) {
      this.#at += 1;
      return this.#withoutMetadata();
    }
    const word = this.#take(atom) as string;
    if (word.startsWith('##')) {
      const special = numbers.get(word.slice(2));
      if (special === undefined) throw new EdnError(`unknown number ${word}`, from);
      return special;
    }
    if (word.startsWith('#:')) return this.#namespaced(word);
    if (word.startsWith("#'")) return word.slice(2);
    const tag = word.slice(1);
    if (!symbol.test(tag)) throw new EdnError(`unknown notation ${word}`, from);
    return new EdnTagged(tag, this.value());
  }

  /** The raw text between two quotes, with escapes intact. */
  #quoted(): string {
    const from = this.#at;
    for (
      let end = this.#text.indexOf('"', from + 1);
      end >= 0;
      end = this.#text.indexOf('"', end + 1)
    ) {
      let backslashes = 0;
      while (this.#text[end - 1 - backslashes] === '\\') backslashes += 1;
      if (backslashes % 2 === 1) continue;
      this.#at = end + 1;
      return this.#text.slice(from + 1, end);
    }
    throw this.#truncated('a string is never closed', from);
  }

  #string(): string {
    const from = this.#at;
    const body = this.#quoted();
    if (!body.includes('\\')) return body;
    return body.replace(
      /\\(?:u([\da-fA-F]{4})|([0-7]{1,3})|([\s\S]))/g,
      (_, hex: string | undefined, octal: string | undefined, one: string) => {
        if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
        if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
        const escaped = escapes[one];
        if (escaped === undefined) throw new EdnError(`unknown escape \\${one} in a string`, from);
        return escaped;
      },
    );
  }

  #character(): string {
    const from = this.#at;
    const name = this.#take(character);
    if (name === undefined) {
      const message = 'a backslash without a character';
      throw from + 1 < this.#text.length
        ? new EdnError(message, from)
        : this.#truncated(message, from);
    }
    if (name.length === 1) return name;
    const known = characters[name];
    if (known !== undefined) return known;
    if (/^u[\da-fA-F]{4}$/.test(name))
      return String.fromCharCode(Number.parseInt(name.slice(1), 16));
    throw new EdnError(`unknown character \\${name}`, from);
  }

  #word(word: string, from: number): Edn {
    const constant = constants.get(word);
    if (constant !== undefined) return constant;
    if (word.startsWith(':') && word.length > 1) return word.slice(1);
    if (integer.test(word)) return exact(word.replace('N', ''));
    if (decimal.test(word)) return Number.parseFloat(word);
    if (ratio.test(word)) return word.replace('+', '');
    if (hexadecimal.test(word)) return exact(String(BigInt(word)));
    if (symbol.test(word)) return word;
    throw new EdnError(`not a value: ${word}`, from);
  }
}

/** A bigint if a double would round it: distinct integers must never become equal. */
function exact(signed: string): number | bigint {
  const digits = signed.replace(/^\+/, '');
  const value = Number(digits);
  return Number.isSafeInteger(value) || String(value) === digits ? value : BigInt(digits);
}
