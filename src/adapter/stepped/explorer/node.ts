/** What the world of an episode knows of one node: its process, its clock and its disk. */

import type { Unsynced } from '#nemesis/world/world';
import type { Effect, Request } from '../contract.ts';
import type { Payload } from '../payload.ts';

export type Write = Extract<Effect, { type: 'write' }>;

export interface Message {
  readonly from: WorldNode;
  readonly to: WorldNode;
  readonly body: Payload;
  readonly shape: number;
  /** The action that caused it, and its number among those of that action on its link. */
  readonly by: number;
  readonly nth: number;
  /** Its place on its link. */
  readonly sequence: number;
  deliveries: number;
  /** For a witness. */
  onArrival: (() => void) | undefined;
}

export const isMessage = (input: Message | Request): input is Message => 'deliveries' in input;

export class WorldNode {
  readonly name: string;
  readonly index: number;
  starts = 0;
  isUp = false;
  isPaused = false;
  isDecommissioned = false;
  /** Whether a new machine has taken its name. */
  wasReplaced = false;
  /** For its next start. */
  options: object;

  // As it has reported them.
  role: Extract<Effect, { type: 'role' }>['role'] = 'follower';
  term = 0;
  members: readonly string[] | undefined;
  /** The highest index that any of its incarnations has applied or installed. */
  applied = 0;

  /** How far faults have moved its clock. */
  skewMs = 0;
  /** On its own clock. */
  nextTickMs = 0;
  timerMs = Infinity;

  /** The inputs for its next step. */
  queued: (Message | Request)[] = [];
  durable: Payload[] = [];
  unsynced: Write[] = [];
  /** The `async` writes that are durable, and whose `synced` it has not received. */
  owedSyncs = 0;
  /** Defined while a blocking write is not durable: the effects that wait for it. */
  held: Effect[] | undefined;

  constructor(name: string, index: number, options: object = {}) {
    this.options = options;
    this.name = name;
    this.index = index;
  }

  get isRunning(): boolean {
    return this.isUp && !this.isPaused;
  }

  get awaitsSync(): boolean {
    return this.unsynced.length > 0 || this.owedSyncs > 0;
  }

  /** Makes its oldest writes durable. Returns whether one of them replaced the others. */
  store(count: number): boolean {
    let hasReplaced = false;
    for (const write of this.unsynced.splice(0, count)) {
      if (write.replace) [this.durable, hasReplaced] = [[], true];
      this.durable.push(write.record);
      if (write.async) this.owedSyncs += 1;
    }
    return hasReplaced;
  }

  /** A machine with an empty disk takes the name of this decommissioned node. */
  replace(): void {
    [this.isDecommissioned, this.wasReplaced] = [false, true];
    [this.durable, this.members, this.term] = [[], undefined, 0];
  }

  /** Ends its process. `bits` decide how many writes survive if they are `torn`. */
  crash(unsynced: Unsynced, bits: number): void {
    const { length } = this.unsynced;
    this.store({ kept: length, lost: 0, torn: bits % (length + 1) }[unsynced]);
    this.isUp = false;
    this.isPaused = false;
    this.role = 'follower';
    this.queued = [];
    this.unsynced = [];
    this.held = undefined;
    this.owedSyncs = 0;
    this.timerMs = Infinity;
  }
}

/** One of the program's own clients. It has no disk and no role. */
export class WorldClient extends WorldNode {
  /** The request that it has yet to return from, and when it got that. */
  call: { readonly request: Request; readonly sinceMs: number } | undefined;
  /** The node from which it has heard last. */
  server: WorldNode | undefined;
  resumesAtMs = 0;
  /** The `now` of its latest input. */
  lastNow = 0;

  get hasCrashed(): boolean {
    return this.starts > 0 && !this.isUp;
  }
}
