/** The state that an episode keeps for one node: its process, its clock and its disk. */

import type { Unsynced } from '#nemesis/world/world';
import { commonStartMs } from '../clock.ts';
import type { Effect, Request } from '../contract.ts';
import type { Payload } from '../payload.ts';
import { RecordDisk } from '../record-disk.ts';
import { type Deadlines, NodeTimer } from '../timer.ts';
import type { Setup } from './setup.ts';

export type Write = Extract<Effect, { type: 'write' }>;

export interface Message {
  readonly from: EpisodeNode;
  readonly to: EpisodeNode;
  readonly body: Payload;
  /** A hash of the message's type and flags, without its terms and indices. */
  readonly shape: number;
  /**
   * `by` is the ID of the action that caused the message. `nth` is the message's index among those
   * that the action caused on this link.
   */
  readonly by: number;
  readonly nth: number;
  /** The message's index among all messages of its link. */
  readonly sequence: number;
  deliveries: number;
  /** A callback that an observer may set, to be run when the message is delivered. */
  onArrival: (() => void) | undefined;
}

export const isMessage = (input: Message | Request): input is Message => 'deliveries' in input;

export class EpisodeNode {
  readonly name: string;
  readonly index: number;
  starts = 0;
  isUp = false;
  isPaused = false;
  isDecommissioned = false;
  /** Whether a new machine with an empty disk has taken this node's name. */
  wasReplaced = false;
  /** The options with which the node will start next. */
  options: object;

  // The role, term and members that the node has last reported.
  role: Extract<Effect, { type: 'role' }>['role'] = 'follower';
  term = 0;
  members: readonly string[] | undefined;
  /** Whether the node has been the leader since it last started. */
  hasLed = false;
  /**
   * The highest index that any incarnation of the node has applied, or installed from a snapshot.
   */
  applied = 0;

  /** How far faults have moved the node's clock. */
  skewMs = 0;
  /** The node's timer, which schedules ticks by the episode's `elapsedMs` plus `skewMs`. */
  readonly timer: NodeTimer;

  /** The inputs that wait for the node's next step. */
  queued: (Message | Request)[] = [];
  readonly disk = new RecordDisk<Write>();
  /**
   * The number of `async` writes that are durable, but for which the node has not received
   * `synced`.
   */
  unreportedSyncs = 0;
  /**
   * The effects that wait for a blocking write to become durable, or undefined if no such write is
   * pending.
   */
  held: Effect[] | undefined;

  constructor(name: string, index: number, setup: Setup) {
    this.options = setup.options;
    this.timer = new NodeTimer(name, setup);
    this.name = name;
    this.index = index;
  }

  get isRunning(): boolean {
    return this.isUp && !this.isPaused;
  }

  /** The timer's deadlines on the node's clock, from which the step loop continues. */
  get deadlines(): Deadlines {
    return { nextTickMs: commonStartMs + this.timer.nextTickMs, wakeAtMs: this.timer.wakeAtMs };
  }

  get awaitsSync(): boolean {
    return this.disk.unsynced.length > 0 || this.unreportedSyncs > 0;
  }

  /**
   * Makes the `count` oldest unsynced writes durable. Returns whether one of them replaced all
   * earlier records.
   */
  store(count: number): boolean {
    let hasReplaced = false;
    for (const write of this.disk.sync(count)) {
      if (write.replace) hasReplaced = true;
      if (write.async) this.unreportedSyncs += 1;
    }
    return hasReplaced;
  }

  /** Gives the name of this decommissioned node to a machine with an empty disk. */
  replace(): void {
    [this.isDecommissioned, this.wasReplaced] = [false, true];
    [this.disk.durable, this.members, this.term] = [[], undefined, 0];
  }

  /** Ends the node's process. The arguments decide which of its unsynced writes survive. */
  crash(unsynced: Unsynced, bits: number): void {
    this.disk.crash(unsynced, bits);
    this.isUp = false;
    this.isPaused = false;
    this.role = 'follower';
    this.hasLed = false;
    this.queued = [];
    this.held = undefined;
    this.unreportedSyncs = 0;
    this.timer.set(Infinity);
  }
}

/** One of the program's own clients. It has no disk and no role. */
export class EpisodeClient extends EpisodeNode {
  /** The request that the client is working on, and when the client received it. */
  call: { readonly request: Request; readonly sinceMs: number } | undefined;
  /** The node from which the client last received a message. */
  server: EpisodeNode | undefined;
  resumesAtMs = 0;
  /** The `now` of the client's latest input. */
  lastNow = 0;

  get hasCrashed(): boolean {
    return this.starts > 0 && !this.isUp;
  }
}
