/** Follows the operator's requests in an episode. One counts only once the nodes confirm it. */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { isMajority } from '#packages/core/quorum';
import type { WorldNode } from '../explorer/node.ts';
import type { OperatorAction } from '../explorer/witness.ts';
import type { World } from '../explorer/world.ts';
import type { Begun, Ended, Logged } from './fault-log.ts';

interface Operation extends Begun {
  readonly action: OperatorAction;
  readonly before: readonly string[];
  spec: FaultSpec;
  ended?: Ended;
}

const changes = { 'add-member': 'add', 'remove-member': 'remove', 'demote-member': 'demote' };

/** A later election of the target is a coincidence. In election timeouts. */
const transferPatience = 1;

export class Operations {
  /** The voters that a majority of them reported last. */
  members: readonly string[];
  readonly #world: World;
  readonly #all: Operation[] = [];

  constructor(world: World) {
    this.#world = world;
    this.members = world.setup.nodes;
  }

  requested(action: OperatorAction, leader: string | undefined): void {
    const { f, node, subject } = action;
    const { leaving } = this.#world.membership;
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
    });
  }

  refused(action: OperatorAction): void {
    const operation = this.#all.find((one) => one.action === action && !one.ended);
    const outcome = { kind: 'skipped', reason: `${action.node} refused the request` } as const;
    if (operation) operation.ended = { outcome, endNs: this.#world.nowNs };
  }

  elected({ name: to }: WorldNode): void {
    const { nowNs, setup } = this.#world;
    for (const one of this.#all.filter(({ action, ended }) => action.f === 'transfer' && !ended)) {
      const isPrompt = nowNs - one.beginNs <= transferPatience * setup.electionTimeoutMs * 1e6;
      const hasMoved = one.leader !== undefined && one.leader !== to;
      if (one.action.subject === to && isPrompt && hasMoved)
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
