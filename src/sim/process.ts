/**
 * What the simulator needs from a node in order to inject faults, whatever program the node runs.
 */

import type { DiskDamage, DiskTrouble, Node, Unsynced } from '#nemesis/world/world';
import type { NodeClock } from './clock.ts';

/** Why a node exited without being killed. */
export type EndCause =
  /** A failure of the system: a broken invariant or an uncaught exception. */
  | 'system'
  /**
   * An injected disk error, log corruption or a failed join, to which exiting is the correct
   * response.
   */
  | 'injected';

export interface NodeEnd {
  readonly node: Node;
  readonly timeNs: number;
  readonly error: string;
  readonly cause: EndCause;
  /** A fault corrupted its log, so it correctly refuses to start for the rest of the run. */
  readonly isForGood: boolean;
  /** After a disk fault: the first and last line that its process logged. */
  readonly logLines?: readonly [from: number, to: number];
  /** The message that it was handling, if any. */
  readonly during?: string;
  /** It crashed in the protocol before its cluster served, which ends the run. */
  readonly isInFormation?: true;
}

/** Rejects a pending start. The fault that killed the node restarts it when it is healed. */
export class KilledWhileStarting extends Error {}

export interface ProcessDisk {
  /** Whether a fault makes writes or syncs fail. */
  readonly isFailing: boolean;
  /** Whether any disk fault is active. */
  readonly isTroubled: boolean;
  setTroubles(troubles: readonly DiskTrouble[]): void;
  /** Why `damage` would find nothing to corrupt. Works while the node runs. */
  refusal?(damage: DiskDamage): string | undefined;
  /** Corrupts the disk, and returns a description of the corruption. */
  damage(damage: DiskDamage): string;
}

export interface SimProcess {
  readonly id: Node;
  readonly clock: NodeClock;
  readonly disk: ProcessDisk;
  /** It was killed or has exited. */
  readonly isDown: boolean;
  /** Set while the node is down after exiting without being killed. */
  readonly end: NodeEnd | undefined;
  /** Resolves when the node is ready. Does nothing to a running node. */
  start(): Promise<void>;
  /** May return a description of what a power loss discarded, for the history. */
  kill(unsynced: Unsynced): unknown;
  /**
   * SIGTERM. Resolves with how the shutdown ended, at the latest after `graceMs`. `kill` must
   * follow. If omitted, the node has no handler.
   */
  terminate?(graceMs: number): Promise<string>;
  pause(): void;
  resume(): void;
  /** Applies a change to the clock and reschedules whatever depends on it. */
  setClock(set: (clock: NodeClock, trueNs: number) => void): void;
}
