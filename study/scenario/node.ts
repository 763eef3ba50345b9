/**
 * A node of a scenario: the algorithm instance, its disk and clock, and the messages that wait for
 * a sync.
 */

import { createKv } from '../../packages/core/kv/kv.ts';
import type { Supersedes } from '../../src/builtin/consensus/algorithm.ts';
import type { LogSlot, Machine } from '../../src/builtin/consensus/scenario/terms.ts';
import type { Envelope } from './mailbox.ts';

interface Write {
  readonly sequence: number;
  readonly records: readonly unknown[];
  /** The records replace the disk's previous contents. */
  readonly supersedes?: Supersedes;
}

/** A message that waits for the disk of its sender. */
interface Waiting {
  readonly mail: Envelope;
  readonly afterDurable: number;
}

export interface WorldNode {
  readonly name: string;
  disk: unknown[];
  machine: Machine | undefined;
  /** The invariant violation that stopped it. */
  stopped: string | undefined;
  incarnation: number;
  nowMs: number;
  stalled: boolean;
  durable: number;
  writes: Write[];
  waiting: Waiting[];
  decided: LogSlot[];
  kv: ReturnType<typeof createKv>;
}

/** Not started yet, with an empty disk. */
export const blank = (name: string): WorldNode => ({
  name,
  disk: [],
  machine: undefined,
  stopped: undefined,
  incarnation: 0,
  nowMs: 0,
  stalled: false,
  durable: 0,
  writes: [],
  waiting: [],
  decided: [],
  kv: createKv(),
});
