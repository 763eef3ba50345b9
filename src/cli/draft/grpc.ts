/** Drafts the requests of a key-value service from `.proto` files, without the optional parser. */

import { sourceText, type Tree } from './toolchain.ts';

export interface GrpcRequests {
  readonly read: object;
  readonly write: object;
}

interface Method {
  readonly name: string;
  readonly request: string;
  readonly response: string;
}

function methodsIn(text: string): readonly Method[] {
  const fieldsOf = (type = ''): string =>
    new RegExp(`\\bmessage\\s+${type}\\s*\\{([^}]*)`).exec(text)?.[1] ?? '';
  const declaration =
    /\brpc\s+(\w+)\s*\(\s*(?:\w+\.)*(\w+)\s*\)\s*returns\s*\(\s*(?:\w+\.)*(\w+)\s*\)/g;
  return [...text.matchAll(declaration)].map(
    ({ 1: name = '', 2: request, 3: response, index }) => ({
      name: `${[...text.slice(0, index).matchAll(/\bservice\s+(\w+)/g)].at(-1)?.[1]}/${name}`,
      request: fieldsOf(request),
      response: fieldsOf(response),
    }),
  );
}

const keyField = /\b(?:string|bytes)\s+(key)\s*=/i;
const valueField = /\b(?:string|bytes)\s+(val(?:ue)?)\s*=/i;

/** Undefined unless there are methods to get and to set the value of a key. */
export function grpcRequests(tree: Tree, protos: readonly string[]): GrpcRequests | undefined {
  const text = protos.map((file) => sourceText(tree, file).replace(/\/\/.*/g, '')).join('\n');
  const methods = methodsIn(text).filter(({ request }) => keyField.test(request));
  const get = methods.find(
    (one) => /\/(?:get|read)/i.test(one.name) && valueField.test(one.response),
  );
  const set = methods.find(
    (one) => /\/(?:put|set|write)/i.test(one.name) && valueField.test(one.request),
  );
  if (get === undefined || set === undefined) return undefined;
  const nameOf = (field: RegExp, message: string): string => field.exec(message)?.[1] ?? '';
  const found = /\bbool\s+(found|exists?)\s*=/i.exec(get.response)?.[1];
  return {
    read: {
      rpc: get.name,
      body: { [nameOf(keyField, get.request)]: '{key}' },
      field: nameOf(valueField, get.response),
      ...(found && { missing: { field: found, is: false } }),
    },
    write: {
      rpc: set.name,
      body: {
        [nameOf(keyField, set.request)]: '{key}',
        [nameOf(valueField, set.request)]: '{value}',
      },
    },
  };
}
