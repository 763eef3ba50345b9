/**
 * Frames between a client and a node: a 4-byte big-endian length, then that many bytes of JSON in
 * UTF-8. Requests and responses match by `id`; responses may come in any order.
 */

import type { ClientRequest, ClientResponse } from '#packages/core/kv/command';
import type { NodeCounters } from '#packages/core/node-status';
import type { Status } from '../consensus/algorithm.ts';
import type { ControlRequest, ControlResponse } from './fault-hooks.ts';

export interface RequestFrame {
  readonly id: number;
  /** `status` is served from memory, whatever the state of the cluster. */
  readonly body: ClientRequest | { readonly kind: 'status' } | ControlRequest;
}

export interface ResponseFrame {
  readonly id: number;
  readonly body:
    | ClientResponse
    | { readonly kind: 'status'; readonly status: NodeStatus }
    | ControlResponse;
}

export interface NodeStatus extends Status {
  readonly node: string;
  readonly pid: number;
  /** Cumulative since the process started. Used for the cost per operation. */
  readonly counters: NodeCounters;
}

/** The maximum frame size. A longer frame means that the peer speaks another protocol. */
export const maxFrameBytes = 64 * 1024 * 1024;
