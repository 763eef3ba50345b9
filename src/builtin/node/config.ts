/** The configuration of a node process, passed as a JSON file on its command line. */

import type { Address } from '#packages/core/address';
import type { Limits, NodeId, Timing } from '../consensus/algorithm.ts';
import type { LogBounds } from './compaction.ts';
import type { NodeFaults } from './fault-hooks.ts';
import type { Keys } from './keys.ts';

export interface NodeConfig {
  /** A name in `src/builtin/consensus/algorithms.ts`. */
  readonly algorithm: string;
  readonly self: NodeId;
  /** The initial members. */
  readonly members: readonly NodeId[];
  /** Nodes that may join later. */
  readonly spares?: readonly NodeId[];
  /** Where this node listens for its peers. */
  readonly peerListen: Address;
  /**
   * The address of each peer, with one proxy per ordered pair. Connections are outbound and
   * one-way.
   */
  readonly peers: Readonly<Record<NodeId, Address>>;
  /** Where this node listens for clients (their proxy dials it) and for the harness (directly). */
  readonly clientListen: Address;
  /** Holds the write-ahead log. */
  readonly dataDir: string;
  /**
   * The node has run before, so it must not start with an empty disk. If omitted, this is inferred
   * from the data directory.
   */
  readonly hasRun?: boolean;
  /** If set, protocol events are written here as JSON lines. */
  readonly traceFile?: string;
  readonly timing: Timing;
  readonly limits: Limits;
  /** Overrides the default compaction thresholds. */
  readonly log?: LogBounds;
  /** Absolute path of the state machine module. Defaults to the key-value store. */
  readonly machine?: string;
  /** Required by algorithms that sign messages. */
  readonly keys?: Keys;
  /** Seeds the election timeouts. */
  readonly seed: number;
  /** If set, enables fault injection requests and gives the initially active faults. */
  readonly faults?: NodeFaults;
  /** The algorithm's own options, such as `{"reads": "local-leader"}`. */
  readonly options: Readonly<Record<string, unknown>>;
}
