/** Interns JSON values by their serialized bytes. */

import { isTooDeep, parseJson } from '../json-text.ts';

const isPrimitive = (value: unknown): boolean => typeof value !== 'object' || value === null;

/** How many arrays and objects are also cached in parsed form, which helps repetitive histories. */
const maxCached = 1 << 16;

/** Lists and objects are copied, because callers may modify them. */
function copyOf(value: unknown): unknown {
  if (isPrimitive(value)) return value;
  if (Array.isArray(value)) return value.every(isPrimitive) ? value.slice() : value.map(copyOf);
  return Object.fromEntries(
    Object.entries(value as object).map(([name, one]: [string, unknown]) => [name, copyOf(one)]),
  );
}

/** FNV-1a. */
function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5;
  for (let i = start; i < end; i += 1) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
  return hash ^ (hash >>> 15);
}

const none = -1;

export class JsonTexts {
  readonly #decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  #bytes = new Uint8Array(1 << 16);
  /** Value i occupies bytes [ends[i - 1], ends[i]). */
  #ends = new Float64Array(1 << 12);
  /** Parsed values; undefined for those that are parsed again on every access. */
  readonly #values: unknown[] = [];
  #cached = 0;
  /** An open-addressing hash table of ids. */
  #slots = new Int32Array(1 << 13).fill(none);

  get size(): number {
    return this.#values.length;
  }

  /** The id of the value in these bytes; undefined if they are not JSON. */
  numberOf(bytes: Uint8Array, start: number, end: number): number | undefined {
    const mask = this.#slots.length - 1;
    let slot = hashOf(bytes, start, end) & mask;
    for (;;) {
      const id = this.#slots[slot] as number;
      if (id === none) return this.#add(bytes.subarray(start, end), slot);
      if (this.#isSame(id, bytes, start, end)) return id;
      slot = (slot + 1) & mask;
    }
  }

  valueOf(id: number): unknown {
    const value = this.#values[id];
    return value === undefined ? parseJson(this.#textOf(id)) : copyOf(value);
  }

  #startOf(id: number): number {
    return id === 0 ? 0 : (this.#ends[id - 1] as number);
  }

  #isSame(id: number, bytes: Uint8Array, start: number, end: number): boolean {
    const from = this.#startOf(id);
    if ((this.#ends[id] as number) - from !== end - start) return false;
    for (let i = start, own = from; i < end; i += 1, own += 1) {
      if (bytes[i] !== this.#bytes[own]) return false;
    }
    return true;
  }

  #textOf(id: number): string {
    return this.#decoder.decode(this.#bytes.subarray(this.#startOf(id), this.#ends[id] as number));
  }

  #add(text: Uint8Array, slot: number): number | undefined {
    const value = this.#parsed(text);
    if (value === undefined) return undefined;
    const id = this.size;
    const start = this.#startOf(id);
    const end = start + text.length;
    if (end > this.#bytes.length) this.#bytes = grown(this.#bytes, Math.max(end, 2 * start));
    if (id === this.#ends.length) this.#ends = grown(this.#ends, 2 * id);
    this.#bytes.set(text, start);
    this.#ends[id] = end;
    const isCached = isPrimitive(value) || this.#cached < maxCached;
    if (!isPrimitive(value)) this.#cached += 1;
    this.#values.push(isCached ? value : undefined);
    this.#slots[slot] = id;
    if (2 * this.size > this.#slots.length) this.#rehash();
    return id;
  }

  #parsed(bytes: Uint8Array): unknown {
    try {
      const text = this.#decoder.decode(bytes);
      return isTooDeep(text) ? undefined : parseJson(text);
    } catch {
      return undefined;
    }
  }

  /** Doubles the table. */
  #rehash(): void {
    this.#slots = new Int32Array(2 * this.#slots.length).fill(none);
    const mask = this.#slots.length - 1;
    for (let id = 0; id < this.size; id += 1) {
      let slot = hashOf(this.#bytes, this.#startOf(id), this.#ends[id] as number) & mask;
      while (this.#slots[slot] !== none) slot = (slot + 1) & mask;
      this.#slots[slot] = id;
    }
  }
}

/** A larger copy of a typed array. */
export function grown<Column extends Uint8Array | Int32Array | Float64Array>(
  column: Column,
  length: number,
): Column {
  const larger = new (column.constructor as new (length: number) => Column)(length);
  larger.set(column);
  return larger;
}
