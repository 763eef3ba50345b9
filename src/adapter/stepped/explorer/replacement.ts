/**
 * The operator replaces one machine: it removes the node, stops it, and adds an empty one under the
 * same name. Messages of the old machine then arrive late.
 */

import type { Means } from './moves.ts';
import type { Message, WorldNode } from './node.ts';
import { decommission } from './operator.ts';
import { beatsPerTimeout } from './setup.ts';

/** In election timeouts: a request is sent again after `retry`, and faults wait at most `calm`. */
const patience = { retry: 2, calm: 12 };

/** Of each link. Earlier messages mostly belong to an earlier term. */
const recentMessages = 8;

export class Replacement {
  readonly #means: Means;
  /** A leader keeps its view of the old machine only within its term, so faults often wait. */
  readonly #isUndisturbed: boolean;
  #target: WorldNode | undefined;
  #retryAtMs = 0;
  /** The last messages of the old machine. Undefined until the new one is asked to join. */
  #old: readonly Message[] | undefined;
  #isOver = false;

  constructor(means: Means) {
    this.#means = means;
    this.#isUndisturbed = means.plan.dice.chance(0.6);
  }

  get needsCalm(): boolean {
    const { elapsedMs, setup } = this.#means.plan.world;
    return (
      this.#isUndisturbed && !this.#isOver && elapsedMs < patience.calm * setup.electionTimeoutMs
    );
  }

  /** Plans the operator's next step, if that is due. */
  advance(): void {
    const { plan, requests } = this.#means;
    const { clients, latestLeader: leader, membership } = plan.world;
    if (this.#isOver || leader?.role !== 'leader' || clients.updates === 0) return;
    this.#target ??= plan.dice.pick(plan.nodes);
    const target = this.#target;
    if (target.wasReplaced) this.#request(leader, 'add-member', target);
    else if (!target.isDecommissioned) {
      if (!decommission(plan)) this.#request(leader, 'remove-member', target);
    } else if (membership.allows('add-member', target)) this.#add(leader, target);
    else plan.invoke(leader, requests.update());
  }

  /** Returns true once, when a leader counts the new machine. Its old messages then arrive. */
  follow(): boolean {
    const { latestLeader: leader } = this.#means.plan.world;
    const target = this.#target;
    if (this.#isOver || !target?.wasReplaced || !leader?.members?.includes(target.name))
      return false;
    this.#isOver = true;
    this.#redeliver(leader);
    return true;
  }

  #request(leader: WorldNode, f: 'add-member' | 'remove-member', target: WorldNode): void {
    const { plan } = this.#means;
    const { elapsedMs } = plan.world;
    if (elapsedMs < this.#retryAtMs) return;
    this.#retryAtMs = elapsedMs + patience.retry * beatsPerTimeout * plan.beatMs;
    plan.operate(leader, f, target);
  }

  #add(leader: WorldNode, target: WorldNode): void {
    const { plan } = this.#means;
    const { links, nodes } = plan.world;
    this.#old = nodes.flatMap((to) =>
      to === target ? [] : links.of(target, to).messages.slice(-recentMessages),
    );
    this.#retryAtMs = 0;
    this.#request(leader, 'add-member', target);
    // A leader may replicate to a node before it counts that as a voter.
    if (plan.dice.chance(0.5)) this.#redeliver(leader);
  }

  #redeliver(leader: WorldNode): void {
    const { plan } = this.#means;
    const share = plan.dice.pick([0.2, 0.5, 1]);
    for (const message of this.#old ?? [])
      if (plan.dice.chance(message.to === leader ? share : share / 4)) plan.deliver(message);
  }
}
