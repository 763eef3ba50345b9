/** The connection between a program's own client and one node, outside an episode. */

import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import type { Payload } from '../payload.ts';

/** A node as its clients see it. */
export interface Server {
  readonly name: string;
  /** A value that identifies the node's current process, or undefined while the node is down. */
  readonly process: unknown;
  /** Whether a fault refuses the node's clients, or holds their messages back as a pause does. */
  readonly access: 'open' | 'refused' | 'held';
  /** Whether the node is paused, or a partition separates it from another node. */
  readonly isImpaired: boolean;
  /** Counts a message that a client sends to the node. */
  count(): void;
  receive(client: string, body: Payload): void;
}

interface InFlight {
  readonly body: Payload;
  readonly dueNs: number;
}

/** A connection loses messages only when it breaks, and never delivers one after that. */
export class Connection {
  readonly server: Server;
  requests: InFlight[] = [];
  replies: InFlight[] = [];
  /**
   * The node's process to which the connection was opened, and the time of its last activity. It is
   * undefined until the first message is sent.
   */
  open: { readonly process: unknown; activeNs: number } | undefined;

  constructor(server: Server) {
    this.server = server;
  }

  send(direction: 'requests' | 'replies', body: Payload, dueNs: number): void {
    const queue = this[direction];
    if (direction === 'requests') this.server.count();
    this.open ??= { process: this.server.process, activeNs: dueNs };
    this.open.activeNs = dueNs;
    queue.push({ body, dueNs: Math.max(dueNs, queue.at(-1)?.dueNs ?? 0) });
  }

  /** Removes and returns the messages that arrive now. */
  take(direction: 'requests' | 'replies', nowNs: number): Payload[] {
    const queue = this[direction];
    if (this.server.access !== 'open' || this.#isReset) return [];
    const due = queue.findLastIndex(({ dueNs }) => dueNs <= nowNs) + 1;
    return queue.splice(0, due).map(({ body }) => body);
  }

  /**
   * Returns whether the client notices now that the connection has broken. After `patienceNs`, an
   * `rpc` network also reports a node that a fault keeps from responding.
   */
  isBroken(network: ClientNetwork, nowNs: number, patienceNs: number): boolean {
    const { open, server } = this;
    if (open === undefined || nowNs < (this.requests[0]?.dueNs ?? 0)) return false;
    if (this.#isReset || server.access === 'refused') return true;
    const isOverdue = network === 'rpc' && nowNs - open.activeNs > patienceNs;
    return isOverdue && (server.access === 'held' || server.isImpaired);
  }

  close(): void {
    [this.requests, this.replies, this.open] = [[], [], undefined];
  }

  get #isReset(): boolean {
    const { process } = this.server;
    return process === undefined || process !== this.open?.process;
  }
}
