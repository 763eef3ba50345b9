/**
 * Demangles Rust's v0 symbols, whose grammar is in the rustc book. A name has no generic arguments,
 * and is spelled as in the legacy scheme, so that reports do not depend on the compiler's release.
 */

import { getOrCreate } from '#packages/core/maps';

// biome-ignore format: a table
const basicTypes: Readonly<Record<string, string>> = {
  a: 'i8', b: 'bool', c: 'char', d: 'f64', e: 'str', f: 'f32', h: 'u8', i: 'isize', j: 'usize',
  l: 'i32', m: 'u32', n: 'i128', o: 'u128', p: '_', s: 'i16', t: 'u16', u: '()', v: '...',
  x: 'i64', y: 'u64', z: '!',
};
const pointers: Readonly<Record<string, string>> = { R: '&', Q: '&mut ', P: '*const ', O: '*mut ' };
const base62 = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

const tokens = {
  disambiguator: /s[\da-zA-Z]*_/y,
  lifetime: /L[\da-zA-Z]*_/y,
  binder: /G[\da-zA-Z]*_/y,
  reference: /B([\da-zA-Z]*)_/y,
  length: /u?(0|[1-9]\d*)_?/y,
  constant: /p|B[\da-zA-Z]*_|[a-z]n?[\da-f]*_/y,
} as const;

const isPath = (type: string): boolean => /^(?:\w+::|<)/.test(type);

/** Its methods throw a SyntaxError for text outside the grammar. */
class Parser {
  readonly #text: string;
  /** By position, because nested back references would otherwise take exponential time. */
  readonly #referenced = new Map<number, string>();
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** A path is also a type. */
  type(): string {
    const start = this.#at;
    const digits = this.#optional('reference')?.[1];
    if (digits !== undefined) return this.#follow(digits, start);
    const tag = this.#text[this.#at++] ?? '';
    if (tag in pointers) {
      this.#optional('lifetime');
      return `${pointers[tag]}${this.type()}`;
    }
    return basicTypes[tag] ?? this.#compound(tag) ?? this.#path(tag);
  }

  #path(tag: string): string {
    if (tag === 'C') return this.#identifier();
    if (tag === 'M' || tag === 'X') return this.#implementation(tag === 'X');
    if (tag === 'Y') return `<${this.type()} as ${this.type()}>`;
    if (tag === 'I') {
      const generic = this.type();
      this.#list(() => this.#argument());
      return generic;
    }
    if (tag !== 'N') throw new SyntaxError(`unknown tag ${tag}`);
    const [namespace, parent, name] = [this.#text[this.#at++], this.type(), this.#identifier()];
    if (namespace === 'C') return `${parent}::{{closure}}`;
    if (namespace === 'S') return `${parent}::{{${name}.shim}}`;
    return name === '' ? parent : `${parent}::${name}`;
  }

  /** A type without a crate is preceded by the module, which tells whose code it is. */
  #implementation(hasTrait: boolean): string {
    this.#optional('disambiguator');
    const [module, type] = [this.type(), this.type()];
    if (!hasTrait) return isPath(type) ? type : `${module}::<impl ${type}>`;
    const trait = this.type();
    return isPath(type) ? `<${type} as ${trait}>` : `${module}::<impl ${trait} for ${type}>`;
  }

  #compound(tag: string): string | undefined {
    if (tag === 'S') return `[${this.type()}]`;
    if (tag === 'T') return `(${this.#list(() => this.type()).join(', ')})`;
    if (tag === 'F') return this.#function();
    if (tag === 'D') return this.#traitObject();
    if (tag !== 'A') return undefined;
    const element = this.type();
    this.#required('constant');
    return `[${element}; N]`;
  }

  #function(): string {
    this.#optional('binder');
    this.#accept('U');
    if (this.#accept('K') && !this.#accept('C')) this.#identifier();
    return `fn(${this.#list(() => this.type()).join(', ')}) -> ${this.type()}`;
  }

  #traitObject(): string {
    this.#optional('binder');
    const traits = this.#list(() => {
      const trait = this.type();
      while (this.#accept('p')) {
        this.#identifier();
        this.#argument();
      }
      return trait;
    });
    this.#required('lifetime');
    return `dyn ${traits.join(' + ')}`;
  }

  #argument(): void {
    if (this.#accept('K')) this.#required('constant');
    else if (!this.#optional('lifetime')) this.type();
  }

  #identifier(): string {
    this.#optional('disambiguator');
    const length = Number(this.#required('length')[1]);
    this.#at += length;
    return this.#text.slice(this.#at - length, this.#at);
  }

  #follow(digits: string, from: number): string {
    const value = digits.split('').reduce((sum, digit) => 62 * sum + base62.indexOf(digit), 0);
    const [position, next] = [digits === '' ? 0 : value + 1, this.#at];
    if (position >= from) throw new SyntaxError('a reference points forward');
    const type = getOrCreate(this.#referenced, position, () => {
      this.#at = position;
      return this.type();
    });
    this.#at = next;
    return type;
  }

  #list<T>(item: () => T): T[] {
    const items: T[] = [];
    while (!this.#accept('E')) items.push(item());
    return items;
  }

  #accept(tag: string): boolean {
    const isNext = this.#text[this.#at] === tag;
    if (isNext) this.#at += 1;
    return isNext;
  }

  #optional(name: keyof typeof tokens): RegExpExecArray | null {
    const token = tokens[name];
    token.lastIndex = this.#at;
    const match = token.exec(this.#text);
    if (match) this.#at = token.lastIndex;
    return match;
  }

  #required(name: keyof typeof tokens): RegExpExecArray {
    const match = this.#optional(name);
    if (match === null) throw new SyntaxError(`expected a ${name}`);
    return match;
  }
}

/** A symbol outside the grammar is returned as it is. */
export function demangleRust(symbol: string): string {
  try {
    return new Parser(symbol.slice('_R'.length)).type();
  } catch (error) {
    // A reference to its own enclosing path overflows the stack.
    if (error instanceof SyntaxError || error instanceof RangeError) return symbol;
    throw error;
  }
}
