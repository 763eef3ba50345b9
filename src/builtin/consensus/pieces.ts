/**
 * Splits a large JSON value into small pieces and reassembles it, incrementally. A snapshot can
 * thus be written or sent without a long pause.
 *
 *     { a: [1, 2, 3, ...], b: 4 }     open object
 *                                     open list at a
 *                                     items 1, 2
 *                                     items 3, ...
 *                                     close
 *                                     fields b: 4
 *                                     close
 */

import { broken } from '#packages/core/invariant';

/** Pieces are JSON too. */
export type Piece =
  /** A value that fits into one piece. */
  | { readonly kind: 'whole'; readonly value: unknown }
  /** Opens a list or object. `key` is its field in the enclosing object. */
  | { readonly kind: 'open'; readonly as: 'list' | 'object'; readonly key?: string }
  /** The next elements of the open list. */
  | { readonly kind: 'items'; readonly items: readonly unknown[] }
  /** Further fields of the open object. */
  | { readonly kind: 'fields'; readonly fields: readonly (readonly [string, unknown])[] }
  | { readonly kind: 'close' };

/** The approximate size of a piece, in JSON characters. A string is never split. */
export const defaultPieceSize = 64 * 1024;

/** The value must not change until the generator is exhausted. */
export function* piecesOf(value: unknown, pieceSize = defaultPieceSize): Generator<Piece, void> {
  if (canSplit(value) && roughSize(value, pieceSize) > pieceSize) {
    yield* apart(value, undefined, pieceSize);
  } else yield { kind: 'whole', value };
}

type Container = readonly unknown[] | Readonly<Record<string, unknown>>;

const isContainer = (value: unknown): value is Container =>
  typeof value === 'object' && value !== null;

/** The fields of an object with `toJSON` are not those of its JSON. */
const canSplit = (value: unknown): value is Container =>
  isContainer(value) && typeof Reflect.get(value, 'toJSON') !== 'function';

/** Estimates the length of the value's JSON text. Stops counting soon after `enough`. */
export function roughSize(value: unknown, enough = Number.POSITIVE_INFINITY): number {
  if (typeof value === 'string') return value.length + 3;
  if (!isContainer(value)) return 6;
  let size = 2;
  if (Array.isArray(value)) {
    for (const item of value) {
      size += roughSize(item, enough - size);
      if (size > enough) break;
    }
    return size;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  for (const key in fields) {
    // Not `fields[key]`: for objects of many shapes V8 compiles that again and again.
    size += key.length + 4 + roughSize(Reflect.get(fields, key), enough - size);
    if (size > enough) break;
  }
  return size;
}

function* apart(
  container: Container,
  key: string | undefined,
  pieceSize: number,
): Generator<Piece, void> {
  const isList = Array.isArray(container);
  yield { kind: 'open', as: isList ? 'list' : 'object', ...(key === undefined ? {} : { key }) };
  let gathered: [string, unknown][] = [];
  let size = 0;
  const take = (): Piece => {
    const fields = gathered;
    gathered = [];
    size = 0;
    return isList
      ? { kind: 'items', items: fields.map(([, item]) => item) }
      : { kind: 'fields', fields };
  };
  for (const [name, value] of entriesOf(container)) {
    const more = roughSize(value, pieceSize) + (isList ? 0 : name.length + 4);
    if (gathered.length > 0 && size + more > pieceSize) yield take();
    if (more > pieceSize && canSplit(value)) {
      yield* apart(value, isList ? undefined : name, pieceSize);
    } else {
      gathered.push([name, value]);
      size += more;
    }
  }
  if (gathered.length > 0) yield take();
  yield { kind: 'close' };
}

/** Lazy, because listing all entries would cause the very pause that splitting avoids. */
function* entriesOf(container: Container): Generator<[string, unknown], void> {
  if (Array.isArray(container)) {
    for (const item of container) yield ['', item];
  } else {
    const fields = container as Readonly<Record<string, unknown>>;
    for (const key in fields) yield [key, Reflect.get(fields, key)];
  }
}

/**
 * Reassembles pieces in their original order. Throws BrokenInvariant for a piece that does not fit.
 */
export class Joiner {
  readonly #open: (unknown[] | Record<string, unknown>)[] = [];
  #root: { readonly value: unknown } | undefined;

  /** Whether the value is complete. */
  get isWhole(): boolean {
    return this.#root !== undefined && this.#open.length === 0;
  }

  push(piece: Piece): void {
    const inner = this.#open.at(-1);
    switch (piece.kind) {
      case 'whole':
        this.#put(undefined, piece.value);
        return;
      case 'open': {
        const container = piece.as === 'list' ? [] : {};
        this.#put(piece.key, container);
        this.#open.push(container);
        return;
      }
      case 'items':
        if (!Array.isArray(inner)) return broken('elements of a list come where no list is open');
        for (const item of piece.items) inner.push(item);
        return;
      case 'fields':
        for (const [key, value] of piece.fields) this.#put(key, value);
        return;
      case 'close':
        if (this.#open.pop() === undefined) broken('an end comes where nothing is open');
        return;
      default:
        broken(`not a piece of a value: ${JSON.stringify(piece)?.slice(0, 200)}`);
    }
  }

  /** Returns the value and resets the joiner. */
  take(): unknown {
    if (this.#root === undefined || !this.isWhole) return broken('pieces of a value are missing');
    const { value } = this.#root;
    this.#root = undefined;
    return value;
  }

  #put(key: string | undefined, value: unknown): void {
    const inner = this.#open.at(-1);
    if (inner === undefined) {
      if (this.#root !== undefined) broken('a value goes on behind its end');
      this.#root = { value };
    } else if (Array.isArray(inner)) {
      inner.push(value);
    } else if (key === undefined) {
      broken('a field of an object has no name');
    } else if (key === '__proto__') {
      // An assignment would set the prototype instead of a field.
      Object.defineProperty(inner, key, {
        value,
        configurable: true,
        enumerable: true,
        writable: true,
      });
    } else inner[key] = value;
  }
}
