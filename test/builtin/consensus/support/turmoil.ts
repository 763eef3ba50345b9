/**
 * Random churn: membership changes, compactions, leadership transfers, and crashes during writes.
 */

import type { ClientRequest } from '#packages/core/kv/command';
import { type Random, stream } from '#packages/core/random/random';
import type { NodeId } from '#src/builtin/consensus/algorithm';
import type { Cluster } from './cluster.ts';

export interface TurmoilPlan {
  readonly seed: number;
  /** The mean interval between membership changes or leadership transfers. */
  readonly changeEveryMs: number;
  /** The interval between a node's compactions. With 0, it compacts after almost every entry. */
  readonly compactEveryMs: number;
  /** Crashes per 1000 writes. */
  readonly crashPerMille: number;
}

export class Turmoil {
  /** The numbers of acknowledged membership changes and leadership transfers. */
  changed = 0;
  transferred = 0;
  readonly #cluster: Cluster;
  readonly #plan: TurmoilPlan;
  readonly #random: Random;
  #stopped = false;

  constructor(cluster: Cluster, plan: TurmoilPlan) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#random = stream(plan.seed, 'turmoil');
    for (const id of cluster.ids) this.#compactLater(id);
    this.#askLater();
    cluster.onWrite = (id) => {
      if (!this.#stopped && this.#random.below(1000) < plan.crashPerMille) this.#crash(id);
    };
  }

  stop(): void {
    this.#stopped = true;
  }

  #crash(id: NodeId): void {
    const { time } = this.#cluster;
    // Crash immediately, or after some of its messages were delivered.
    time.after(this.#random.below(8), () => this.#cluster.crash(id));
    time.after(10 + this.#random.below(400), () => this.#cluster.restart(id));
  }

  #compactLater(id: NodeId): void {
    this.#cluster.time.after(1 + this.#random.below(2 * this.#plan.compactEveryMs + 1), () => {
      if (this.#stopped) return;
      this.#cluster.compact(id);
      this.#compactLater(id);
    });
  }

  #askLater(): void {
    this.#cluster.time.after(1 + this.#random.below(2 * this.#plan.changeEveryMs), () => {
      if (this.#stopped) return;
      this.#ask();
      this.#askLater();
    });
  }

  #ask(): void {
    const { ids } = this.#cluster;
    const leader = this.#cluster.leaders()[0] ?? this.#any(ids);
    if (this.#random.below(4) === 0) {
      this.#request(leader, { kind: 'transfer-leadership' }, () => {
        this.transferred += 1;
      });
      return;
    }
    this.#request(leader, { kind: 'change-members', members: this.#nextMembers() }, () => {
      this.changed += 1;
    });
    if (this.#random.below(5) === 0) this.#isolate(leader);
  }

  /** Isolates the leader before the change commits, so that its entry may be truncated. */
  #isolate(id: NodeId): void {
    const { time, ids } = this.#cluster;
    time.after(this.#random.below(6), () => this.#cluster.partition([id]));
    time.after(100 + this.#random.below(500), () => {
      for (const other of ids) {
        this.#cluster.reconnect(id, other);
        this.#cluster.reconnect(other, id);
      }
    });
  }

  #request(id: NodeId, body: ClientRequest, done: () => void): void {
    this.#cluster.request(id, body, (response) => {
      if (response.kind === 'ok') done();
    });
  }

  /** Usually adds or removes one node, and sometimes picks a random set. */
  #nextMembers(): readonly NodeId[] {
    const { ids } = this.#cluster;
    const members = this.#cluster.members();
    const others = ids.filter((id) => !members.includes(id));
    const kind = this.#random.below(6);
    if (kind === 0) {
      const drawn = ids.filter(() => this.#random.below(2) === 0);
      return drawn.length === 0 ? [this.#any(ids)] : drawn;
    }
    const leaving = this.#any(members);
    const staying = members.filter((id) => id !== leaving);
    if (kind === 1 && others.length > 0) return [...staying, this.#any(others)];
    if (others.length > 0 && (kind < 4 || members.length < 3))
      return [...members, this.#any(others)];
    return staying.length === 0 ? members : staying;
  }

  #any(ids: readonly NodeId[]): NodeId {
    return ids[this.#random.below(ids.length)] ?? '';
  }
}
