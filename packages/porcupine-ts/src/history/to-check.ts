/** Reads a history for a checker: separates its keys, and warns of ambiguities. */

import { BadInput } from '../errors.ts';
import { refuseChosenValues } from './chosen-values.ts';
import type { Warning } from './collector.ts';
import { looksIndependent, mayBeIndependent, withKeys } from './independent.ts';
import { withMissingKeysRead } from './missing-keys.ts';
import { readHistory } from './read.ts';
import type { ReadHistory, ReadOptions } from './reader.ts';
import { withoutVersions } from './versions.ts';
import { normalizeFunctions } from './words.ts';

const withWarning = (read: ReadHistory, message: string): ReadHistory => {
  const warning: Warning = { kind: 'pairs', message: `${read.file}: ${message}` };
  return { ...read, warnings: [...read.warnings, warning] };
};

/**
 * Without an explicit `independent`, pairs count as `[key value]` tuples if some invocation is
 * `[key nil]`.
 */
function byKey(read: ReadHistory): ReadHistory {
  if (looksIndependent(read.history)) {
    return withWarning(
      withKeys(read),
      'its values are [key value] tuples; every key was checked as an object of its own (--no-independent: as one object that holds pairs)',
    );
  }
  if (!mayBeIndependent(read.history)) return read;
  return withWarning(
    read,
    'its values are pairs, and were checked as values of one object (--independent: as [key value] tuples, every key by itself)',
  );
}

/**
 * Like `readHistory`, but also determines the key of each operation, with a warning if that is
 * ambiguous. With a `model`, it normalizes function names and register values.
 */
export async function readToCheck(
  file: string | readonly string[],
  { model, ...options }: ReadOptions & { readonly model?: string } = {},
): Promise<ReadHistory> {
  // A checker of transactions keeps all of them anyway, and each pass over columns would parse them
  // again.
  const compact = model !== 'list-append' && model !== 'rw-register';
  const found = await readHistory(file, { compact, ...options });
  if (found.lacksRealTime === true && model !== 'rw-register') {
    throw new BadInput(
      `${found.file}: the format ${found.format} holds transactions without real-time order. Allowed: dissent check --model rw-register.`,
    );
  }
  const named = model === undefined ? found : normalizeFunctions(model, found);
  const isRegister = model === 'register' || model === 'cas-register';
  const read = isRegister ? withoutVersions(named) : named;
  const isSettled = options.independent !== undefined || read !== named;
  const keyed = isSettled ? read : byKey(read);
  const plain = isRegister && !isSettled ? withoutVersions(keyed) : keyed;
  if (model !== undefined && !isRegister && compact) refuseChosenValues(plain);
  const hasKeys = isRegister || ['kv', 'sequential', 'causal', 'eventual'].includes(model ?? '');
  return hasKeys ? withMissingKeysRead(plain) : plain;
}
