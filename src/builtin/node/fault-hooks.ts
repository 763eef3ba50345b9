/**
 * Faults that the harness injects inside a node's process: clock changes, disk errors and power
 * loss. A node accepts these requests only if its configuration has `faults`.
 */

import { z } from 'zod';
import type { LinearClock } from './clock-line.ts';

/** A disk fault. `id` identifies it, so that a one-time error is not injected twice. */
export type DiskFault =
  | {
      readonly kind: 'error';
      readonly id: string;
      readonly code: 'EIO' | 'ENOSPC';
      readonly once: boolean;
      readonly only?: 'fsync' | undefined;
    }
  | { readonly kind: 'slow'; readonly id: string; readonly fsyncMs: number };

/** The active faults. Set in the node's configuration at start, and later by request. */
export interface NodeFaults {
  readonly clock: LinearClock;
  readonly troubles: readonly DiskFault[];
  /** The enabled Byzantine behaviours. */
  readonly lies?: readonly string[];
}

/** A write to the log that no completed sync covers. */
export interface UnsyncedWrite {
  readonly position: number;
  readonly bytes: number;
}

/**
 * What a power loss may destroy: the writes that were not synced when the node stopped sending and
 * writing.
 */
export interface Unsynced {
  /** Path of the log. */
  readonly file: string;
  /** The file's size at the last sync. */
  readonly syncedBytes: number;
  readonly writes: readonly UnsyncedWrite[];
}

export type ControlRequest =
  /** Without `set`, only reads the state. */
  | { readonly kind: 'faults'; readonly set?: NodeFaults | undefined }
  /** Freezes the node as if the power had failed. The harness then kills the process. */
  | { readonly kind: 'power-off' };

/**
 * The node's clock reading and active faults. `spent` lists the IDs of one-time disk errors that
 * have occurred.
 */
export interface FaultsSeen {
  readonly clockMs: number;
  readonly faults: NodeFaults;
  readonly spent: readonly string[];
  /** The syncs that were delayed since the last response. */
  readonly delayed?: number;
  /** How often this process has shown each Byzantine behaviour. Omitted if it has none. */
  readonly told?: Readonly<Record<string, number>>;
}

export type ControlResponse =
  ({ readonly kind: 'faults' } & FaultsSeen) | ({ readonly kind: 'power-off' } & Unsynced);

const finite = z.number();

/** Also the schema of `faults` in a configuration file. */
export const nodeFaults = z.strictObject({
  clock: z.strictObject({ baseMs: finite, sinceMs: finite, rate: finite.positive() }),
  troubles: z.array(
    z.discriminatedUnion('kind', [
      z.strictObject({
        kind: z.literal('error'),
        id: z.string(),
        code: z.enum(['EIO', 'ENOSPC']),
        once: z.boolean(),
        only: z.literal('fsync').optional(),
      }),
      z.strictObject({ kind: z.literal('slow'), id: z.string(), fsyncMs: finite.min(0) }),
    ]),
  ),
  lies: z.array(z.string()).exactOptional(),
});

const control = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('faults'), set: nodeFaults.optional() }),
  z.strictObject({ kind: z.literal('power-off') }),
]);

/** Undefined unless the body is a control request. */
export function decodeControl(body: unknown): ControlRequest | undefined {
  const parsed = control.safeParse(body);
  return parsed.success ? parsed.data : undefined;
}

const response = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('faults'),
    clockMs: finite,
    faults: nodeFaults,
    spent: z.array(z.string()),
    delayed: z.int().exactOptional(),
    told: z.record(z.string(), z.number()).exactOptional(),
  }),
  z.strictObject({
    kind: z.literal('power-off'),
    file: z.string(),
    syncedBytes: z.int().min(0),
    writes: z.array(z.strictObject({ position: z.int().min(0), bytes: z.int().min(0) })),
  }),
]);

/** Undefined unless the body is a control response. */
export function decodeControlResponse(body: unknown): ControlResponse | undefined {
  const parsed = response.safeParse(body);
  return parsed.success ? parsed.data : undefined;
}
