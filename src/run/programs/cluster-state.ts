/**
 * An abstract state of a running cluster, from its protocol events, disk operations and faults. It
 * has only relations and small counts, so a hunt can reach most of its values.
 */

import type { LogEvent } from '#checkers/invariants/log-event';
import { precedes } from '#checkers/invariants/rank';
import { commitEvents } from '../../system-kind/events/logged-progress.ts';

/** What the faults have left of the cluster. */
export interface Topology {
  isUp(node: string): boolean;
  /** Whether messages pass in this direction. */
  isOpen(from: string, to: string): boolean;
}

type Role = 'follower' | 'candidate' | 'leader';

const roles: Readonly<Record<string, Role>> = {
  started: 'follower',
  becomeFollower: 'follower',
  stepDown: 'follower',
  becomeCandidate: 'candidate',
  becomeLeader: 'leader',
};

class NodeState {
  role: Role = 'follower';
  ballot = '';
  committed = 0;
  /** Since the cluster's last commit, so its log may conflict with the others. */
  hasLed = false;
  /** Within its ballot. */
  hasRestarted = false;
  hasUnsyncedWrites = false;
}

/** Larger counts are not told apart. */
const most = { nodes: 2, leaderships: 3 };

export class ClusterState {
  readonly #nodes = new Map<string, NodeState>();
  #ballot = '';
  #committed = 0;
  /** Since the last commit. */
  #leaderships = 0;

  event({ node, ev, ballot, index, incarnation }: LogEvent): void {
    const own = this.#node(node);
    if (ballot !== undefined && ballot !== own.ballot) {
      Object.assign(own, { ballot, role: 'follower', hasRestarted: false });
      if (!precedes(ballot, this.#ballot)) this.#ballot = ballot;
    }
    own.role = roles[ev] ?? own.role;
    if (ev === 'started') own.hasRestarted = incarnation > 1;
    if (ev === 'becomeLeader') {
      own.hasLed = true;
      this.#leaderships += 1;
    }
    if (commitEvents.has(ev)) own.committed = Number(index) || own.committed;
    if (own.committed <= this.#committed) return;
    this.#committed = own.committed;
    this.#leaderships = 0;
    for (const one of this.#nodes.values()) one.hasLed = false;
  }

  disk(node: string, operation: string): void {
    this.#node(node).hasUnsyncedWrites = operation !== 'fsync';
  }

  /**
   * The election, the logs and the faults, as this node has them. Their product would make nearly
   * every state unique.
   */
  viewsOf(node: string, topology: Topology): readonly string[] {
    const own = this.#node(node);
    const counts = { leaders: 0, rivals: 0, formerLeaders: 0, inBallot: 0, heard: 0, reached: 0 };
    for (const [name, one] of this.#nodes) {
      if (one.hasLed) counts.formerLeaders += 1;
      if (one.ballot === own.ballot) counts.inBallot += 1;
      if (!topology.isUp(name)) continue;
      if (one.role === 'leader') counts.leaders += 1;
      if (one.role === 'candidate' && one.ballot === own.ballot) counts.rivals += 1;
      if (topology.isOpen(name, node)) counts.heard += 1;
      if (topology.isOpen(node, name)) counts.reached += 1;
    }
    const few = (count: number): number => Math.min(count, most.nodes);
    const isMajority = (count: number): boolean => 2 * count > this.#nodes.size;
    const leaderships = Math.min(this.#leaderships, most.leaderships);
    return [
      `election ${own.role} ${few(counts.leaders)} ${few(counts.rivals)} ${own.ballot === this.#ballot} ${isMajority(counts.inBallot)}`,
      `logs ${leaderships} ${few(counts.formerLeaders)} ${own.hasLed} ${own.committed < this.#committed}`,
      `faults ${own.role} ${isMajority(counts.heard)} ${isMajority(counts.reached)} ${own.hasRestarted} ${own.hasUnsyncedWrites}`,
    ];
  }

  #node(name: string): NodeState {
    const state = this.#nodes.get(name) ?? new NodeState();
    this.#nodes.set(name, state);
    return state;
  }
}
