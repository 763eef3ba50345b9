/** Converts between JSON values and protobufjs's messages. */

import type * as Protobuf from 'protobufjs';
import { shown } from '#packages/core/shape';
import { Mistake } from '../mistakes.ts';
import { placeholdersIn } from '../template.ts';

/** protobufjs bundles the well-known types with names in camel case. */
const declaredName = ({ name, fullName }: Protobuf.Field): string =>
  fullName.startsWith('.google.protobuf.')
    ? name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
    : name;

function isInRange(type: string, text: string): boolean {
  if (!/^-?\d+$/.test(text)) return false;
  const [value, bits] = [BigInt(text), type.endsWith('32') ? 32 : 64];
  return (
    value ===
    (/^(uint|fixed)/.test(type) ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value))
  );
}

/** A fraction is approximate anyway, but an integer must survive. */
function isRepresentable(type: 'float' | 'double', text: string): boolean {
  const value = type === 'float' ? Math.fround(Number(text)) : Number(text);
  if (!/^-?\d+$/.test(text)) return !Number.isNaN(value);
  return Number.isFinite(value) && BigInt(value) === BigInt(text);
}

function scalarOf({ type, resolvedType }: Protobuf.Field, value: unknown): unknown {
  if (typeof value === 'object') return undefined;
  const text = `${value as string}`;
  if (resolvedType !== null) {
    const { values } = resolvedType as Protobuf.Enum;
    return Object.hasOwn(values, text)
      ? values[text]
      : Object.values(values).find((one) => `${one}` === text);
  }
  if (type === 'string') return text;
  if (type === 'bytes') return Buffer.from(text);
  if (type === 'bool') return ['true', 'false'].includes(text) ? text === 'true' : undefined;
  const fits =
    type === 'float' || type === 'double' ? isRepresentable(type, text) : isInRange(type, text);
  return fits ? text : undefined;
}

function entriesOf(value: unknown, what: string): readonly (readonly [string, unknown])[] {
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return Object.entries(value);
  throw new Mistake(`${what} must be a mapping, not ${shown(value)}`);
}

const unknownYet = Symbol('placeholder');

/** Null leaves a field unset. */
function fieldValue(field: Protobuf.Field, value: unknown): unknown {
  if (value === null || value === unknownYet) return null;
  const { resolvedType } = field;
  if (resolvedType !== null && 'fields' in resolvedType) return messageFor(resolvedType, value);
  const scalar = scalarOf(field, value);
  if (scalar !== undefined) return scalar;
  throw new Mistake(
    `${shown(value)} does not fit the field ${declaredName(field)} of type ${field.type}`,
  );
}

function fieldNamed(
  { name: message, fieldsArray: all }: Protobuf.Type,
  name: string,
): Protobuf.Field {
  const field =
    all.find((one) => one.name === name) ?? all.find((one) => declaredName(one) === name);
  if (field !== undefined) return field;
  throw new Mistake(
    `${message} has no field ${name}; there are: ${all.map(declaredName).join(', ')}`,
  );
}

function contentOf(field: Protobuf.Field, value: unknown): unknown {
  if (field.repeated) return [value].flat().map((one) => fieldValue(field, one));
  if (!field.map) return fieldValue(field, value);
  const { keyType } = field as unknown as Protobuf.MapField;
  const entries = entriesOf(value, field.name).map(([key, one]) => {
    if (/\d$/.test(keyType) && !isInRange(keyType, key) && placeholdersIn(key).length === 0) {
      throw new Mistake(`${key} does not fit the keys of ${field.name}, of type ${keyType}`);
    }
    return [key, fieldValue(field, one)];
  });
  return Object.fromEntries(entries);
}

/** protobufjs would drop an unknown field, turn an unfit value into another, and ignore oneofs. */
export function messageFor(type: Protobuf.Type, body: unknown): object {
  const given = entriesOf(body, type.name).map(([name, value]) => ({
    field: fieldNamed(type, name),
    value,
  }));
  for (const oneof of type.oneofsArray) {
    const set = given.filter(({ field, value }) => field.partOf === oneof && value !== null);
    if (set.length < 2) continue;
    const names = set.map(({ field }) => declaredName(field)).join(' and ');
    throw new Mistake(`${names} belong to the oneof ${oneof.name} of ${type.name}; set only one`);
  }
  return Object.fromEntries(given.map(({ field, value }) => [field.name, contentOf(field, value)]));
}

/** Throws as `messageFor` does, but accepts any value that has placeholders. */
export function checkMessage(type: Protobuf.Type, body: unknown): void {
  const masked = (value: unknown): unknown => {
    if (typeof value === 'string') return placeholdersIn(value).length > 0 ? unknownYet : value;
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(masked);
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, masked(one)]));
  };
  messageFor(type, masked(body));
}

/** Whether an absent field differs from its default. */
const hasPresence = (field: Protobuf.Field): boolean =>
  !field.repeated && !field.map && Boolean(field.hasPresence);

type Fields = Readonly<Record<string, unknown>>;

/** `message` has only what was sent, and `object` also all defaults. Keeps the implicit ones. */
function presentFields(type: Protobuf.Type, message: Fields, object: Fields): Fields {
  const entries = type.fieldsArray.flatMap((field) => {
    const { name, resolvedType: inner } = field;
    const [sent, value] = [message[name], object[name]] as [Fields, Fields | null | undefined];
    if (value === undefined || value === null) return [];
    if (!Object.hasOwn(message, name) && hasPresence(field)) return [];
    if (inner === null || !('fields' in inner)) return [[declaredName(field), value]];
    if (!field.repeated && !field.map)
      return [[declaredName(field), presentFields(inner, sent, value)]];
    const items = Object.entries(value).map(([key, one]) => [
      key,
      presentFields(inner, sent[key] as Fields, one as Fields),
    ]);
    return [
      [declaredName(field), field.map ? Object.fromEntries(items) : items.map(([, one]) => one)],
    ];
  });
  return Object.fromEntries(entries);
}

function bytesAsText(this: Fields, name: string, value: unknown): unknown {
  const original = this[name];
  return original instanceof Uint8Array ? Buffer.from(original).toString() : (value ?? undefined);
}

export interface Decoded {
  /** JSON with every scalar field, also those at their default. */
  readonly text: string;
  /** The same, without the absent fields that have explicit presence. */
  readonly present: string;
}

export function decodeMessage(type: Protobuf.Type, bytes: Uint8Array): Decoded {
  const message = type.decode(bytes);
  const object = type.toObject(message, { longs: String, enums: String, defaults: true });
  const present = presentFields(type, type.toObject(message, { longs: String }), object);
  return {
    text: JSON.stringify(object, bytesAsText),
    present: JSON.stringify(present, bytesAsText),
  };
}
