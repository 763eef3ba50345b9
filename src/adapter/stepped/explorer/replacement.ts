/**
 * Plans the replacement of one machine. The operator removes the node, stops it, and adds an empty
 * machine under the same name. Messages that the old machine sent then arrive late.
 *
 * The adversary calls `advance` whenever time passes, and `follow` after each action.
 */

import type { MoveContext } from './moves.ts';
import type { EpisodeNode, Message } from './node.ts';
import { decommission } from './operator.ts';
import { beatsPerTimeout } from './setup.ts';

/**
 * Times in election timeouts. A request is sent again after `retry`, and the adversary's moves are
 * postponed until `faultFree` at the latest.
 */
const operatorTimeouts = { retry: 2, faultFree: 12 };

/**
 * How many of the old machine's last messages on each link may arrive late. Earlier ones mostly
 * belong to an earlier term.
 */
const recentMessages = 8;

export class Replacement {
  readonly #context: MoveContext;
  /**
   * Whether the adversary's moves wait for the replacement. They often do, because a fault may
   * cause an election, which discards what the leader remembers of the old machine.
   */
  readonly #runsWithoutFaults: boolean;
  #target: EpisodeNode | undefined;
  #retryAtMs = 0;
  /** The old machine's last messages. It is undefined until the new machine is asked to join. */
  #oldMessages: readonly Message[] | undefined;
  #isOver = false;

  constructor(context: MoveContext) {
    this.#context = context;
    this.#runsWithoutFaults = context.queue.rng.chance(0.6);
  }

  get postponesMoves(): boolean {
    const { elapsedMs, setup } = this.#context.queue.state;
    return (
      this.#runsWithoutFaults &&
      !this.#isOver &&
      elapsedMs < operatorTimeouts.faultFree * setup.electionTimeoutMs
    );
  }

  /** Plans the operator's next step, if that is due. */
  advance(): void {
    const { queue, requests } = this.#context;
    const { clients, latestLeader: leader, membership } = queue.state;
    if (this.#isOver || leader?.role !== 'leader' || clients.updates === 0) return;
    this.#target ??= queue.rng.pick(queue.nodes);
    const target = this.#target;
    if (target.wasReplaced) this.#request(leader, 'add-member', target);
    else if (!target.isDecommissioned) {
      if (!decommission(queue)) this.#request(leader, 'remove-member', target);
    } else if (membership.allows('add-member', target)) this.#add(leader, target);
    else queue.invoke(leader, requests.update());
  }

  /**
   * Delivers the old machine's messages as soon as a leader counts the new machine as a member.
   * Returns true on that one call.
   */
  follow(): boolean {
    const { latestLeader: leader } = this.#context.queue.state;
    const target = this.#target;
    if (this.#isOver || !target?.wasReplaced || !leader?.members?.includes(target.name))
      return false;
    this.#isOver = true;
    this.#redeliver(leader);
    return true;
  }

  #request(leader: EpisodeNode, f: 'add-member' | 'remove-member', target: EpisodeNode): void {
    const { queue } = this.#context;
    const { elapsedMs } = queue.state;
    if (elapsedMs < this.#retryAtMs) return;
    this.#retryAtMs = elapsedMs + operatorTimeouts.retry * beatsPerTimeout * queue.beatMs;
    queue.operate(leader, f, target);
  }

  #add(leader: EpisodeNode, target: EpisodeNode): void {
    const { queue } = this.#context;
    const { links, nodes } = queue.state;
    this.#oldMessages = nodes.flatMap((to) =>
      to === target ? [] : links.of(target, to).messages.slice(-recentMessages),
    );
    this.#retryAtMs = 0;
    this.#request(leader, 'add-member', target);
    // The old messages may also arrive now, since a leader may replicate to a node before it counts
    // that node as a voter.
    if (queue.rng.chance(0.5)) this.#redeliver(leader);
  }

  #redeliver(leader: EpisodeNode): void {
    const { queue } = this.#context;
    const share = queue.rng.pick([0.2, 0.5, 1]);
    for (const message of this.#oldMessages ?? [])
      if (queue.rng.chance(message.to === leader ? share : share / 4)) queue.deliver(message);
  }
}
