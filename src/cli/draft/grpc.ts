/** Drafts the requests of a key-value service from the project's `.proto` files. */

import type * as Protobuf from 'protobufjs';
import { methodsIn, protobuf } from '../../adapter/yaml/proto.ts';
import { sourceText, type Tree } from './toolchain.ts';

export interface GrpcRequests {
  readonly read: object;
  readonly write: object;
  /** The other methods that would fit either request. */
  readonly others: readonly string[];
}

interface Method {
  readonly name: string;
  /** With its service, as in `KV/Get`. */
  readonly rpc: string;
  readonly request: readonly Protobuf.Field[];
  readonly response: readonly Protobuf.Field[];
}

function unaryMethodsIn(tree: Tree): readonly Method[] {
  const root = new (protobuf().Root)();
  for (const file of tree.files.filter((one) => one.endsWith('.proto'))) {
    try {
      protobuf().parse(sourceText(tree, file), root, { keepCase: true });
    } catch {
      // A file may be a copy of another, or invalid. `dissent adapter` reports one that it needs.
    }
  }
  return methodsIn(root as Protobuf.NamespaceBase as Protobuf.Service)
    .filter(({ requestStream, responseStream }) => !requestStream && !responseStream)
    .map(({ name, parent, requestType, responseType }) => {
      const fieldsOf = (type: string): readonly Protobuf.Field[] =>
        (parent?.lookup(type, [protobuf().Type]) as Protobuf.Type | null)?.fieldsArray ?? [];
      const rpc = `${parent?.name}/${name}`;
      return { name, rpc, request: fieldsOf(requestType), response: fieldsOf(responseType) };
    });
}

const fieldNamed = (name: RegExp, type: RegExp) => (fields: readonly Protobuf.Field[]) =>
  fields.find((one) => name.test(one.name) && type.test(one.type) && !one.repeated)?.name;

const keyIn = fieldNamed(/^key$/i, /^(?:string|bytes)$/);
const valueIn = fieldNamed(/^val(?:ue)?$/i, /^(?:string|bytes)$/);
const foundIn = fieldNamed(/^(?:(?:key|value|is)_?)?(?:found|exists?)$/i, /^bool$/);

/** A longer name, such as `GetStale` or `PutIfAbsent`, often promises something else. */
const plainestFirst = (methods: readonly Method[], verb: RegExp): readonly Method[] =>
  methods
    .filter(({ name }) => verb.test(name))
    .toSorted((a, b) => a.name.replace(verb, '').length - b.name.replace(verb, '').length);

/** Returns undefined unless there are methods to get and to set the value of a key. */
export function grpcRequests(tree: Tree): GrpcRequests | undefined {
  const methods = unaryMethodsIn(tree).filter(({ request }) => keyIn(request));
  const [get, ...gets] = plainestFirst(
    methods.filter(({ response }) => valueIn(response)),
    /^(?:get|read)/i,
  );
  const [set, ...sets] = plainestFirst(
    methods.filter(({ request }) => valueIn(request)),
    /^(?:put|set|write)/i,
  );
  if (get === undefined || set === undefined) return undefined;
  const found = foundIn(get.response);
  return {
    read: {
      rpc: get.rpc,
      body: { [keyIn(get.request) ?? '']: '{key}' },
      field: valueIn(get.response),
      ...(found && { missing: { field: found, is: false } }),
    },
    write: {
      rpc: set.rpc,
      body: { [keyIn(set.request) ?? '']: '{key}', [valueIn(set.request) ?? '']: '{value}' },
    },
    others: [...gets, ...sets].map(({ rpc }) => rpc),
  };
}
