/** The TCP client of the built-in nodes, and the harness's administrative requests. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '#packages/core/address';
import type { Connection } from '#packages/core/client/connection';
import type { AdminRequest } from '#packages/core/kv/command';
import type { ControlRequest, ControlResponse } from './fault-hooks.ts';
import { type Keys, signaturesWith } from './keys.ts';
import type { Answer, Time } from './line.ts';
import type { NodeStatus } from './protocol.ts';
import { QuorumTransport } from './quorum-line.ts';
import { connectOver, defaultRetryPolicy, type RetryPolicy } from './session-client.ts';
import { Wire } from './wire.ts';

export interface ConnectOptions extends Address, RetryPolicy {
  /**
   * The `f` values of a custom state machine's queries. Defaults to those of the key-value store.
   */
  readonly queries?: readonly string[];
}

export const wallTime: Time = {
  nowMs: () => performance.now(),
  sleep: (ms, signal) => sleep(ms, undefined, { signal }).catch(() => {}),
};

/** Connects lazily to the node or proxy at this address. */
export const connect = (options: ConnectOptions): Connection =>
  connectOver(new Wire(options), wallTime, { ...defaultRetryPolicy, ...options }, options.queries);

export interface ConnectAllOptions extends RetryPolicy {
  readonly addresses: readonly Address[];
  /** The number of matching responses required. */
  readonly agreeing: number;
  /** The signing key that all clients share. */
  readonly keys: Keys;
  readonly queries?: readonly string[];
}

/** Connects lazily to all nodes, for a Byzantine fault-tolerant algorithm. */
export function connectToAll(options: ConnectAllOptions): Connection {
  const { addresses, agreeing, keys } = options;
  const line = new QuorumTransport({
    lines: addresses.map((address) => new Wire(address)),
    agreeing,
    client: randomUUID(),
    keys: signaturesWith(keys),
    time: wallTime,
  });
  return connectOver(line, wallTime, { ...defaultRetryPolicy, ...options }, options.queries);
}

/**
 * Injects a clock, disk or power fault (see fault-hooks.ts). Rejects with an Error that names the
 * address.
 */
export async function control(
  address: Address,
  request: ControlRequest,
  timeoutMs: number,
): Promise<ControlResponse> {
  const wire = new Wire(address);
  try {
    return await wire.control(request, timeoutMs);
  } finally {
    wire.close();
  }
}

/** Requests a membership change or leadership transfer. */
export async function operate(
  address: Address,
  request: AdminRequest,
  timeoutMs: number,
): Promise<Answer> {
  const wire = new Wire(address);
  try {
    return await new Promise((resolve) => wire.ask(request, timeoutMs, resolve));
  } finally {
    wire.close();
  }
}

/** Fetches a node's status. On timeout, rejects with an Error that names the address. */
export async function status(address: Address, timeoutMs: number): Promise<NodeStatus> {
  const wire = new Wire(address);
  try {
    return await wire.status(timeoutMs);
  } finally {
    wire.close();
  }
}
