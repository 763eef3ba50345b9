/** The key-value client of a YAML adapter: which of its requests serves a command. */

import type { Call } from '#packages/core/client/connection';
import { getOrCreate } from '#packages/core/maps';
import { purposeOf } from '#workloads/purpose';
import { hasPadding } from '#workloads/value-size';
import { ownRequest, type SelectiveClient } from '../kv/requests.ts';
import { UnexplainedResponse } from '../mistakes.ts';
import type { Address, At, Client } from '../system.ts';
import { hasPlaceholder } from './check.ts';
import { Exchange, type KeyRequests } from './exchange.ts';
import { Keys } from './keys.ts';
import { lockMethods } from './locks.ts';
import { Observations } from './observations.ts';
import { RequestIds } from './request-ids.ts';
import type { Dial } from './requests.ts';
import { excerpt, type Response } from './responses.ts';
import type { DescribedClient } from './schema.ts';

/**
 * A server may reject a large or empty value in any words, so such a response shows no gap in the
 * adapter's rules.
 */
function indeterminate(error: unknown): never {
  throw error instanceof UnexplainedResponse
    ? new Error(error.message.replace(/\nnext: .*/s, ''))
    : error;
}

const indeterminateIfPadded =
  (...values: readonly unknown[]) =>
  (error: unknown): never => {
    if (error instanceof UnexplainedResponse && hasPadding(JSON.stringify(values)))
      indeterminate(error);
    throw error;
  };

/** The keys that this request updates. */
type KeysOf = (f: KeyRequests['f']) => Keys;

const registerMethods = ({ cas, delete: deletion }: DescribedClient, keys: KeysOf): Client => ({
  read: (key) => keys('write').read(key),
  write: (key, value) => keys('write').update(key, value).catch(indeterminateIfPadded(value)),
  ...(deletion && { delete: (key) => keys('write').delete(deletion, key) }),
  ...(cas && {
    cas: (key, from, to) =>
      keys('write').cas(cas, key, from, to).catch(indeterminateIfPadded(from, to)),
  }),
});

const unusedResult = (): number => 0;

/**
 * A server's own counters and lists may differ from its registers, so they serve only keys that get
 * no emulated command.
 */
function requestFor(call: Call, described: DescribedClient, keys: KeysOf) {
  const { add, append, write } = described;
  const purpose = purposeOf(call);
  if (add && call.f === 'add' && (purpose === 'counter' || add.field !== undefined)) {
    if (call.delta !== 1 && !hasPlaceholder(add, 'delta')) return 'unsupported';
    return purpose === 'counter'
      ? () => keys('add').update(call.key, call.delta).then(unusedResult)
      : () => keys('add').update(call.key, call.delta, true);
  }
  if (add && purpose === 'counter' && call.f === 'read') return () => keys('add').read(call.key);
  if (append && purpose === 'list' && call.f === 'read') return () => keys('append').read(call.key);
  if (append && purpose === 'list' && call.f === 'append')
    return () =>
      keys('append')
        .update(call.key, call.value)
        .then(unusedResult, indeterminateIfPadded(call.value));
  if (write && purpose === 'empty-value' && call.f === 'write')
    return () => keys('write').writeEmpty(call.key, call.value, described).catch(indeterminate);
  return undefined;
}

function requestsOf(f: KeyRequests['f'], described: DescribedClient): KeyRequests {
  const own = f === 'write' ? undefined : described[f]?.read;
  return { f, update: described[f] ?? {}, read: own ?? described.read ?? {} };
}

export function connectorOf(
  described: DescribedClient,
  dial: Dial,
): (address: Address, at: At) => Promise<SelectiveClient> {
  const observations = new Map<string, Observations>();
  const seenOf = (f: string): Observations =>
    getOrCreate(observations, f, () => new Observations());
  const ids = new RequestIds();
  const { read, acquire, release } = described;
  return async (address, at) => {
    const channel = await dial(address, read ?? acquire ?? {}, !at.isSimulated);
    const nextIds = ids.open(at);
    const exchangeOf = (f: string): Exchange =>
      new Exchange(described, channel, at, seenOf(f), nextIds);
    const opened = new Map<string, Keys>();
    let used: { readonly last: Response | undefined } | undefined;
    const keys: KeysOf = (f) => {
      const own = getOrCreate(
        opened,
        f,
        () => new Keys(requestsOf(f, described), exchangeOf(f), seenOf(f)),
      );
      used = own;
      return own;
    };
    const onResponse = (last: Response): void => {
      used = { last };
    };
    return {
      ...(read && registerMethods(described, keys)),
      ...(acquire &&
        release &&
        lockMethods({ acquire, release }, exchangeOf('acquire'), seenOf('acquire'), onResponse)),
      [ownRequest]: (call) => requestFor(call, described, keys),
      lastResponse: () => used?.last && excerpt(used.last),
      close: () => channel.close(),
    };
  };
}
