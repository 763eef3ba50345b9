/** Loads `.proto` files with the optional package protobufjs, and converts between their messages and JSON. */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import type * as Protobuf from 'protobufjs';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { shown } from '#packages/core/shape';
import { Mistake, messageOf } from '../mistakes.ts';
import { placeholdersIn } from '../template.ts';

/** A unary method. */
export interface Method {
  /** `/package.Service/Method` */
  readonly path: string;
  /** Throws Mistake for a field that the request lacks, or a value that does not fit. */
  encode(body: unknown): Uint8Array;
  /** Throws likewise, but accepts any value that has placeholders. */
  check(body: object): void;
  /** Returns JSON with every scalar field, also those at their default. */
  decode(bytes: Uint8Array): string;
}

/** Finds a method by the end of its full name. Throws Mistake unless there is exactly one. */
export type Methods = (name: string) => Method;

function driver(adapterFile: string): typeof Protobuf {
  for (const base of [resolve(adapterFile), import.meta.resolve('dissent/package.json')]) {
    try {
      return createRequire(base)('protobufjs') as typeof Protobuf;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  throw new HarnessFailure(
    'the driver for gRPC is not installed: protobufjs.\nnext: npm install protobufjs',
  );
}

/** An import is relative to an include directory, which is usually above the importing file. */
function findImport(folder: string, name: string): string | null {
  if (existsSync(join(folder, name))) return join(folder, name);
  return dirname(folder) === folder ? null : findImport(dirname(folder), name);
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
  if (type === 'float' || type === 'double') return Number.isNaN(Number(text)) ? undefined : text;
  const integer = /^(uint|fixed)/.test(type) ? /^\d+$/ : /^-?\d+$/;
  return integer.test(text) ? text : undefined;
}

function entriesOf(value: unknown, what: string): readonly (readonly [string, unknown])[] {
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return Object.entries(value);
  throw new Mistake(`${what} must be a mapping, not ${shown(value)}`);
}

const withoutPlaceholders = (_: string, value: unknown): unknown =>
  typeof value === 'string' && placeholdersIn(value).length > 0 ? null : value;

/** Null leaves a field unset. */
function fieldValue(field: Protobuf.Field, value: unknown): unknown {
  if (value === null) return null;
  const { resolvedType } = field;
  if (resolvedType !== null && 'fields' in resolvedType) return messageFor(resolvedType, value);
  const scalar = scalarOf(field, value);
  if (scalar !== undefined) return scalar;
  throw new Mistake(`${shown(value)} does not fit the field ${field.name} of type ${field.type}`);
}

/** protobufjs would silently drop an unknown field, and turn an unfit value into 0. */
function messageFor(type: Protobuf.Type, body: unknown): object {
  const fields = entriesOf(body, type.name).map(([name, value]) => {
    const field = type.fieldsArray.find((one) => one.name === name);
    if (field === undefined) {
      throw new Mistake(
        `${type.name} has no field ${name}; there are: ${Object.keys(type.fields).join(', ')}`,
      );
    }
    if (field.repeated) return [name, [value].flat().map((one) => fieldValue(field, one))];
    if (!field.map) return [name, fieldValue(field, value)];
    return [
      name,
      Object.fromEntries(entriesOf(value, name).map(([key, one]) => [key, fieldValue(field, one)])),
    ];
  });
  return Object.fromEntries(fields);
}

function bytesAsText(
  this: Readonly<Record<string, unknown>>,
  name: string,
  value: unknown,
): unknown {
  const original = this[name];
  return original instanceof Uint8Array ? Buffer.from(original).toString() : (value ?? undefined);
}

function resolveDeeply(type: Protobuf.Type, done = new Set<Protobuf.Type>()): Protobuf.Type {
  done.add(type);
  for (const field of type.fieldsArray) {
    field.resolve();
    const inner = field.resolvedType;
    if (inner !== null && 'fields' in inner && !done.has(inner)) resolveDeeply(inner, done);
  }
  return type;
}

function methodOf(method: Protobuf.Method): Method {
  if (method.requestStream || method.responseStream) {
    throw new Mistake(`${method.name} is a streaming method; only unary methods are supported`);
  }
  method.resolve();
  const request = resolveDeeply(method.resolvedRequestType as Protobuf.Type);
  const response = resolveDeeply(method.resolvedResponseType as Protobuf.Type);
  const conversion = { longs: String, enums: String, defaults: true };
  return {
    path: `/${method.parent?.fullName.slice(1)}/${method.name}`,
    encode: (body) => request.encode(request.fromObject(messageFor(request, body))).finish(),
    check: (body) =>
      void messageFor(request, JSON.parse(JSON.stringify(body), withoutPlaceholders)),
    decode: (bytes) =>
      JSON.stringify(response.toObject(response.decode(bytes), conversion), bytesAsText),
  };
}

const methodsIn = (scope: Partial<Protobuf.Service>): readonly Protobuf.Method[] =>
  scope.methodsArray ??
  scope.nestedArray?.flatMap((one) => methodsIn(one as Protobuf.Service)) ??
  [];

/** `files` are relative to the adapter. An import that is not found is skipped, since many only define options. */
export function loadMethods(files: readonly string[], adapterFile: string): Methods {
  const root = new (driver(adapterFile).Root)();
  const skipped = new Set<string>();
  root.resolvePath = (origin, name) => {
    if (origin === '') return resolve(dirname(adapterFile), name);
    const found = findImport(dirname(origin), name);
    if (found === null) skipped.add(name);
    return found;
  };
  try {
    root.loadSync([...files], { keepCase: true });
  } catch (error) {
    const next =
      skipped.size === 0
        ? ''
        : `\nnext: list the imports that were not found in \`proto\`: ${[...skipped].join(', ')}`;
    throw new BadInput(
      `${adapterFile}: cannot load ${files.join(', ')}: ${messageOf(error)}${next}`,
    );
  }
  const all = methodsIn(root as Protobuf.NamespaceBase as Protobuf.Service);
  const cache = new Map<string, Method>();
  const find = (name: string): Method => {
    const suffix = `.${name.replace(/^\//, '').replace('/', '.')}`;
    const found = all.filter(({ fullName }) => fullName.endsWith(suffix));
    if (found.length === 1) return methodOf(found[0] as Protobuf.Method);
    const names = (found.length === 0 ? all : found).map(
      (one) => `${one.parent?.name}/${one.name}`,
    );
    throw new Mistake(
      `the method ${name} is ${found.length === 0 ? 'unknown' : 'ambiguous'}; there are: ${names.join(', ')}`,
    );
  };
  return (name) => {
    if (!cache.has(name)) cache.set(name, find(name));
    return cache.get(name) as Method;
  };
}
