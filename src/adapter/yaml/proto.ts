/** Loads `.proto` files with protobufjs, and finds their methods. */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type * as Protobuf from 'protobufjs';
import { BadInput } from '#packages/core/errors';
import { requirePackage } from '#packages/core/require-package';
import type { DecodeGrpc } from '../../system-kind/message-format.ts';
import { Mistake, messageOf } from '../mistakes.ts';
import { checkMessage, type Decoded, decodeMessage, messageFor } from './proto-values.ts';

/** A unary method. */
export interface Method {
  /** `/package.Service/Method` */
  readonly path: string;
  /** Throws Mistake for a field that the request lacks, or a value that does not fit. */
  encode(body: unknown): Uint8Array;
  /** Throws likewise, but accepts any value that has placeholders. */
  check(body: object): void;
  decode(bytes: Uint8Array): Decoded;
}

/** Finds a method by the end of its full name. Throws Mistake unless there is exactly one. */
export type Methods = (name: string) => Method;

export const protobuf = (): typeof Protobuf => requirePackage('protobufjs') as typeof Protobuf;

/** An import is relative to an include directory, which is usually above the importing file. */
function findImport(folder: string, name: string): string | null {
  if (existsSync(join(folder, name))) return join(folder, name);
  return dirname(folder) === folder ? null : findImport(dirname(folder), name);
}

export function resolveDeeply(type: Protobuf.Type, done = new Set<Protobuf.Type>()): Protobuf.Type {
  done.add(type);
  for (const field of type.fieldsArray) {
    field.resolve();
    const inner = field.resolvedType;
    if (inner !== null && 'fields' in inner && !done.has(inner)) resolveDeeply(inner, done);
  }
  return type;
}

const pathOf = ({ parent, name }: Protobuf.Method): string =>
  `/${parent?.fullName.slice(1)}/${name}`;

function methodOf(method: Protobuf.Method): Method {
  if (method.requestStream || method.responseStream) {
    throw new Mistake(`${method.name} is a streaming method; only unary methods are supported`);
  }
  method.resolve();
  const request = resolveDeeply(method.resolvedRequestType as Protobuf.Type);
  const response = resolveDeeply(method.resolvedResponseType as Protobuf.Type);
  return {
    path: pathOf(method),
    encode: (body) => request.encode(request.fromObject(messageFor(request, body))).finish(),
    check: (body) => checkMessage(request, body),
    decode: (bytes) => decodeMessage(response, bytes),
  };
}

export const methodsIn = (scope: Partial<Protobuf.Service>): readonly Protobuf.Method[] =>
  scope.methodsArray ??
  scope.nestedArray?.flatMap((one) => methodsIn(one as Protobuf.Service)) ??
  [];

/**
 * `files` are relative to the adapter. An import that is not found is skipped, since many only
 * define options.
 */
export function readProto(files: readonly string[], adapterFile: string): Protobuf.Root {
  const root = new (protobuf().Root)();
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
  return root;
}

export const readMethods = (
  files: readonly string[],
  adapterFile: string,
): readonly Protobuf.Method[] =>
  methodsIn(readProto(files, adapterFile) as Protobuf.NamespaceBase as Protobuf.Service);

/** Also decodes the messages of streaming methods. */
export function grpcDecoder(files: readonly string[], adapterFile: string): DecodeGrpc {
  const methods = new Map(readMethods(files, adapterFile).map((one) => [pathOf(one), one]));
  return (path, isResponse, bytes) => {
    const method = methods.get(path);
    method?.resolve();
    const type = isResponse ? method?.resolvedResponseType : method?.resolvedRequestType;
    return type?.toObject(type.decode(bytes), { enums: String, defaults: true });
  };
}

export function methodFinder(all: readonly Protobuf.Method[]): Methods {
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
