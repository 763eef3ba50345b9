/**
 * What a world measures about the objects of faults. Reading a meter does not affect the run.
 * Counts are totals since the cluster started, and `undefined` means that they are not known.
 */

import type { Counts, Miss } from '#packages/core/observation';
import type { DiskEffects, Link, Node } from './world.ts';

/** An injection failed because traffic bypasses the proxies. */
export class Bypassed extends Error {
  get miss(): Miss {
    return { cause: this.message, remedy: 'use --network namespaces', isBypassed: true };
  }
}

/** What is known of a real program's sleeps and timeouts. */
export interface TimerReading {
  /** The timed waits that have run at the rate of a drift. A long wait counts several times. */
  readonly driftedWaits: number;
  /** Why some of its timers ignore a drift, as a clause about the node. */
  readonly whyTrueTime?: string | undefined;
}

export interface DiskReading extends DiskEffects {
  /** Whether the node has changed anything on it since `World.disks.settle`. */
  readonly isWritten: boolean;
  /** What was written and not durable at its latest power loss. */
  readonly bytesAtRisk: number;
}

export interface Meters {
  /** The traffic of each link. With `tcp`, a link without connections has none. */
  links?(links: readonly Link[], only?: 'tcp'): Promise<readonly Counts[] | undefined>;
  /** Set if a sound set-up may leave all links idle, as with Maelstrom's `unique-ids`. */
  readonly areLinksOptional?: boolean;
  /** Starts to watch for traffic that bypasses these links. The result ends the watch. */
  readonly watchBypass?: ((links: readonly Link[]) => () => Promise<Miss | undefined>) | undefined;
  /** The traffic from clients to each node, on the route that faults act on. */
  clients?(nodes: readonly Node[]): Promise<readonly Counts[] | undefined>;
  /** Whether the node's clients are served by a process that the harness does not control. */
  hasForeignServer?(node: Node): boolean;
  /** A jump moves only the `wall` clock. */
  clockReads?(node: Node, clock: 'wall' | 'any'): number | undefined;
  /** Where reads cannot be counted: whether the node has ever read its skewed clock. */
  hasReadClock?(node: Node): Promise<boolean | undefined>;
  /** Undefined for a node whose timers Dissent itself runs. */
  timers?(node: Node): TimerReading | undefined;
  disk?(node: Node): Promise<DiskReading | undefined>;
  /** In a simulation: whether the user's program has written to the node's disk in this test. */
  readonly hasStored?: (node: Node) => boolean;
  /**
   * The files in which the node seems to keep its state, and that disk faults do not reach.
   * Undefined if there can be none: faults reach all files, or the state is declared volatile.
   */
  strayFiles?(node: Node): Promise<readonly string[] | undefined>;
  /** Whether the node has written files, but none of those that can be corrupted. */
  avoidsDataDirectory?(node: Node): boolean;
}
