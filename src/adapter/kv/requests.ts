/**
 * Executes key-value commands with the methods that a client has, in this order of preference:
 *
 *     a request of its own        for the commands that a YAML client picks by their purpose
 *     a method of that name       is called
 *     `txn`                       reads and writes become transactions
 *     `update`                    any command is computed here from the values read
 *     `read` and `cas`            a change of one key is computed here, and repeated on conflict
 *     `txn`                       `append` and `add` become transactions that read their result
 */

import type { Call } from '#packages/core/client/connection';
import type { Command, TxnStep } from '#packages/core/kv/command';
import { withoutBigInts } from '#packages/core/large-integers';
import { purposeOf } from '#workloads/purpose';
import { Inapplicable, Mistake, NotServed } from '../mistakes.ts';
import { aborted, type Client } from '../system.ts';
import { type Evaluation, evaluateCommand, keysOf, refusalText } from './carry-out.ts';
import { LockOwners } from './lock-owners.ts';
import { checkedResult } from './results.ts';
import { withSortedValues } from './sorted-values.ts';

export const ownRequest: unique symbol = Symbol.for('dissent.ownRequest');

/** A client with requests that are sound only for some commands. */
export interface SelectiveClient extends Client {
  /** Undefined leaves the command to the methods. */
  [ownRequest]?(call: Call): (() => Promise<unknown>) | 'unsupported' | undefined;
}

const methods = [
  'read',
  'write',
  'delete',
  'cas',
  'txn',
  'append',
  'add',
  'decide',
  'acquire',
  'release',
  'update',
] as const;

const has = (client: Client, method: string): boolean =>
  methods.some((name) => name === method && client[name] !== undefined);

function byMethod(client: Client, call: Call, owners: LockOwners): Promise<unknown> | undefined {
  switch (call.f) {
    case 'read':
      return client.read?.(call.key);
    case 'write':
      return client.write?.(call.key, call.value);
    case 'delete':
      return client.delete?.(call.key);
    case 'cas':
      return client.cas?.(call.key, call.from, call.to);
    case 'txn':
      return client.txn?.(call.steps);
    case 'append':
      return client.append?.(call.key, call.value);
    case 'add':
      return client.add?.(call.key, call.delta);
    case 'acquire':
      return owners.acquire(client, call);
    case 'release':
      return owners.release(client, call);
    case 'decide':
      return client.decide?.(call.key, call.value);
    case 'dequeue':
    case 'insert':
    case 'read-many':
    case 'remove':
      return undefined;
  }
}

const rolledBack = (): Error => aborted('txn returned null');

async function directly(client: Client, call: Call, owners: LockOwners): Promise<unknown> {
  const result = checkedResult(call.f, withoutBigInts(await byMethod(client, call, owners)));
  // Null means insufficient funds only in a transaction that checks them.
  if (call.f === 'txn' && result === null && call.steps.every(([f]) => f !== 'at-least')) {
    throw rolledBack();
  }
  return result;
}

/** Reads and writes as steps of a transaction; undefined for all others. */
function stepsOf(call: Call): readonly TxnStep[] | undefined {
  if (call.f === 'read') return [['r', call.key, null]];
  if (call.f === 'read-many') return call.keys.map((key) => ['r', key, null]);
  return call.f === 'write' ? [['w', call.key, call.value]] : undefined;
}

async function byTransaction(client: Client, call: Call, steps: readonly TxnStep[]) {
  const done = withoutBigInts(await client.txn?.(steps));
  if (done === null) throw rolledBack();
  if (!Array.isArray(done) || done.length !== steps.length) {
    throw new Mistake(`txn gave ${JSON.stringify(done)} for ${JSON.stringify(steps)}`);
  }
  const values = (done as readonly TxnStep[]).map(([, , value]) => value ?? null);
  if (call.f === 'write') return null;
  if (call.f === 'append') return Array.isArray(values[1]) ? values[1].length : values[1];
  return call.f === 'read-many' ? values : values.at(-1);
}

function refuseLarge(values: readonly unknown[], maxBytes: number): void {
  if (maxBytes === Infinity) return;
  if (values.some((value) => Buffer.byteLength(JSON.stringify(value ?? null)) > maxBytes)) {
    throw new Inapplicable(`not sent: the value would exceed maxValueSize (${maxBytes} bytes)`);
  }
}

function valuesOf(call: Call): readonly unknown[] {
  if (call.f === 'txn') return call.steps.map(([, , value]) => value);
  if (call.f === 'cas') return [call.from, call.to];
  return 'value' in call ? [call.value] : [];
}

/** `update` may retry, so the last evaluation is the one that took effect. */
async function byUpdating(client: Client, call: Call, maxBytes: number): Promise<unknown> {
  if (call.f === 'read' || call.f === 'read-many') {
    let seen: readonly unknown[] = [];
    await client.update?.(call.f === 'read' ? [call.key] : call.keys, (values) => {
      seen = values.map((one) => withoutBigInts(one));
      return [];
    });
    return call.f === 'read' ? seen[0] : seen;
  }
  const keys = keysOf(call);
  let evaluation: Evaluation | undefined;
  await client.update?.(keys, (values) => {
    evaluation = evaluateCommand(
      call,
      new Map(keys.map((key, i) => [key, withoutBigInts(values[i]) ?? null])),
    );
    refuseLarge(
      evaluation.changed.map(([, value]) => value),
      maxBytes,
    );
    return evaluation.changed;
  });
  if (evaluation === undefined) throw new Mistake('update did not call `change`');
  if (evaluation.response.kind === 'error')
    throw new Inapplicable(refusalText(evaluation.response));
  return evaluation.response.result;
}

/** ABA is harmless here: the result depends only on the current value. */
async function byCasLoop(
  client: Client,
  command: Command,
  key: string,
  maxBytes: number,
): Promise<unknown> {
  for (;;) {
    const value = withoutBigInts(await client.read?.(key)) ?? null;
    const { response, changed } = evaluateCommand(command, new Map([[key, value]]));
    if (response.kind === 'error') throw new Inapplicable(refusalText(response));
    const [change] = changed;
    if (change === undefined) return response.result;
    refuseLarge([change[1]], maxBytes);
    if ((await client.cas?.(key, value, change[1])) === true) return response.result;
  }
}

interface Strategy {
  /** The methods that emulate the command; omitted if the client has a method for it. */
  readonly by?: string;
  run(maxBytes: number, owners: LockOwners): Promise<unknown>;
}

/** A lock service may be unable to read its locks, so its probe acquires an unused one. */
function lockProbe(client: SelectiveClient, call: Call): Call | undefined {
  if (call.f !== 'read' || purposeOf(call) !== 'lock-probe' || !has(client, 'acquire'))
    return undefined;
  const reads = !client[ownRequest] && ['read', 'txn', 'update'].some((f) => has(client, f));
  return reads ? undefined : { ...call, f: 'acquire', key: `${call.key}-probe` };
}

function strategyFor(client: SelectiveClient, given: Call): Strategy | undefined {
  const call = lockProbe(client, given) ?? given;
  const own = client[ownRequest]?.(call);
  if (own !== undefined) return own === 'unsupported' ? undefined : { run: own };
  if (has(client, call.f) && purposeOf(call) !== 'lock-as-value')
    return { run: (_, owners) => directly(client, call, owners) };
  if (call.f === 'delete') return undefined;
  const inTxn = (steps: readonly TxnStep[]): Strategy | undefined =>
    has(client, 'txn') ? { by: 'txn', run: () => byTransaction(client, call, steps) } : undefined;
  const steps = stepsOf(call);
  if (steps !== undefined && has(client, 'txn')) return inTxn(steps);
  if (has(client, 'update')) return { by: 'update', run: (max) => byUpdating(client, call, max) };
  if (call.f === 'read' || call.f === 'read-many') return undefined;
  const [key, ...more] = keysOf(call);
  if (key === undefined || more.length > 0) return undefined;
  if (has(client, 'read') && has(client, 'cas')) {
    return { by: 'read and cas', run: (max) => byCasLoop(client, call, key, max) };
  }
  if (call.f !== 'append' && call.f !== 'add') return undefined;
  return inTxn([
    [call.f, key, call.f === 'add' ? call.delta : call.value],
    ['r', key, null],
  ]);
}

export const canServe = (client: Client, call: Call): boolean =>
  strategyFor(client, call) !== undefined;

/** The methods that emulate this command; undefined if it is not emulated. */
export const emulationOf = (client: Client, call: Call): string | undefined =>
  strategyFor(client, call)?.by;

/**
 * Returns the result in the form that workloads expect. Throws NotServed, Mistake for a result of
 * the wrong type, Inapplicable for a value above `maxBytes`, or the client's own error.
 */
export function perform(
  client: Client,
  call: Call,
  maxBytes = Infinity,
  owners = new LockOwners(),
): Promise<unknown> {
  refuseLarge(valuesOf(call), maxBytes);
  const strategy = strategyFor(client, withSortedValues(call));
  if (strategy !== undefined) return strategy.run(maxBytes, owners);
  const next = call.f === 'cas' ? '\nnext: the workload register does without it' : '';
  const available = methods.filter((name) => has(client, name)).join(', ') || 'none';
  return Promise.reject(
    new NotServed(`its client has nothing to ${call.f} with; it has: ${available}${next}`),
  );
}
