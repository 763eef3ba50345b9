/**
 * Translates the requests that etcd's robustness tests record into reads and writes of single keys.
 * A transaction becomes one operation per key. Ranges, past revisions and compaction are not
 * checked; those with a response are counted.
 */

import { isObject, listOf } from '../unknown-values.ts';
import type { Effect } from './whole.ts';

const get = (value: unknown, ...path: readonly string[]): unknown =>
  path.reduce((inner, name) => (isObject(inner) ? inner[name] : undefined), value);

export const isEtcdRequest = (input: unknown): boolean =>
  isObject(input) && 'Type' in input && ('Txn' in input || 'Range' in input);

/** etcd records short values literally, and long ones as a hash. */
function recordedValue(holder: unknown): unknown {
  const value = get(holder, 'Value');
  if (!isObject(value)) return value ?? null;
  const { Value: text, Hash: hash } = value;
  return hash === undefined || hash === 0 ? (text ?? '') : `hash ${JSON.stringify(hash)}`;
}

const write = (key: unknown, value: unknown, end: Effect['end']): Effect => ({
  f: 'write',
  key,
  argument: value,
  end,
  result: undefined,
});

/** Keys that were put with a lease are deleted with it, unless they were put again since. */
export class EtcdRequests {
  readonly #keysOfLease = new Map<unknown, Set<unknown>>();
  readonly #revoked: (() => void)[] = [];
  readonly #skipped = new Map<string, number>();

  /** The responses that are not checked, if any: `3 reads of ranges, 1 condition`. */
  get skipped(): string | undefined {
    const counts = [...this.#skipped].map(([what, count]) => `${count} ${what}`);
    return counts.length === 0 ? undefined : counts.join(', ');
  }

  /**
   * The request's effects on single keys. `revoke` is called later with the keys that a revoked
   * lease may have deleted.
   */
  effects(input: unknown, output: unknown, revoke: (effects: readonly Effect[]) => void): Effect[] {
    if ((get(output, 'ClientError') ?? '') !== '') return [];
    const hasResponse =
      (get(output, 'Error') ?? '') === '' &&
      get(output, 'Persisted') !== true &&
      get(output, 'PartialResponse') !== true;
    const lease = get(input, 'LeaseRevoke', 'LeaseID');
    if (get(input, 'Type') === 'leaseRevoke') {
      this.#revoked.push(() => {
        revoke([...(this.#keysOfLease.get(lease) ?? [])].map((key) => write(key, null, 'info')));
      });
      return [];
    }
    if (get(input, 'Type') === 'range') {
      return this.#read(get(input, 'Range'), get(output, 'Range'), hasResponse);
    }
    return get(input, 'Type') === 'txn' ? this.#transaction(input, output, hasResponse) : [];
  }

  /** Reports the keys of every revoked lease. */
  finish(): void {
    for (const report of this.#revoked) report();
  }

  #transaction(input: unknown, output: unknown, hasResponse: boolean): Effect[] {
    const hasFailed = get(output, 'Txn', 'Failure') === true;
    const branch = hasFailed ? 'OperationsOnFailure' : 'OperationsOnSuccess';
    const results = listOf(get(output, 'Txn', 'Results'));
    if (hasResponse && listOf(get(input, 'Txn', 'Conditions')).length > 0) {
      this.#skip('conditions of transactions');
    }
    const effects = new Map<unknown, Effect>();
    for (const [i, step] of listOf(get(input, 'Txn', branch)).entries()) {
      for (const effect of this.#step(step, results[i], hasResponse)) {
        // Intermediate states of a transaction are not visible, so its last write of a key counts.
        if (effect.f === 'write' || !effects.has(effect.key)) effects.set(effect.key, effect);
      }
    }
    return [...effects.values()];
  }

  #step(step: unknown, result: unknown, hasResponse: boolean): Effect[] {
    const end = hasResponse ? 'ok' : 'info';
    switch (get(step, 'Type')) {
      case 'put-operation': {
        const [key, lease] = [get(step, 'Put', 'Key'), get(step, 'Put', 'LeaseID') ?? 0];
        if (lease !== 0) {
          this.#keysOfLease.set(lease, (this.#keysOfLease.get(lease) ?? new Set()).add(key));
        }
        return [write(key, recordedValue(get(step, 'Put')), end)];
      }
      case 'delete-operation':
        return [write(get(step, 'Delete', 'Key'), null, end)];
      default:
        return this.#read(get(step, 'Range'), result, hasResponse);
    }
  }

  #read(options: unknown, found: unknown, hasResponse: boolean): Effect[] {
    const { Start: key, End: end, Revision: revision } = isObject(options) ? options : {};
    if (key === undefined || !hasResponse) return [];
    if ((revision ?? 0) !== 0) return this.#skip('reads of past revisions');
    if ((end ?? '') !== '') return this.#skip('reads of ranges');
    const [first] = listOf(get(found, 'KVs'));
    const result = first === undefined ? null : recordedValue(first);
    return [{ f: 'read', key, argument: null, end: 'ok', result }];
  }

  #skip(what: string): Effect[] {
    this.#skipped.set(what, (this.#skipped.get(what) ?? 0) + 1);
    return [];
  }
}
