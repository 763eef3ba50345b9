/** Decodes Go's gob, as the documentation of `encoding/gob` specifies it. */

import { isRecord } from '#reports/trace/message-text';
import { noBytes } from '../frame.ts';
import { type Cursor, GobError } from './cursor.ts';

type Field = readonly [name: string, type: number];

type Type =
  | { readonly kind: 'struct'; readonly name: string; readonly fields: readonly Field[] }
  | { readonly kind: 'list'; readonly item: number }
  | { readonly kind: 'map'; readonly key: number; readonly item: number }
  | { readonly kind: 'scalar'; readonly zero: unknown; readonly read: (from: Cursor) => unknown }
  | { readonly kind: 'interface' };

const scalar = (zero: unknown, read: (from: Cursor) => unknown): Type => ({
  kind: 'scalar',
  zero,
  read,
});

const struct = (fields: Readonly<Record<string, number>>): Type => ({
  kind: 'struct',
  name: '',
  fields: Object.entries(fields),
});

/** Also any type that encodes itself, such as `time.Time`. */
const opaque = scalar(noBytes, (from) => from.bytes());

const ids = { int: 2, string: 6, definition: 16, common: 18, firstDefined: 64 };

const predefined = new Map<number, Type>([
  [1, scalar(false, (from) => from.unsigned() !== 0)],
  [ids.int, scalar(0, (from) => from.signed())],
  [3, scalar(0, (from) => from.unsigned())],
  [4, scalar(0, (from) => from.float())],
  [5, opaque],
  [ids.string, scalar('', (from) => from.text())],
  [7, scalar([0, 0], (from) => [from.float(), from.float()])],
  [8, { kind: 'interface' }],
  [
    ids.definition,
    struct({ array: 17, slice: 19, struct: 20, map: 23, gob: 24, binary: 24, text: 24 }),
  ],
  [17, struct({ common: ids.common, item: ids.int, length: ids.int })],
  [ids.common, struct({ name: ids.string, id: ids.int })],
  [19, struct({ common: ids.common, item: ids.int })],
  [20, struct({ common: ids.common, fields: 22 })],
  [21, struct({ name: ids.string, id: ids.int })],
  [22, { kind: 'list', item: 21 }],
  [23, struct({ common: ids.common, key: ids.int, item: ids.int })],
  [24, struct({ common: ids.common })],
]);

interface Definition {
  readonly array: { readonly item: number } | null;
  readonly slice: { readonly item: number } | null;
  readonly map: { readonly key: number; readonly item: number } | null;
  readonly struct: {
    readonly common: { readonly name: string } | null;
    readonly fields: readonly { readonly name: string; readonly id: number }[];
  } | null;
}

function typeOf(definition: Definition): Type {
  const { array, slice, map, struct: record } = definition;
  const list = array ?? slice;
  if (list) return { kind: 'list', item: list.item };
  if (map) return { kind: 'map', key: map.key, item: map.item };
  if (!record) return opaque;
  const fields = record.fields.map(({ name, id }): Field => [name, id]);
  if (fields.some(([name]) => name === '__proto__')) throw new GobError('malformed');
  return { kind: 'struct', name: record.common?.name ?? '', fields };
}

/** A struct is omitted only behind a nil pointer. */
function zeroOf(type: Type | undefined): unknown {
  if (type?.kind === 'scalar') return type.zero;
  if (type?.kind === 'list') return [];
  return type?.kind === 'map' ? {} : null;
}

const depthMax = 200;

const keyText = (key: unknown): string =>
  typeof key === 'object' && key !== null
    ? `(${Object.values(key).map(keyText).join()})`
    : String(key);

/** What one call of Go's `Encode` wrote. */
export interface Encoded {
  /** Of its struct. */
  readonly name: string | undefined;
  readonly value: unknown;
  /** The name of the struct's only field, if that is a list, a map or bytes. */
  readonly collection?: string | undefined;
}

/** Keeps the types that a stream has defined. Its methods throw GobError. */
export class GobDecoder {
  readonly #defined = new Map<number, Type>();

  next(from: Cursor): Encoded {
    from.beginSegment();
    const type = this.#announcedType(from);
    const value = this.#standalone(from, type, 0);
    if (from.at !== from.segmentEnd) throw new GobError('malformed');
    if (type.kind !== 'struct') return { name: undefined, value };
    const [only, second] = type.fields;
    const held = second === undefined && only !== undefined ? this.#find(only[1]) : undefined;
    const isCollection = held === opaque || held?.kind === 'list' || held?.kind === 'map';
    return { name: type.name || undefined, value, ...(isCollection && { collection: only?.[0] }) };
  }

  #find(id: number): Type | undefined {
    return (id < ids.firstDefined ? predefined : this.#defined).get(id);
  }

  #type(id: number): Type {
    const type = this.#find(id);
    if (type === undefined) throw new GobError('malformed');
    return type;
  }

  /** A program with an encoder for each message defines its types again. */
  #announcedType(from: Cursor): Type {
    for (;;) {
      const id = Number(from.signed());
      if (id >= 0) return this.#type(id);
      this.#defined.set(
        -id,
        typeOf(this.#value(from, this.#type(ids.definition), 0) as Definition),
      );
      // A definition ends its segment, even within a value. In an interface, segments are nested.
      if (from.at === from.segmentEnd) from.beginSegment();
      else from.count();
    }
  }

  #standalone(from: Cursor, type: Type, depth: number): unknown {
    if (type.kind !== 'struct' && from.unsigned() !== 0) throw new GobError('malformed');
    return this.#value(from, type, depth);
  }

  #value(from: Cursor, type: Type, depth: number): unknown {
    if (depth > depthMax) throw new GobError('excessive');
    if (type.kind === 'scalar') return type.read(from);
    if (type.kind === 'struct') return this.#struct(from, type.fields, depth + 1);
    if (type.kind === 'interface') return this.#interface(from, depth + 1);
    const read = (id: number): unknown => this.#value(from, this.#type(id), depth + 1);
    const items: unknown[] = [];
    for (let left = from.count(); left > 0; left -= 1) {
      from.spend(1);
      items.push(
        type.kind === 'list' ? read(type.item) : [keyText(read(type.key)), read(type.item)],
      );
    }
    return type.kind === 'list' ? items : Object.fromEntries(items as [string, unknown][]);
  }

  #struct(from: Cursor, fields: readonly Field[], depth: number): object {
    from.spend(fields.length);
    const record: Record<string, unknown> = {};
    for (const [name, id] of fields) record[name] = zeroOf(this.#find(id));
    for (let index = -1, step = from.count(); step > 0; step = from.count()) {
      index += step;
      const field = fields[index];
      if (field === undefined) throw new GobError('malformed');
      record[field[0]] = this.#value(from, this.#type(field[1]), depth);
    }
    return record;
  }

  /** The name of a struct may be all that tells two messages or commands apart. */
  #interface(from: Cursor, depth: number): unknown {
    const name = from.text();
    if (name === '') return null;
    const type = this.#announcedType(from);
    from.count();
    const value = this.#standalone(from, type, depth);
    return type.kind === 'struct' && isRecord(value)
      ? Object.assign(value, { _type: name.slice(name.lastIndexOf('.') + 1) })
      : value;
  }
}
