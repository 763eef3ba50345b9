/** Evaluates key-value commands on the client, for systems that offer only compare-and-set. */

import type { ClientResponse, Command } from '#packages/core/kv/command';
import { createKv } from '#packages/core/kv/kv';

export interface Evaluation {
  readonly response: ClientResponse;
  /** The changed keys, with their new values. */
  readonly changed: readonly (readonly [key: string, value: unknown])[];
}

/** Applies the command to these values, using the state machine of the built-in nodes. */
export function evaluateCommand(
  command: Command,
  before: ReadonlyMap<string, unknown>,
): Evaluation {
  const kv = createKv();
  kv.restore([...before]);
  const response = kv.apply(command);
  const after = kv.snapshot() as readonly (readonly [string, unknown])[];
  return { response, changed: after.filter(([key, value]) => value !== before.get(key)) };
}

/** The distinct keys that a command reads or writes. */
export function keysOf(command: Command): readonly string[] {
  if (command.f !== 'txn') return [command.key];
  return [...new Set(command.steps.map(([, key]) => key))];
}

/** Formats an error response. */
export const refusalText = ({
  code,
  detail,
}: Extract<ClientResponse, { readonly kind: 'error' }>): string =>
  detail === undefined ? code : `${code}: ${detail}`;
