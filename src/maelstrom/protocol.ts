/** Maelstrom's protocol: one JSON object a line, on the stdin and stdout of each node. */

import { isRecord } from '#packages/core/fields';
import { parseExact } from './numbers.ts';

/**
 * Numbers that JavaScript would alter are raw JSON (see `numbers.ts`). Between nodes, `type` may be
 * missing.
 */
export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

/** A client completes this at once, without sending anything. */
export const noRequest: Body = { type: 'none' };

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/**
 * `definite`: the request had no effect. All other codes, including a node's own (from 1000), are
 * indeterminate.
 */
const errors: Readonly<Record<number, { readonly name: string; readonly definite: boolean }>> = {
  0: { name: 'timeout', definite: false },
  1: { name: 'node-not-found', definite: true },
  10: { name: 'not-supported', definite: true },
  11: { name: 'temporarily-unavailable', definite: true },
  12: { name: 'malformed-request', definite: true },
  13: { name: 'crash', definite: false },
  14: { name: 'abort', definite: true },
  20: { name: 'key-does-not-exist', definite: true },
  21: { name: 'key-already-exists', definite: true },
  22: { name: 'precondition-failed', definite: true },
  30: { name: 'txn-conflict', definite: true },
};

/** The body of an error response with the code of that name. */
export function errorBody(name: string, text: string): Body {
  const code = Object.keys(errors).find((known) => errors[Number(known)]?.name === name);
  return { type: 'error', code: Number(code ?? 13), text };
}

/** What an error says, its name first: `key-does-not-exist: no such key`. */
export function describeError({ code, text }: Body): {
  readonly definite: boolean;
  readonly error: string;
} {
  const { name, definite } = errors[Number(code)] ?? {
    name: `code ${String(code)}`,
    definite: false,
  };
  return { definite, error: typeof text === 'string' ? `${name}: ${text}` : name };
}

/** Whether an error in a history came from `describeError`, so from a node. */
export const isErrorResponse = (error: string): boolean =>
  error.startsWith('code ') || Object.values(errors).some(({ name }) => error.startsWith(name));

/** How the error of a request that timed out begins. Stored histories have these words. */
export const timedOut = 'no answer within';

/** Clients are `c0`, `c1`, ..., and whatever else begins with a c. */
export const isClient = (name: string): boolean => name.startsWith('c');

/** Maelstrom counts these apart from messages between servers. */
export const involvesClient = ({ src, dest }: Message): boolean => isClient(src) || isClient(dest);

/**
 * A line that a node wrote to stdout, or what is wrong with it, or a limit that its glue reports.
 */
export function parseLine(
  line: string,
): Message | { readonly problem: string } | { readonly unsupported: string } {
  let value: unknown;
  try {
    value = parseExact(line);
  } catch {
    return { problem: 'is not JSON' };
  }
  if (!isRecord(value)) return { problem: 'is not a JSON object' };
  const { src, dest, body, type, text } = value;
  if (type === 'unsupported' && typeof text === 'string') return { unsupported: text };
  if (typeof src !== 'string') return { problem: 'has no "src"' };
  if (typeof dest !== 'string') return { problem: 'has no "dest"' };
  if (!isRecord(body)) return { problem: 'has no "body"' };
  if (isClient(dest) && typeof body['type'] !== 'string') {
    return { problem: 'has a body without a "type"' };
  }
  return { src, dest, body: body as unknown as Body };
}
