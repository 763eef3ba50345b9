/** Which requests of the operator a correct cluster must tolerate. */

import type { Clients } from './clients.ts';
import type { WorldNode } from './node.ts';
import type { Setup } from './setup.ts';
import type { OperatorAction } from './witness.ts';

export class Membership {
  /** The nodes that were asked to leave, with how. Any such request may still take effect. */
  readonly leaving = new Map<WorldNode, 'remove-member' | 'demote-member'>();
  hasRequests = false;
  readonly #nodes: readonly WorldNode[];
  readonly #setup: Setup;
  readonly #clients: Clients;
  /** The nodes that were asked to join after they were asked to leave. */
  readonly #returning = new Set<WorldNode>();
  /** By decommissioned node: the ID of the last request before it was stopped. */
  readonly #stoppedAfter = new Map<WorldNode, number>();

  /** The nodes of the set-up come first, and are the members at the start. */
  constructor(nodes: readonly WorldNode[], setup: Setup, clients: Clients) {
    this.#nodes = nodes;
    this.#setup = setup;
    this.#clients = clients;
  }

  allows(f: OperatorAction['f'], subject: WorldNode): boolean {
    const { operations } = this.#setup;
    if (subject.isDecommissioned) return f === 'add-member' && this.#canReplace(subject);
    if (f === 'transfer') return subject.starts > 0;
    const way = this.leaving.get(subject);
    if (f === 'add-member')
      return way !== 'remove-member' || subject.wasReplaced || operations.includes('rejoin');
    if (subject.starts === 0 || (f === 'demote-member' && way === 'remove-member')) return false;
    const least = operations.includes('single-voter') ? 1 : 2;
    return this.#nodes.filter((one) => one !== subject && this.#stays(one)).length >= least;
  }

  note(f: OperatorAction['f'], subject: WorldNode): void {
    if (f === 'transfer') return;
    this.hasRequests = true;
    if (f !== 'add-member') this.leaving.set(subject, f);
    else if (this.leaving.has(subject)) this.#returning.add(subject);
  }

  /** Whether no member needs this node: all of them have durably confirmed its removal. */
  isGone(node: WorldNode): boolean {
    if (this.leaving.get(node) !== 'remove-member' || this.#returning.has(node)) return false;
    const others = this.#nodes.filter((one) => one !== node && one.starts > 0);
    const members = others.find((one) => this.#stays(one))?.members?.toSorted();
    if (members === undefined || members.includes(node.name)) return false;
    const agrees = (one: WorldNode): boolean =>
      one.isUp && one.unsynced.length === 0 && one.members?.toSorted().join() === members.join();
    return others.every((one) => (members.includes(one.name) ? agrees(one) : !this.#stays(one)));
  }

  /** Stops a node that `isGone`. */
  decommission(node: WorldNode): void {
    node.isDecommissioned = true;
    this.#stoppedAfter.set(node, this.#clients.lastId);
  }

  /**
   * An empty node breaks the promises of its name, so no quorum may count on those any more. An
   * update after its stop shows that the removal is committed. A former member that still runs, or
   * a second empty node, could form a quorum with it in an earlier configuration.
   */
  #canReplace(node: WorldNode): boolean {
    if (!this.#setup.episode.replaces || this.#nodes.some((one) => one.wasReplaced)) return false;
    const running = this.#nodes.filter((one) => one.starts > 0 && !one.isDecommissioned);
    return (
      this.#clients.updateId > (this.#stoppedAfter.get(node) ?? Infinity) &&
      this.isGone(node) &&
      running.every((one) => this.#stays(one))
    );
  }

  /** Whether it is a voter, whichever of the pending requests take effect. */
  #stays(node: WorldNode): boolean {
    if (this.leaving.has(node)) return false;
    const counts = (peer: WorldNode): boolean =>
      !peer.members?.length || peer.isDecommissioned || peer.members.includes(node.name);
    if (node.index < this.#setup.nodes.length) return true;
    return node.members?.includes(node.name) === true && this.#nodes.every(counts);
  }
}
