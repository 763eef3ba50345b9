/**
 * Decides which leadership transfers and membership changes may be requested in an episode. A
 * request is legal only if a correct cluster keeps enough voters, whichever of the pending requests
 * take effect. A node that has been removed and then stopped for good is called decommissioned.
 */

import type { Clients } from './clients.ts';
import type { EpisodeNode } from './node.ts';
import type { OperatorAction } from './observer.ts';
import type { Setup } from './setup.ts';

export class Membership {
  /**
   * The nodes that were asked to leave, each with the request. Any of these requests may still take
   * effect.
   */
  readonly leaving = new Map<EpisodeNode, 'remove-member' | 'demote-member'>();
  hasRequests = false;
  readonly #nodes: readonly EpisodeNode[];
  readonly #setup: Setup;
  readonly #clients: Clients;
  /** The nodes that were asked to join after they were asked to leave. */
  readonly #returning = new Set<EpisodeNode>();
  /** For each decommissioned node, the ID of the last request that was sent before it stopped. */
  readonly #stoppedAfter = new Map<EpisodeNode, number>();

  /** `nodes` begins with the initial members, which are followed by the nodes that may join. */
  constructor(nodes: readonly EpisodeNode[], setup: Setup, clients: Clients) {
    this.#nodes = nodes;
    this.#setup = setup;
    this.#clients = clients;
  }

  allows(f: OperatorAction['f'], subject: EpisodeNode): boolean {
    const { operations } = this.#setup;
    if (subject.isDecommissioned) return f === 'add-member' && this.#canReplace(subject);
    if (f === 'transfer') return subject.starts > 0;
    const leaveRequest = this.leaving.get(subject);
    if (f === 'add-member')
      return (
        leaveRequest !== 'remove-member' || subject.wasReplaced || operations.includes('rejoin')
      );
    if (subject.starts === 0 || (f === 'demote-member' && leaveRequest === 'remove-member'))
      return false;
    const fewestVoters = operations.includes('single-voter') ? 1 : 2;
    return (
      this.#nodes.filter((one) => one !== subject && this.#isCertainVoter(one)).length >=
      fewestVoters
    );
  }

  note(f: OperatorAction['f'], subject: EpisodeNode): void {
    if (f === 'transfer') return;
    this.hasRequests = true;
    if (f !== 'add-member') this.leaving.set(subject, f);
    else if (this.leaving.has(subject)) this.#returning.add(subject);
  }

  /**
   * Returns whether the node can safely be stopped, because all members have durably confirmed its
   * removal.
   */
  isGone(node: EpisodeNode): boolean {
    if (this.leaving.get(node) !== 'remove-member' || this.#returning.has(node)) return false;
    const others = this.#nodes.filter((one) => one !== node && one.starts > 0);
    const members = others.find((one) => this.#isCertainVoter(one))?.members?.toSorted();
    if (members === undefined || members.includes(node.name)) return false;
    const hasConfirmed = (one: EpisodeNode): boolean =>
      one.isUp &&
      one.disk.unsynced.length === 0 &&
      one.members?.toSorted().join() === members.join();
    return others.every((one) =>
      members.includes(one.name) ? hasConfirmed(one) : !this.#isCertainVoter(one),
    );
  }

  /** Records that a node has been stopped for good. The caller must have checked `isGone`. */
  decommission(node: EpisodeNode): void {
    node.isDecommissioned = true;
    this.#stoppedAfter.set(node, this.#clients.lastId);
  }

  /**
   * Returns whether an empty machine may safely take this node's name. It has forgotten the old
   * machine's votes and entries, so no quorum may rely on those any more. An update that was sent
   * after the node stopped, and has succeeded, shows that the removal is committed. A former member
   * that still runs, or a second empty node, could form a quorum with it in an earlier
   * configuration.
   */
  #canReplace(node: EpisodeNode): boolean {
    if (!this.#setup.episode.replaces || this.#nodes.some((one) => one.wasReplaced)) return false;
    const running = this.#nodes.filter((one) => one.starts > 0 && !one.isDecommissioned);
    return (
      this.#clients.updateId > (this.#stoppedAfter.get(node) ?? Infinity) &&
      this.isGone(node) &&
      running.every((one) => this.#isCertainVoter(one))
    );
  }

  /** Returns whether the node is a voter, no matter which of the pending requests take effect. */
  #isCertainVoter(node: EpisodeNode): boolean {
    if (this.leaving.has(node)) return false;
    const countsNodeAsVoter = (peer: EpisodeNode): boolean =>
      !peer.members?.length || peer.isDecommissioned || peer.members.includes(node.name);
    if (node.index < this.#setup.nodes.length) return true;
    return node.members?.includes(node.name) === true && this.#nodes.every(countsNodeAsVoter);
  }
}
