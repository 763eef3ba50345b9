/** Converts key-value calls to the requests of stepped nodes, and their responses to results. */

import type { Call } from '#packages/core/client/connection';
import { show } from '#reports/kit/text';
import { Mistake } from '../mistakes.ts';

/** The error of a request that a stepped node has refused. */
export const refusedByNode = 'the node refused the request';

/** The operations of a node whose adapter declares none. */
export const usualOperations: readonly string[] = ['read', 'write'];

/** The key-value calls that map to a single request of a node. */
export type NodeCall = Extract<
  Call,
  { f: 'read' | 'write' | 'delete' | 'cas' | 'decide' | 'add' | 'append' }
>;

/**
 * Encodes a value as a string, so that nodes need not handle JSON values. The empty string stays
 * empty.
 */
const encoded = (value: unknown): string => (value === '' ? '' : JSON.stringify(value));

function decoded(text: unknown): unknown {
  if (text === null) return null;
  if (typeof text !== 'string')
    throw new Mistake(`the node responded with ${show(text)}; a value is a string or null`);
  try {
    return JSON.parse(text);
  } catch {
    // A corrupted value is passed on, so that the checker reports it.
    return text;
  }
}

/** Returns the fields of a call's request, except its `id` and `client`. */
export function commandOf(call: NodeCall): {
  readonly f: string;
  readonly [field: string]: string;
} {
  const { f, key } = call;
  switch (call.f) {
    case 'read':
    case 'delete':
      return { f, key };
    case 'write':
    case 'decide':
      return { f, key, value: encoded(call.value) };
    case 'cas':
      return call.from === null
        ? { f, key, value: encoded(call.to) }
        : { f, key, from: encoded(call.from), value: encoded(call.to) };
    case 'add':
      return { f, key, value: String(call.delta) };
    case 'append':
      return { f, key, value: JSON.stringify(call.value) };
  }
}

/**
 * Converts a node's response to the result of a key-value call. Throws Mistake if it has the wrong
 * type.
 */
export function resultOf(f: NodeCall['f'], response: unknown): unknown {
  if (f === 'append') return [decoded(response)].flat().length;
  return f === 'read' || f === 'decide' || f === 'add' ? decoded(response) : response;
}
