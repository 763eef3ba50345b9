/**
 * Follows the leadership transfers and membership changes that an episode requests, to record them
 * as faults. A request counts as having taken effect (`installed`) only once the nodes confirm its
 * result. Its `subject` is the node that is to lead, join or leave.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { isMajority } from '#packages/core/quorum';
import type { EpisodeNode, Message } from '../explorer/node.ts';
import type { OperatorAction } from '../explorer/observer.ts';
import type { EpisodeState } from '../explorer/state.ts';
import type { Begun, Ended, Logged } from './fault-log.ts';

interface Operation extends Begun {
  readonly action: OperatorAction;
  /** The voters when the request was sent. */
  readonly before: readonly string[];
  /** How many messages the requested node had sent to the subject when it got the request. */
  readonly sent: number;
  spec: FaultSpec;
  /** For a transfer, whether it caused its target's last election. */
  causedElection?: boolean;
  ended?: Ended;
}

const changes = { 'add-member': 'add', 'remove-member': 'remove', 'demote-member': 'demote' };

/**
 * The time within which a transfer's target must be elected, in election timeouts. A later election
 * is a coincidence.
 */
const transferDeadlineTimeouts = 1;

/**
 * No election timer expires before this share of the election timeout has passed. It is below 1
 * because a timer that counts ticks may expire early.
 */
const earliestExpiryShare = 0.8;

/** When the last two messages from a leader arrived at its follower, on the follower's clock. */
interface Contact {
  readonly from: string;
  readonly earlierMs: number;
  readonly lastMs: number;
  /** The index of the last message on its link. */
  readonly sequence: number;
}

export class Operations {
  /** The latest set of voters that a majority of those voters has reported. */
  members: readonly string[];
  readonly #state: EpisodeState;
  readonly #all: Operation[] = [];
  readonly #contacts = new Map<EpisodeNode, Contact>();

  constructor(state: EpisodeState) {
    this.#state = state;
    this.members = state.setup.nodes;
  }

  requested(action: OperatorAction, leader: string | undefined): void {
    const { f, node, subject } = action;
    const { links, nodes, membership } = this.#state;
    const { leaving } = membership;
    const [from, to] = [node, subject].map((name) => nodes.find((one) => one.name === name));
    const isReturn = f === 'add-member' && [...leaving.keys()].some(({ name }) => name === subject);
    const spec =
      f === 'transfer'
        ? { kind: f }
        : { kind: 'membership', change: isReturn ? 'restore' : changes[f] };
    const resolved = [f === 'add-member' ? node : subject];
    this.#all.push({
      action,
      spec,
      resolved,
      leader,
      beginNs: this.#state.nowNs,
      before: this.members,
      sent: from && to ? links.of(from, to).messages.length : 0,
    });
  }

  refused(action: OperatorAction): void {
    const operation = this.#all.find((one) => one.action === action && !one.ended);
    const outcome = { kind: 'skipped', reason: `${action.node} refused the request` } as const;
    if (operation) operation.ended = { outcome, endNs: this.#state.nowNs };
  }

  delivered({ from, to, sequence }: Message): void {
    if (to.role !== 'follower' || to.term !== from.term) return;
    const known = this.#contacts.get(to);
    if (known?.from !== from.name && from.role !== 'leader') return;
    const earlierMs = known?.from === from.name ? known.lastMs : -Infinity;
    this.#contacts.set(to, { from: from.name, earlierMs, lastMs: this.#clockOf(to), sequence });
  }

  campaigned(node: EpisodeNode): void {
    for (const one of this.#openTransfers) {
      if (one.action.subject === node.name)
        one.causedElection = this.#isCausedByTransfer(node, one);
    }
  }

  elected(node: EpisodeNode): void {
    const { nowNs, setup } = this.#state;
    const to = node.name;
    for (const one of this.#openTransfers) {
      const isInTime =
        nowNs - one.beginNs <= transferDeadlineTimeouts * setup.electionTimeoutMs * 1e6;
      const hasMoved = one.leader !== undefined && one.leader !== to;
      // `causedElection` is still unset if the node did not report its candidacy.
      const causedElection = one.causedElection ?? this.#isCausedByTransfer(node, one);
      if (one.action.subject === to && isInTime && hasMoved && causedElection)
        this.#confirm(one, 'transfers', { from: one.leader, to });
      else one.ended = this.#unconfirmed(one);
    }
  }

  /**
   * Notes a node's report of its members, and confirms the changes that a majority now reports.
   * Returns whether `members` has changed.
   */
  reported({ members: view = [] }: EpisodeNode): boolean {
    const text = view.toSorted().join();
    const agreeing = this.#state.nodes.filter(
      ({ name, members }) => view.includes(name) && members?.toSorted().join() === text,
    );
    const before = this.members;
    if (!isMajority(agreeing.length, view.length) || before.toSorted().join() === text)
      return false;
    this.members = view.toSorted();
    for (const one of this.#all.filter(({ action, ended }) => action.f !== 'transfer' && !ended)) {
      const { f, subject } = one.action;
      const joins = f === 'add-member';
      if (view.includes(subject) !== joins || before.includes(subject) === joins) continue;
      const about = joins ? { joined: subject } : { left: [subject] };
      this.#confirm(one, 'changes', { before, ...about, members: this.members });
    }
    return true;
  }

  decommissioned({ name }: EpisodeNode): void {
    const removal = this.#all.findLast(
      ({ action, ended }) =>
        action.f === 'remove-member' &&
        action.subject === name &&
        ended?.outcome.kind === 'installed',
    );
    if (removal) removal.spec = { ...removal.spec, decommission: true };
  }

  /** Returns the records of all requests. Call it at the end of the episode. */
  all(): Logged[] {
    return this.#all.map((one) => ({ ...one, ...(one.ended ?? this.#unconfirmed(one)) }));
  }

  get #openTransfers(): Operation[] {
    return this.#all.filter(({ action, ended }) => action.f === 'transfer' && !ended);
  }

  #clockOf({ skewMs }: EpisodeNode): number {
    return this.#state.nowNs / 1e6 + skewMs;
  }

  /**
   * Returns whether the transfer prompted the node's election: the leader has sent the node a
   * message since the request, and the node's election timer cannot have expired. The timer is
   * measured from the second to last message, because the ticks of a step precede its message.
   */
  #isCausedByTransfer(node: EpisodeNode, { action, sent }: Operation): boolean {
    const contact = this.#contacts.get(node);
    if (contact?.from !== action.node || contact.sequence < sent) return false;
    return (
      this.#clockOf(node) - contact.earlierMs <
      earliestExpiryShare * this.#state.setup.electionTimeoutMs
    );
  }

  #confirm(operation: Operation, what: string, detail: unknown): void {
    const { nowNs } = this.#state;
    operation.ended = {
      outcome: { kind: 'installed' },
      startNs: nowNs,
      endNs: nowNs,
      detail,
      ...(operation.action.f === 'add-member' && { hit: operation.before }),
      observation: { kind: 'observed', counts: { [`${what} confirmed`]: 1 } },
    };
  }

  #unconfirmed({ action: { f, node, subject } }: Operation): Ended {
    const { nowNs } = this.#state;
    const reason = `${node} got the request \`${f}\` for ${subject}, which the cluster did not confirm`;
    return { outcome: { kind: 'aborted', reason }, startNs: nowNs, endNs: nowNs };
  }
}
