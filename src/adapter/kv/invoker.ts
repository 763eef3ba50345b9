/**
 * The fallback for workloads without a native client: their key-value commands, over an adapter's
 * `connect`.
 */

import type { Call } from '#packages/core/client/connection';
import { decisionMarker } from '#workloads/consensus';
import type { Marker } from '#workloads/native';
import type { Invoker } from '../client.ts';
import type { Client } from '../system.ts';
import { LockOwners } from './lock-owners.ts';
import { canServe, emulationOf, perform } from './requests.ts';

export function prefixed(call: Call, prefix: string): Call {
  if (call.f === 'read-many') return { ...call, keys: call.keys.map((key) => prefix + key) };
  if (call.f !== 'txn') return { ...call, key: prefix + call.key };
  return { ...call, steps: call.steps.map(([f, key, value]) => [f, prefix + key, value]) };
}

async function performWithin(
  client: Client,
  call: Call,
  prefix: string,
  maxBytes: number | undefined,
  owners: LockOwners,
): Promise<unknown> {
  const result = await perform(client, prefixed(call, prefix), maxBytes, owners);
  if (call.f !== 'txn' || !Array.isArray(result)) return result;
  return result.map((step: unknown) => {
    const [f, key, value] = (Array.isArray(step) ? step : []) as readonly unknown[];
    return typeof key === 'string' && key.startsWith(prefix)
      ? [f, key.slice(prefix.length), value]
      : step;
  });
}

/** The system sees every key with `prefix` in front; the history does not. */
export const keyValueInvoker = (
  client: Client,
  prefix = '',
  maxBytes?: number,
  owners = new LockOwners(),
): Invoker<Call> => ({
  invoke: (call) =>
    prefix === ''
      ? perform(client, call, maxBytes, owners)
      : performWithin(client, call, prefix, maxBytes, owners),
  lastResponse: () => client.lastResponse?.(),
  close: () => client.close?.(),
});

export const markerKey = 'progress';

/** A write, or else an append or a decision, on a key that no workload uses. */
export function keyValueMarker(client: Client): Marker<Call> | undefined {
  const key = markerKey;
  const f = (['write', 'append'] as const).find((f) => canServe(client, { f, key, value: 0 }));
  if (f === undefined) return client.decide && decisionMarker;
  return {
    write: (value) => ({ f, key, value }),
    read: { f: 'read', key },
    shows: (result, value) => [result].flat().includes(value),
  };
}

/** What follows from the methods of a client, for its `Session`. */
export function keyValueAbilities(client: Client) {
  const marker = keyValueMarker(client);
  const probes: readonly Call[] = marker
    ? [marker.write(1), marker.read]
    : [{ f: 'read', key: markerKey }];
  return {
    marker,
    client: 'key-value' as const,
    mayBeWriteOnce: client.decide !== undefined || !(client.write || client.txn || client.update),
    requests: probes.filter((call) => canServe(client, call)),
    serves: (call: Call) => canServe(client, call),
    emulation: (call: Call) => emulationOf(client, call),
  };
}
