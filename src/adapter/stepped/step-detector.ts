/**
 * Derives events on which a fault schedule can trigger from the requests and effects of stepped
 * nodes: a new leader's first acknowledged update, a leader that steps down, a message sent before
 * a write is durable, a change of voters, and an abandoned leadership transfer. `stepEvents` has
 * their names.
 */

import { stepEvents } from '../../system-kind/events/step-events.ts';
import type { Request } from './contract.ts';
import type { EventEffect } from './events.ts';

export interface DetectorParts {
  readonly electionTimeoutMs: number;
  readonly nowNs: () => number;
  readonly emit: (node: string, event: string) => void;
}

interface Transfer {
  readonly from: string;
  readonly to: unknown;
  readonly deadlineNs: number;
}

export class StepDetector {
  readonly #parts: DetectorParts;
  readonly #leaders = new Set<string>();
  /** The voters that each node's current incarnation last reported. */
  readonly #voters = new Map<string, string>();
  /** The newest leader, as long as no update has been acknowledged since its election. */
  #unprovenLeader: string | undefined;
  #transfer: Transfer | undefined;

  constructor(parts: DetectorParts) {
    this.#parts = parts;
  }

  started(node: string): void {
    this.#leaders.delete(node);
    this.#voters.delete(node);
  }

  requested(node: string, { f, node: to }: Request): void {
    if (f !== 'transfer' || to === node || !this.#leaders.has(node)) return;
    const { nowNs, electionTimeoutMs } = this.#parts;
    this.#transfer = { from: node, to, deadlineNs: nowNs() + electionTimeoutMs * 1e6 };
  }

  /**
   * Notes a successful response. It may come from any node, because a follower may have forwarded
   * the request.
   */
  responded({ f, key }: Request): void {
    if (f === 'read' || key === undefined || this.#unprovenLeader === undefined) return;
    this.#parts.emit(this.#unprovenLeader, stepEvents.served);
    this.#unprovenLeader = undefined;
  }

  /** Notes that the node has sent messages or responses in one step. */
  sent(node: string, hasUnsyncedWrite: boolean): void {
    const { emit, nowNs } = this.#parts;
    if (hasUnsyncedWrite) emit(node, stepEvents.sentUnsynced);
    const isOverdue = this.#transfer?.from === node && nowNs() >= this.#transfer.deadlineNs;
    if (isOverdue && this.#leaders.has(node)) this.#endTransfer(node);
  }

  reported(effect: EventEffect): void {
    if (effect.type === 'members') this.#onVoters(effect.node, effect.members.toSorted().join());
    else if (effect.type === 'role') this.#onRole(effect.node, effect.role === 'leader');
  }

  #onVoters(node: string, voters: string): void {
    const before = this.#voters.get(node) ?? voters;
    this.#voters.set(node, voters);
    if (voters !== before) this.#parts.emit(node, stepEvents.votersChanged);
  }

  #onRole(node: string, isLeader: boolean): void {
    if (isLeader) {
      this.#leaders.add(node);
      this.#unprovenLeader = node;
      this.#endTransfer(node);
    } else if (this.#leaders.delete(node)) this.#parts.emit(node, stepEvents.deposed);
  }

  #endTransfer(leader: string): void {
    const transfer = this.#transfer;
    this.#transfer = undefined;
    if (transfer && transfer.to !== leader)
      this.#parts.emit(transfer.from, stepEvents.transferAbandoned);
  }
}
