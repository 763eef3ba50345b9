/**
 * Membership changes, leadership transfers and upgrades through an adapter. A change counts only
 * once the nodes confirm it, whatever the adapter's function returned, so that a fault without
 * effect is not recorded as injected.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { serial } from '#nemesis/world/serial';
import {
  type Change,
  type Node,
  type NodeSwitch,
  type Operator,
  type RequestOptions,
  type Said,
  Unavailable,
} from '#nemesis/world/world';
import { timeoutTag } from '#packages/core/client/connection';
import { isMajority } from '#packages/core/quorum';
import type { ClusterAccess } from '../cluster/real-world.ts';
import type { Joins } from './joins.ts';
import { maintenanceOf } from './maintenance.ts';
import { messageOf } from './mistakes.ts';
import { backoffMs, Poll } from './poll.ts';
import type { At, Options, System } from './system.ts';

/** How the observed state differs from the requested one. */
type Mismatch = Omit<Extract<Said, { kind: 'unconfirmed' }>, 'kind'>;

interface Time {
  nowMs(): number;
  /** Without `ref`, the wait does not keep the process alive. */
  sleep(ms: number, ref?: boolean): Promise<void>;
}

export interface OperatorTiming {
  readonly patienceMs: number;
  readonly pauseMs: number;
  /** If set, the pause between the polls of one request grows to this. */
  readonly maxPauseMs?: number | undefined;
  readonly rejoinMs: number;
  /** By default that of the thread's timers. */
  readonly time?: Time;
}

const ownTime: Time = {
  nowMs: () => performance.now(),
  sleep: (ms, ref = true) => delay(ms, undefined, { ref }),
};

/** Long enough for an election, or for a new member to catch up. */
export const defaultTiming: OperatorTiming = { patienceMs: 10_000, pauseMs: 100, rejoinMs: 1000 };
/** Short, so that `changing` catches a membership change in progress. */
const pollMs = 5;
/** The timeout of `members`. */
const membersMs = 1000;
/** An overlapping transfer is often abandoned, so it gets only this fraction of the patience. */
const overlapPatience = 0.2;

/** What the operator needs of the program on the nodes. */
export interface OperatorHooks {
  readonly joins: Joins;
  at(node: Node): At;
  /** Before the first start of a node that joins. */
  prepareSpare(node: Node): Promise<void>;
  /** Gives a stopped node the empty disk and the commands of a new one. */
  erase?(node: Node): Promise<void>;
  /** Before a node is asked to join, to leave or to change its role. */
  onChange?(node: Node): void;
  setMembers(members: readonly Node[]): void;
  /** A leaving node may exit, and its status is ignored. Cleared if the removal fails. */
  setLeaving(node: Node, isLeaving: boolean): void;
  /** Sets the options for the node's next start. Resolves with them, as evidence. */
  setOptions(node: Node, options: Options | undefined): Promise<unknown>;
}

type Cluster = Omit<ClusterAccess, 'planOf' | 'wipe'>;

const sameNodes = (a: readonly Node[], b: readonly Node[]): boolean =>
  a.length === b.length && a.every((node) => b.includes(node));

/** With `once`, further calls return the first result. */
function repeatable<T>(options: RequestOptions | undefined, send: () => Promise<T>) {
  let sent: Promise<T> | undefined;
  return options?.once ? () => (sent ??= send()) : send;
}

export class UserOperator implements Operator {
  readonly maintenance: Operator['maintenance'];
  readonly #system: System;
  readonly #nodes: OperatorHooks;
  readonly #cluster: Cluster;
  #spares: Node[];
  /** The initial members and all spares, unless they were decommissioned. */
  readonly #all: Set<Node>;
  readonly #serialize = serial();
  readonly #upgraded = new Set<Node>();
  readonly #timing: OperatorTiming;
  readonly #time: Time;
  /** The nodes whose change is in progress, each with whether it is to be a member. */
  readonly #pending = new Map<Node, boolean>();
  readonly #mayHaveLeft = new Set<Node>();
  /** How each node that was asked to leave can return, in the order of those requests. */
  readonly #returns = new Map<Node, 'promote' | 'rejoin' | 'add'>();
  /** The erased nodes that have not started again. */
  readonly #erased = new Map<Node, NodeSwitch>();
  /** The last error of `members` in the latest poll. */
  #membersError: string | undefined;
  #hasChanged = false;
  #mayHaveStaleMembers = false;
  #hasGivenUp = false;
  readonly #givingUp = Promise.withResolvers<void>();

  constructor(system: System, nodes: OperatorHooks, cluster: Cluster, timing: OperatorTiming) {
    this.#timing = timing;
    this.#time = timing.time ?? ownTime;
    this.maintenance = maintenanceOf(
      system,
      (node) => nodes.at(node),
      timing.patienceMs,
      async () => {
        const leader = await this.#leader();
        return leader === undefined ? undefined : nodes.at(leader);
      },
    );
    this.#system = system;
    this.#nodes = nodes;
    this.#cluster = cluster;
    this.#spares = [...cluster.spares];
    this.#all = new Set([...cluster.members.nodes, ...cluster.spares]);
  }

  /**
   * Only provisions the node. It starts when it joins, because some systems must register a node
   * first.
   */
  async startSpare(): Promise<Node> {
    const node = this.#spares.shift();
    if (node === undefined) throw new Unavailable('no new node is left that could join');
    await this.#nodes.prepareSpare(node);
    return node;
  }

  /** Takes account of membership changes that were requested in another way, with any outcome. */
  continueAfter(earlier: Record<'started' | 'leaving' | 'decommissioned', readonly Node[]>): void {
    this.#spares = this.#spares.filter((node) => !earlier.started.includes(node));
    for (const node of earlier.leaving) this.#mayHaveLeft.add(node);
    for (const node of earlier.decommissioned) this.#all.delete(node);
    [this.#hasChanged, this.#mayHaveStaleMembers] = [true, true];
  }

  changeMembers(change: Change, options?: RequestOptions): Promise<Said> {
    return this.#queued(options, () =>
      this.#apply(change, (node) => this.#remove(node, options), options),
    );
  }

  demote(change: Change, options?: RequestOptions): Promise<Said> {
    return this.#queued(options, () =>
      this.#apply(change, (node) => this.#demote(node, options), options),
    );
  }

  erase(node: Node, removal: Change, process: NodeSwitch, options?: RequestOptions): Promise<Said> {
    return this.#queued(options, async () => {
      if (this.#nodes.erase === undefined) throw new Unavailable('its nodes cannot be erased here');
      if (this.#cluster.members.nodes.includes(node)) {
        const removed = await this.#apply(removal, (one) => this.#remove(one, options), options);
        if (removed.kind === 'unconfirmed') return removed;
      } else if (this.#returns.get(node) === 'promote') {
        throw new Unavailable(`${node} is a learner: restore it first`);
      }
      const outcome = await this.#retire(node);
      if (outcome.kind === 'unconfirmed') return outcome;
      await process.stop();
      await this.#nodes.erase(node);
      this.#all.add(node);
      this.#erased.set(node, process);
      this.#returns.set(node, 'add');
      return outcome;
    });
  }

  restorable(): readonly Node[] {
    const canReturn = (node: Node): boolean =>
      !this.#cluster.members.nodes.includes(node) &&
      !this.#pending.has(node) &&
      (this.#cluster.isUp(node) || this.#returns.get(node) === 'add');
    return [...this.#returns.keys()].filter(canReturn).reverse();
  }

  mayHaveLeft(node: Node): boolean {
    return this.#mayHaveLeft.has(node);
  }

  handOverConcurrently(to: Node): Promise<Said> {
    if (this.#system.transfer !== undefined) return this.handOver(to, { overlap: true });
    return Promise.resolve({ kind: 'unconfirmed', why: 'its adapter has no `transfer`' });
  }

  handOver(to?: Node, options?: RequestOptions): ReturnType<Operator['handOver']> {
    return this.#queued(options, async () => {
      const system = this.#system;
      if (system.transfer === undefined) throw new Unavailable('its adapter has no `transfer`');
      // An overlapping transfer is aimed at a moment, which an election would outlast.
      const deadlineMs = this.#time.nowMs() + (options?.overlap ? 0 : this.#timing.patienceMs);
      const from = await this.#awaitLeader(() => (this.#hasGivenUp ? 0 : deadlineMs));
      const target = to ?? this.#running().find((node) => node !== from);
      if (from === undefined || target === undefined) {
        return {
          kind: 'unconfirmed',
          why: from === undefined ? 'there is no leader' : 'no other node is running',
        };
      }
      let current = from;
      const request = repeatable(options, async () =>
        system.transfer?.(this.#nodes.at(target), this.#nodes.at(current)),
      );
      const patienceMs = this.#timing.patienceMs * (options?.overlap ? overlapPatience : 1);
      let successor: Node | undefined;
      const mismatch = async (): Promise<Mismatch | undefined> => {
        const leader = await this.#leader();
        current = leader ?? current;
        // A system may ignore the suggested successor, for example one that lags behind.
        const isDone = to === undefined ? leader !== undefined && leader !== from : leader === to;
        if (isDone) successor = leader;
        return isDone ? undefined : { why: `${leader ?? 'nobody'} leads`, code: 'no-effect' };
      };
      const outcome = await this.#requestAndConfirm(request, mismatch, patienceMs);
      return successor === undefined ? outcome : { ...outcome, from, successor };
    });
  }

  /**
   * Without `options`, toggles the node between the adapter's `upgrade` and its initial options.
   */
  async reconfigure(node: Node, options?: Options): Promise<unknown> {
    const { upgrade } = this.#system;
    if (options === undefined && upgrade === undefined) {
      throw new Unavailable(
        'its adapter has no `upgrade`: name the options that nodes are to have',
      );
    }
    const isRollback = options === undefined && this.#upgraded.delete(node);
    if (!isRollback) this.#upgraded.add(node);
    return this.#nodes.setOptions(node, isRollback ? undefined : (options ?? upgrade));
  }

  async changing(signal: AbortSignal): Promise<Node | undefined> {
    while (!signal.aborted) {
      if (this.#pending.size > 0) return (await this.#cluster.leaders())[0];
      await this.#time.sleep(pollMs);
    }
    return undefined;
  }

  settled(): Promise<void> {
    return this.#serialize('', async () => {
      const { joins } = this.#nodes;
      const deadlineMs = this.#time.nowMs() + this.#timing.patienceMs;
      // The cluster may already count these nodes towards its quorums.
      while (joins.exited.length > 0 && this.#time.nowMs() < deadlineMs) {
        await Promise.allSettled(joins.exited.map((node) => this.#startJoining(node)));
        await this.#time.sleep(this.#timing.rejoinMs);
      }
      if (this.#mayHaveStaleMembers) {
        // The next leader may still commit it.
        await this.#awaitLeader(() => deadlineMs);
        await this.#time.sleep(this.#timing.rejoinMs);
      }
      await this.#refreshMembers();
    });
  }

  giveUpAfter(ms: number): void {
    void this.#time.sleep(ms, false).then(() => {
      this.#hasGivenUp = true;
      this.#givingUp.resolve();
    });
  }

  async memberViews(): Promise<Record<Node, readonly Node[]>> {
    if (this.#mayHaveStaleMembers) await this.#refreshMembers();
    return this.#viewsOf(this.#cluster.members.nodes);
  }

  failedJoins(): Joins['failures'] {
    return this.#nodes.joins.failures;
  }

  #queued<T>(options: RequestOptions | undefined, action: () => Promise<T>): Promise<T> {
    if (!options?.overlap) return this.#serialize('', action);
    const result = action();
    const ended = Promise.allSettled([result]);
    void this.#serialize('', () => ended);
    return result;
  }

  /** A removed leader may not know that it has a successor. */
  async #leader(): Promise<Node | undefined> {
    const leaders = await this.#cluster.leaders();
    return leaders.find((node) => this.#cluster.members.nodes.includes(node)) ?? leaders[0];
  }

  async #awaitLeader(deadlineMs: () => number): Promise<Node | undefined> {
    for (;;) {
      const leader = await this.#leader();
      if (leader !== undefined || this.#time.nowMs() >= deadlineMs()) return leader;
      await this.#time.sleep(this.#timing.pauseMs);
    }
  }

  /** Makes a change one node at a time, additions first. */
  async #apply(
    change: Change,
    leave: (node: Node) => Promise<Said>,
    options?: RequestOptions,
  ): Promise<Said> {
    if (options?.ifAgreed && this.#hasChanged) await this.#awaitAgreement();
    const staying = () => this.#cluster.members.nodes.filter((node) => !this.#pending.has(node));
    const before = staying();
    const wanted = change(before);
    if (wanted === undefined) throw new Unavailable('the change is already made or in progress');
    for (const node of wanted.filter((one) => !before.includes(one))) {
      const way = this.#returns.get(node) ?? 'add';
      const outcome = await (way === 'add'
        ? this.#add(node)
        : this.#change(node, true, () => this.#request(way, node)));
      if (outcome.kind === 'unconfirmed') return outcome;
    }
    for (const node of before.filter((one) => !wanted.includes(one))) {
      if (!staying().includes(node)) continue;
      this.#returns.delete(node);
      const outcome = await leave(node);
      if (outcome.kind === 'unconfirmed') return outcome;
    }
    return { kind: 'confirmed' };
  }

  /**
   * Another change would repair a member's wrong voters. A fault may also explain them, so only the
   * comparison after the heal fails a test.
   */
  async #awaitAgreement(): Promise<void> {
    const mismatch = async (): Promise<Mismatch | undefined> => {
      const [first = [], ...others] = Object.values(await this.memberViews());
      const isAgreed = others.every((one) => sameNodes(one, first));
      return isAgreed
        ? undefined
        : { why: 'the members report different voters after the last change' };
    };
    const { patienceMs } = this.#timing;
    const outcome = await this.#requestAndConfirm(async () => undefined, mismatch, patienceMs);
    if (outcome.kind === 'unconfirmed') throw new Unavailable(outcome.why);
  }

  #running(): readonly Node[] {
    return this.#cluster.members.nodes.filter((node) => this.#cluster.isUp(node));
  }

  /** The other running members, leader first. */
  #others(node: Node, leader: Node | undefined): readonly At[] {
    const running = this.#running().filter((one) => one !== node);
    return running
      .toSorted((a, b) => Number(b === leader) - Number(a === leader))
      .map((one) => this.#nodes.at(one));
  }

  #startJoining(node: Node): Promise<void> {
    this.#nodes.joins.begin(node);
    const erased = this.#erased.get(node);
    this.#erased.delete(node);
    return erased?.start() ?? this.#cluster.start(node);
  }

  async #add(node: Node): Promise<Said> {
    if (this.#system.add === undefined) throw new Unavailable('its adapter has no `add`');
    const hasExited = (): boolean => this.#nodes.joins.exited.includes(node);
    const start = (): Promise<void> => this.#startJoining(node);
    let isRegistered = false;
    const request = async (): Promise<void> => {
      if (!isRegistered)
        await this.#system.add?.(
          this.#nodes.at(node),
          this.#others(node, await this.#leader()),
          start,
        );
      isRegistered = true;
      await start();
    };
    return this.#change(node, true, request, hasExited);
  }

  async #request(operation: 'demote' | 'promote' | 'rejoin', node: Node): Promise<void> {
    const leader = await this.#leader();
    if (leader === undefined) throw new Error('there is no leader');
    await this.#system[operation]?.(this.#nodes.at(node), this.#nodes.at(leader));
  }

  #demote(node: Node, options?: RequestOptions): Promise<Said> {
    if (this.#system.demote === undefined) throw new Unavailable('its adapter has no `demote`');
    this.#returns.set(node, 'promote');
    const request = repeatable(options, () => this.#request('demote', node));
    return this.#change(node, false, request);
  }

  async #remove(node: Node, options?: RequestOptions): Promise<Said> {
    const system = this.#system;
    if (system.remove === undefined) throw new Unavailable('its adapter has no `remove`');
    if (system.rejoin !== undefined) this.#returns.set(node, 'rejoin');
    let attempts = 0;
    const request = repeatable(options, async () => {
      // A leaving node's status is ignored. If no other node leads, it may, so it gets every
      // second retry.
      const leader = (await this.#leader()) ?? (attempts % 2 === 1 ? node : undefined);
      attempts += 1;
      if (system.rejoin === undefined) this.#nodes.setLeaving(node, true);
      const [at, others] = [this.#nodes.at(node), this.#others(node, leader)];
      await system.remove?.(at, others, leader === node ? at : others[0]);
    });
    const outcome = await this.#change(node, false, request);
    if (this.#cluster.members.nodes.includes(node)) this.#nodes.setLeaving(node, false);
    return outcome.kind === 'confirmed' && options?.decommission ? this.#retire(node) : outcome;
  }

  /** Waits until no member needs the removed node. One that still names it may need its vote. */
  async #retire(node: Node): Promise<Said> {
    const mismatch = async (): Promise<Mismatch | undefined> => {
      const { nodes } = this.#cluster.members;
      const views = await this.#viewsOf(nodes);
      const lagging = nodes.find((one) => !sameNodes(views[one] ?? [], nodes));
      return lagging ? { why: `${lagging} has not confirmed the removal` } : undefined;
    };
    const { patienceMs } = this.#timing;
    const outcome = await this.#requestAndConfirm(async () => undefined, mismatch, patienceMs);
    if (outcome.kind === 'confirmed') this.#all.delete(node);
    return outcome;
  }

  async #change(
    node: Node,
    isMember: boolean,
    request: () => Promise<void>,
    hasExited?: () => boolean,
  ): Promise<Said> {
    this.#nodes.onChange?.(node);
    this.#hasChanged = true;
    // Overlapping changes may end meanwhile, or be visible before they are confirmed.
    const wanted = (): readonly Node[] => [
      ...this.#cluster.members.nodes.filter((one) => one !== node),
      ...(isMember ? [node] : []),
    ];
    const certain = (nodes: readonly Node[]) =>
      nodes.filter((one) => one === node || !this.#pending.has(one));
    // A returning node and a lagging minority may never have seen its removal.
    const isReturn = isMember && this.mayHaveLeft(node);
    const isWitness = (one: Node): boolean =>
      isReturn ? one !== node : this.#pending.get(one) !== false;
    const mismatch = async (): Promise<Mismatch | undefined> => {
      const known = await this.#majorityView(wanted().filter(isWitness));
      if (hasExited?.()) return { why: 'the new node exits when it joins' };
      if (known === undefined) {
        const why = this.#membersError;
        return why ? { why, code: 'members-failed' } : { why: 'no majority agrees on the members' };
      }
      if (sameNodes(certain(known), certain(wanted()))) return undefined;
      return { why: `the nodes name ${known.join(', ') || 'no members'}`, code: 'no-effect' };
    };
    this.#pending.set(node, isMember);
    if (!isMember) this.#mayHaveLeft.add(node);
    try {
      const outcome = await this.#requestAndConfirm(
        request,
        mismatch,
        this.#timing.patienceMs,
        hasExited,
      );
      this.#mayHaveStaleMembers ||= outcome.kind !== 'confirmed';
      if (outcome.kind === 'confirmed' && isMember) this.#mayHaveLeft.delete(node);
      if (outcome.kind === 'confirmed') this.#confirm(wanted());
      else await this.#refreshMembers();
      return outcome;
    } finally {
      this.#pending.delete(node);
    }
  }

  /**
   * Retries `request` until it succeeds, and polls until the change is visible or time runs out.
   * `mismatch` describes the observed state, or returns undefined once it is the desired one.
   * `hasExited`: the node that the request started has given up, so the request is repeated.
   */
  async #requestAndConfirm(
    request: () => Promise<unknown>,
    mismatch: () => Promise<Mismatch | undefined>,
    patienceMs: number,
    hasExited?: () => boolean,
  ): Promise<Said> {
    const { pauseMs, maxPauseMs, rejoinMs } = this.#timing;
    const deadlineMs = this.#time.nowMs() + patienceMs;
    const deadline = () => this.#time.sleep(Math.max(0, deadlineMs - this.#time.nowMs()), false);
    let why: string | undefined;
    // The last attempt has only the time that is left, and its timeout would hide the reason.
    const timeout = () =>
      Promise.race([deadline(), this.#givingUp.promise]).then(() =>
        Promise.reject(new Error(why ?? `${timeoutTag} in ${patienceMs} ms`)),
      );
    let isAccepted = false;
    for (let polls = 0; ; polls += 1) {
      try {
        if (!isAccepted) await Promise.race([request(), timeout()]);
        isAccepted = true;
        why = undefined;
      } catch (error) {
        if (error instanceof Unavailable) throw error;
        why = messageOf(error);
      }
      const seen = await mismatch();
      if (seen === undefined) return { kind: 'confirmed' };
      if (this.#time.nowMs() > deadlineMs || this.#hasGivenUp)
        return { kind: 'unconfirmed', ...(why === undefined ? seen : { why }) };
      if (hasExited?.()) isAccepted = false;
      await this.#time.sleep(hasExited?.() ? rejoinMs : backoffMs(pauseMs, polls, maxPauseMs));
    }
  }

  /** Omits the nodes that do not respond. */
  async #viewsOf(nodes: readonly Node[]): Promise<Record<Node, readonly Node[]>> {
    let failure: string | undefined;
    const requests = nodes
      .filter((node) => this.#cluster.isUp(node))
      .map(async (node) => {
        const view = await new Poll(async () => this.#system.members?.(this.#nodes.at(node)))
          .within(membersMs)
          .catch((error: unknown) => {
            failure = `\`members\` failed at ${node}: ${messageOf(error)}`;
            return undefined;
          });
        return view === undefined ? [] : [[node, view] as const];
      });
    const views = (await Promise.all(requests)).flat();
    this.#membersError = failure;
    return Object.fromEntries(views);
  }

  /** The membership that a majority of these nodes reports, if any. */
  async #majorityView(nodes: readonly Node[]): Promise<readonly Node[] | undefined> {
    const responses = Object.values(await this.#viewsOf(nodes));
    return responses.find((one) =>
      isMajority(responses.filter((other) => sameNodes(one, other)).length, nodes.length),
    );
  }

  /**
   * The leader's membership, if a majority of it agrees. Nodes that have left may never learn it.
   */
  async #leadersView(): Promise<readonly Node[] | undefined> {
    const leader = this.#system.members && (await this.#leader());
    const view = leader === undefined ? undefined : await this.#majorityView([leader]);
    return view && this.#majorityView(view.filter((node) => this.#all.has(node)));
  }

  /** Adopts the reported membership, since an unconfirmed change may still have taken effect. */
  async #refreshMembers(): Promise<void> {
    const reported =
      (await this.#majorityView(this.#cluster.members.nodes)) ?? (await this.#leadersView()) ?? [];
    // Ignore unknown members, such as one that was added but has no name yet.
    const known = [...this.#all].filter((node) => reported.includes(node));
    if (known.length === 0 || sameNodes(known, this.#cluster.members.nodes)) return;
    // It may be outdated: a restarted node reports an earlier membership until it has caught up.
    this.#mayHaveStaleMembers = true;
    this.#confirm(known);
  }

  #confirm(members: readonly Node[]): void {
    this.#cluster.members.confirm(members);
    this.#nodes.setMembers(members);
    this.#nodes.joins.confirm(members);
  }
}

export const userOperator = (
  system: System,
  nodes: OperatorHooks,
  cluster: Cluster,
  timing = defaultTiming,
): Operator => new UserOperator(system, nodes, cluster, timing);
