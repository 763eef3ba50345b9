/**
 * Translates Maelstrom requests to commands of the built-in key-value store, and results to
 * responses.
 */

import type { Call } from '#packages/core/client/connection';
import type { TxnStep } from '#packages/core/kv/command';
import { type Body, errorBody } from '../../maelstrom/protocol.ts';

/** Keys are any JSON in Maelstrom, and strings here. */
const keyOf = (key: unknown): string => JSON.stringify(key) ?? '';

type Step = readonly [f: TxnStep[0], key: unknown, value: unknown];

/** Undefined for a request that the store has no command for. */
export function callFor(body: Body): Call | undefined {
  const key = keyOf(body['key']);
  switch (body.type) {
    case 'read':
      return { f: 'read', key };
    case 'write':
      return { f: 'write', key, value: body['value'] };
    case 'cas':
      return { f: 'cas', key, from: body['from'], to: body['to'] };
    case 'txn': {
      const steps = body['txn'] as readonly Step[];
      return { f: 'txn', steps: steps.map(([f, of, value]) => [f, keyOf(of), value]) };
    }
    case 'generate':
      return { f: 'add', key: 'ids', delta: 1 };
    default:
      return undefined;
  }
}

/** The response to an executed request. */
export function answerOf({ type, txn }: Body, result: unknown): Body {
  switch (type) {
    case 'read':
      return result === null
        ? errorBody('key-does-not-exist', 'there is no such key')
        : { type: 'read_ok', value: result };
    case 'cas':
      return result === true
        ? { type: 'cas_ok' }
        : errorBody('precondition-failed', 'another value was there');
    case 'txn': {
      const requested = txn as readonly Step[];
      const steps = (result as readonly TxnStep[]).map(([f, , value], i) => [
        f,
        requested[i]?.[1],
        value,
      ]);
      return { type: 'txn_ok', txn: steps };
    }
    case 'generate':
      return { type: 'generate_ok', id: result };
    default:
      return { type: `${type}_ok` };
  }
}
