/** The harness's types for proxies and toxics. */

import type { Address } from '#packages/core/address';

export type Direction = 'upstream' | 'downstream';

/**
 * What a toxic does, by the server's type names except for `hold`; units are in the field names.
 */
export type Toxic =
  | { readonly kind: 'noop' }
  | { readonly kind: 'latency'; readonly latencyMs: number; readonly jitterMs: number }
  /** Holds everything back until the toxic is removed. Each server has its own form of it. */
  | { readonly kind: 'hold' }
  /** The rate is positive. */
  | { readonly kind: 'bandwidth'; readonly rateKBps: number }
  | { readonly kind: 'slow_close'; readonly delayMs: number }
  /**
   * Discards data, and closes the connection once it has been idle this long (0: when the toxic is
   * removed).
   */
  | { readonly kind: 'timeout'; readonly timeoutMs: number }
  | { readonly kind: 'reset_peer'; readonly timeoutMs: number }
  | {
      readonly kind: 'slicer';
      readonly averageBytes: number;
      readonly variationBytes: number;
      readonly delayUs: number;
    }
  | { readonly kind: 'limit_data'; readonly bytes: number };

/** A toxic on a proxy. */
export interface ToxicState {
  /** Unique across both directions of its proxy. */
  readonly name: string;
  /** `upstream` is from the connecting side, and `downstream` is towards it. */
  readonly direction: Direction;
  /** The fraction of connections that it affects, from 0 to 1. */
  readonly toxicity: number;
  readonly toxic: Toxic;
}

export interface ProxyState {
  readonly name: string;
  readonly listen: Address;
  readonly upstream: Address;
  readonly enabled: boolean;
  readonly toxics: readonly ToxicState[];
}
