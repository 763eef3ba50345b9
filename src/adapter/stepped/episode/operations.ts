/** Follows the operator's requests in an episode. One counts only once the nodes confirm it. */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { isMajority } from '#packages/core/quorum';
import type { Message, WorldNode } from '../explorer/node.ts';
import type { OperatorAction } from '../explorer/witness.ts';
import type { World } from '../explorer/world.ts';
import type { Begun, Ended, Logged } from './fault-log.ts';

interface Operation extends Begun {
  readonly action: OperatorAction;
  readonly before: readonly string[];
  /** How many messages the node had sent to the subject by then. */
  readonly sent: number;
  spec: FaultSpec;
  /** Of a transfer: whether its target began its last election because of it. */
  isCause?: boolean;
  ended?: Ended;
}

const changes = { 'add-member': 'add', 'remove-member': 'remove', 'demote-member': 'demote' };

/** A later election of the target is a coincidence. In election timeouts. */
const transferPatience = 1;

/** A timer that counts ticks may expire somewhat before an election timeout. */
const timerShare = 0.8;

/** The arrivals of the last two messages from a leader at its follower, on the follower's clock. */
interface Contact {
  readonly from: string;
  readonly earlierMs: number;
  readonly lastMs: number;
  /** The last one's place on its link. */
  readonly sequence: number;
}

export class Operations {
  /** The voters that a majority of them reported last. */
  members: readonly string[];
  readonly #world: World;
  readonly #all: Operation[] = [];
  readonly #contacts = new Map<WorldNode, Contact>();

  constructor(world: World) {
    this.#world = world;
    this.members = world.setup.nodes;
  }

  requested(action: OperatorAction, leader: string | undefined): void {
    const { f, node, subject } = action;
    const { links, nodes, membership } = this.#world;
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
      beginNs: this.#world.nowNs,
      before: this.members,
      sent: from && to ? links.of(from, to).messages.length : 0,
    });
  }

  refused(action: OperatorAction): void {
    const operation = this.#all.find((one) => one.action === action && !one.ended);
    const outcome = { kind: 'skipped', reason: `${action.node} refused the request` } as const;
    if (operation) operation.ended = { outcome, endNs: this.#world.nowNs };
  }

  delivered({ from, to, sequence }: Message): void {
    if (to.role !== 'follower' || to.term !== from.term) return;
    const known = this.#contacts.get(to);
    if (known?.from !== from.name && from.role !== 'leader') return;
    const earlierMs = known?.from === from.name ? known.lastMs : -Infinity;
    this.#contacts.set(to, { from: from.name, earlierMs, lastMs: this.#clockOf(to), sequence });
  }

  campaigned(node: WorldNode): void {
    for (const one of this.#openTransfers) {
      if (one.action.subject === node.name) one.isCause = this.#isPrompted(node, one);
    }
  }

  elected(node: WorldNode): void {
    const { nowNs, setup } = this.#world;
    const to = node.name;
    for (const one of this.#openTransfers) {
      const isPrompt = nowNs - one.beginNs <= transferPatience * setup.electionTimeoutMs * 1e6;
      const hasMoved = one.leader !== undefined && one.leader !== to;
      // A node need not report its candidacy.
      const isCause = one.isCause ?? this.#isPrompted(node, one);
      if (one.action.subject === to && isPrompt && hasMoved && isCause)
        this.#confirm(one, 'transfers', { from: one.leader, to });
      else one.ended = this.#unconfirmed(one);
    }
  }

  /** Returns whether `members` have changed. */
  reported({ members: view = [] }: WorldNode): boolean {
    const text = view.toSorted().join();
    const agreeing = this.#world.nodes.filter(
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

  decommissioned({ name }: WorldNode): void {
    const removal = this.#all.findLast(
      ({ action, ended }) =>
        action.f === 'remove-member' &&
        action.subject === name &&
        ended?.outcome.kind === 'installed',
    );
    if (removal) removal.spec = { ...removal.spec, decommission: true };
  }

  /** Call it at the end of the episode. */
  all(): Logged[] {
    return this.#all.map((one) => ({ ...one, ...(one.ended ?? this.#unconfirmed(one)) }));
  }

  get #openTransfers(): Operation[] {
    return this.#all.filter(({ action, ended }) => action.f === 'transfer' && !ended);
  }

  #clockOf({ skewMs }: WorldNode): number {
    return this.#world.nowNs / 1e6 + skewMs;
  }

  /**
   * Whether the leader has sent the node something since the request, and the node's election timer
   * cannot have expired. A tick precedes the message of its step, so the earlier message counts.
   */
  #isPrompted(node: WorldNode, { action, sent }: Operation): boolean {
    const contact = this.#contacts.get(node);
    if (contact?.from !== action.node || contact.sequence < sent) return false;
    return (
      this.#clockOf(node) - contact.earlierMs < timerShare * this.#world.setup.electionTimeoutMs
    );
  }

  #confirm(operation: Operation, what: string, detail: unknown): void {
    const { nowNs } = this.#world;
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
    const { nowNs } = this.#world;
    const reason = `${node} got the request \`${f}\` for ${subject}, which the cluster did not confirm`;
    return { outcome: { kind: 'aborted', reason }, startNs: nowNs, endNs: nowNs };
  }
}
