/** The connection between a program's own client and one node, outside an episode. */

import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import type { Payload } from '../payload.ts';

/** A node, as its clients find it. */
export interface Server {
  readonly name: string;
  /** Differs for each of its processes. Undefined while it is down. */
  readonly process: unknown;
  /** Whether a fault refuses its clients, or holds their messages, as a pause does. */
  readonly access: 'open' | 'refused' | 'held';
  /** Whether it is paused, or a partition separates it from another node. */
  readonly isImpaired: boolean;
  /** Called for each message that a client sends to it. */
  count(): void;
  receive(client: string, body: Payload): void;
}

interface InFlight {
  readonly body: Payload;
  readonly dueNs: number;
}

/** It loses messages only when it breaks, and never delivers one late. */
export class Connection {
  readonly server: Server;
  requests: InFlight[] = [];
  replies: InFlight[] = [];
  /** Defined since its first message: the process at its other end, and its last activity. */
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
   * Whether the client notices now that it has broken. A network of calls also reports a node that
   * a fault keeps from responding, after `patienceNs`.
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
