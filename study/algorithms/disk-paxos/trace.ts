/**
 * The trace events specific to Disk Paxos. It shares `prepared` and `leadHeard` with Omni-Paxos.
 * `term` is a ballot, or 0 for none.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type { Area } from './messages.ts';

export type DiskPaxosTrace =
  /**
   * The first event of every incarnation, of processors and disks. `areas`: what a disk recovered.
   */
  | {
      readonly ev: 'diskPaxosStarted';
      readonly term: number;
      readonly disks: readonly NodeId[];
      readonly areas: readonly Area[];
    }
  /** A disk received a write, which is durable once `sequence` is. */
  | {
      readonly ev: 'blocksWritten';
      readonly term: number;
      readonly owner: NodeId;
      readonly life: number;
      readonly number: number;
      readonly sequence: number;
      readonly blocks: readonly (readonly [slot: number, ballot: number, hash: number])[];
    }
  /** Everything that this disk wrote up to `sequence` is durable. */
  | { readonly ev: 'blocksDurable'; readonly term: number; readonly sequence: number }
  /** The acknowledgement is sent once `afterDurable` is durable. */
  | {
      readonly ev: 'writeAcknowledged';
      readonly term: number;
      readonly owner: NodeId;
      readonly life: number;
      readonly number: number;
      readonly afterDurable: number;
    }
  /**
   * A disk sends this processor all headers, and the blocks that it asked for. `term`: the ballot
   * that the reader has on it.
   */
  | {
      readonly ev: 'blocksRead';
      readonly term: number;
      readonly by: NodeId;
      readonly life: number;
      readonly number: number;
    };
