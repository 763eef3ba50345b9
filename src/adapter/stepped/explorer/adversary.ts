/**
 * Chooses the actions of one episode. It knows the contract, and no protocol.
 *
 * Each episode maps some signatures of steps to a move, such as "isolate that node" or "read at
 * every leader". A reaction fades as its signature recurs, so a rare kind of step gets as many
 * moves as a common one. Other moves come at random times, and after each election.
 */

import { mix, unit } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import { Dice } from './dice.ts';
import { Mail } from './mail.ts';
import { bridge, canPartition, crashOf, type Means, type Move } from './moves.ts';
import { WorldNode } from './node.ts';
import { decommission, operate, scaleDown } from './operator.ts';
import { Plan } from './plan.ts';
import type { Policy } from './policy.ts';
import { blackout, type Probe } from './probes.ts';
import type { Profile } from './profile.ts';
import { Pursuit } from './pursuit.ts';
import { Replacement } from './replacement.ts';
import { backlogPerBeat, Requests, readOf } from './requests.ts';
import { Retries } from './retries.ts';
import { Rewinds } from './rewinds.ts';
import { beatsPerTimeout } from './setup.ts';
import { signatureOf } from './signature.ts';
import type { World } from './world.ts';

/** A reaction has this chance in the first steps of its signature. It then falls quadratically. */
const reaction = { chance: 0.7, steps: 3 };

/** A step is rare until its signature has occurred more often. */
const rareCount = 2;

/**
 * Of an episode. A reaction causes steps of new signatures, which could cause reactions without
 * end.
 */
const mostReactions = { probes: 6, others: 60 };

/** These bound the work of nodes that never stop sending, and of eager clients. */
const limits = { deliveriesPerStride: 2000, actionsPerBeat: 100, followUps: 20, planned: 100 };

/**
 * In election timeouts. Until an update succeeds, faults end after `hostile`, and the episode after
 * `eased`.
 */
const firstUpdate = { hostile: 6, eased: 20 };

/** An episode of any length expects this many moves at random times. */
const fewestMoves = 3;

export class Adversary implements Policy {
  readonly #world: World;
  readonly #profile: Profile;
  readonly #dice: Dice;
  readonly #plan: Plan;
  readonly #mail: Mail;
  readonly #means: Means;
  readonly #retries: Retries | undefined;
  readonly #replacement: Replacement | undefined;
  /** By signature: how often it has occurred. */
  readonly #counts = new Map<number, number>();
  readonly #rewinds = new Rewinds();
  readonly #syncing = new Set<WorldNode>();
  #reactions: {
    readonly move: Pick<Move, 'make'>;
    readonly target: WorldNode;
    readonly due: number;
  }[] = [];
  readonly #lengthMs: number;
  /** Undefined until an update has succeeded. */
  #endMs: number | undefined;
  /** Whether a probe has made the last move. */
  #isEnding = false;
  /** Whether clients have stopped too. Their updates can repair a node, by a new snapshot. */
  #isIdle = false;
  #deposeAtMs: number;
  #elections = 0;
  #progress = 0;
  #updates = 0;
  #deliveries = 0;
  #followUps = 0;
  readonly #left = { ...mostReactions };
  /** The length of the trace when this adversary took over. */
  readonly #firstAction: number;
  #pursuit: Pursuit | undefined;

  constructor(world: World, profile: Profile, seed: number, lengthMs: number) {
    this.#world = world;
    this.#profile = profile;
    this.#dice = new Dice(mix(seed, 1));
    this.#plan = new Plan(world, this.#dice);
    this.#mail = new Mail(world, profile, this.#dice);
    this.#means = { plan: this.#plan, mail: this.#mail, requests: new Requests(world, this.#dice) };
    this.#retries = world.own && new Retries(this.#means, world.own);
    this.#replacement = world.setup.episode.replaces && new Replacement(this.#means);
    this.#lengthMs = lengthMs;
    this.#deposeAtMs = 4 * world.setup.electionTimeoutMs;
    this.#firstAction = world.trace.length;
  }

  /** Takes over an episode at a lead, and ends it with a `Pursuit`. */
  pursue(culprit: string | undefined): void {
    this.#pursuit = new Pursuit(this.#means, culprit);
    this.#endMs = Infinity;
    this.#duePursuit();
    this.follow(undefined);
  }

  /** Whether a calm phase should follow. */
  get endsCalm(): boolean {
    return this.#isEnding || this.#profile.endsCalm || this.#profile.scalesDown;
  }

  next(): Action | undefined {
    const plan = this.#plan;
    if (plan.length === 0) this.#duePursuit()?.beforeDelivery();
    while (plan.length === 0) if (!this.#planDelivery() && !this.#planStride()) return undefined;
    return plan.take();
  }

  /** Returns the pursuit once it has begun, which then makes all moves and requests. */
  #duePursuit(): Pursuit | undefined {
    const pursuit = this.#pursuit;
    if (pursuit === undefined || this.#world.elapsedMs < pursuit.startMs) return undefined;
    [this.#mail.isEased, this.#isIdle] = [true, true];
    return pursuit;
  }

  react(action: Action, effects: readonly Effect[]): void {
    if (this.#mail.isEased || this.#isEnding || this.#plan.length > limits.planned) return;
    if (this.#retries?.isAtClient(action) || this.#replacement?.needsCalm) return;
    const only = 'node' in action ? this.#world.nodeOf(action.node) : undefined;
    if (only) this.#reactAt(only, action, effects);
    else for (const node of this.#world.nodes) this.#reactAt(node, action, effects);
  }

  follow(action: Action | undefined): void {
    const world = this.#world;
    const plan = this.#plan;
    const mail = this.#mail;
    for (const message of world.outbox) mail.post(message);
    world.outbox.length = 0;
    this.#retries?.follow(action, !mail.isEased && !this.#isEnding);
    if (action?.do === 'heal') mail.flush();
    if (action?.do === 'time') mail.release();
    if (this.#profile.scalesDown && world.membership.hasRequests) this.#decommission();
    // Another election would reset what the leader knows of the new machine.
    if (this.#replacement?.follow() && this.#dice.chance(0.6)) this.#endAfter(beatsPerTimeout);
    if (this.#reactions.length > 0) this.#makeDueMoves();
    const isQueuing = action !== undefined && 'queued' in action;
    for (const node of world.nodes) {
      if (node.awaitsSync && !this.#syncing.has(node)) this.#planSync(node);
      const hasInput = node.queued.length > 0 && node.isRunning && !isQueuing && plan.length === 0;
      // A node may answer each message to itself with another.
      if (hasInput && ++this.#deliveries < limits.deliveriesPerStride) plan.act('step', node);
    }
    const progress = world.clients.updates + world.elections;
    if (progress > this.#progress) this.#followProgress(action);
    this.#progress = progress;
    this.#updates = world.clients.updates;
  }

  /** A node goes as soon as it may, when the members may not know that its removal is committed. */
  #decommission(): void {
    const plan = this.#plan;
    if (plan.length > 0 || this.#isEnding || !decommission(plan)) return;
    // A quorum has become smaller only if the number of voters was even.
    const chance = plan.nodes.length % 2 === 0 ? 0.8 : 0.1;
    if (blackout.isPossible(this.#world.setup) && this.#dice.chance(chance))
      this.#probe(blackout, this.#dice.pick(plan.nodes), undefined);
  }

  #planDelivery(): boolean {
    if (this.#retries && this.#dice.chance(0.3) && this.#retries.planNext()) return true;
    const item = ++this.#deliveries < limits.deliveriesPerStride ? this.#mail.take() : undefined;
    if (item === undefined) return this.#retries?.planNext() ?? false;
    if (item instanceof WorldNode) {
      this.#syncing.delete(item);
      this.#plan.act('sync', item);
    } else {
      const isQueued = this.#dice.chance(this.#profile.batching) && this.#mail.hasMoreFor(item.to);
      this.#plan.deliver(item, isQueued);
    }
    return true;
  }

  #planSync(node: WorldNode): void {
    const isSlow = !this.#mail.isEased && this.#dice.chance(0.3);
    const beats = this.#hasSlowDisk(node) ? beatsPerTimeout : isSlow ? this.#profile.syncBeats : 0;
    this.#syncing.add(node);
    this.#mail.postSync(node, beats * this.#dice.fraction());
  }

  #hasSlowDisk(node: WorldNode): boolean {
    for (const { spec, nodes } of this.#world.faults.values())
      if (spec.kind === 'disk' && nodes.includes(node)) return true;
    return false;
  }

  /** Lets time pass, and plans what happens meanwhile. Returns false at the end of the episode. */
  #planStride(): boolean {
    const world = this.#world;
    const plan = this.#plan;
    this.#deliveries = 0;
    this.#followUps = 0;
    const pursuit = this.#duePursuit();
    if (pursuit) return !this.#hasTooManyActions() && pursuit.advance();
    if (this.#isOver()) return false;
    const beats = this.#strideBeats();
    plan.pass(beats);
    plan.healDue(world.elapsedMs + beats * plan.beatMs);
    const needsCalm = this.#retries?.needsCalm || this.#replacement?.needsCalm;
    if (!this.#mail.isEased && !this.#isEnding && !needsCalm) this.#planMoves(beats);
    if (!this.#isEnding) this.#replacement?.advance();
    if (!this.#isIdle) this.#planRequests(beats);
    return true;
  }

  /** A node that is slow to serve gets time without faults, until its first update succeeds. */
  #isOver(): boolean {
    const { elapsedMs, clients, setup } = this.#world;
    const timeouts = elapsedMs / setup.electionTimeoutMs;
    if (clients.updates > 0) this.#endMs ??= elapsedMs + this.#lengthMs;
    const hostile = Math.min(firstUpdate.hostile, this.#lengthMs / setup.electionTimeoutMs / 2);
    const isEased = this.#endMs === undefined && timeouts >= hostile;
    if (isEased && !this.#mail.isEased) this.#plan.healAll();
    this.#mail.isEased = isEased;
    if (this.#hasTooManyActions()) return true;
    return this.#endMs === undefined ? timeouts > firstUpdate.eased : elapsedMs >= this.#endMs;
  }

  #hasTooManyActions(): boolean {
    const { trace, setup } = this.#world;
    const beats = (this.#lengthMs + 2 * setup.electionTimeoutMs) / this.#plan.beatMs;
    return trace.length - this.#firstAction > limits.actionsPerBeat * beats;
  }

  /** Nodes with timers may wait for several in a row, each of which takes a stride. */
  #strideBeats(): number {
    const stride = this.#mail.isEased ? Math.min(2, this.#profile.stride) : this.#profile.stride;
    return this.#world.hasTimers ? Math.max(0.5, stride / 2) : stride;
  }

  #planMoves(beats: number): void {
    const plan = this.#plan;
    const dice = this.#dice;
    const { moveRate, operatorRate, tenure } = this.#profile;
    if (dice.chance(Math.max(moveRate, (fewestMoves * plan.beatMs) / this.#lengthMs) * beats)) {
      const target = dice.pick(dice.chance(0.5) ? plan.servers : plan.nodes);
      this.#moveAt(dice.fraction())?.make(this.#means, target);
    }
    if (tenure > 0) this.#depose(this.#world.elapsedMs + beats * plan.beatMs);
    if (dice.chance(operatorRate * beats)) operate(plan, dice.pick(plan.nodes));
    if (this.#world.membership.leaving.size > 0 && dice.chance(0.05 * beats)) decommission(plan);
  }

  /** A settled cluster shows nothing new, and neither does one that elects nobody. */
  #depose(nowMs: number): void {
    const { elections, latestLeader, setup } = this.#world;
    const dice = this.#dice;
    const { tenure, depositions, leftovers } = this.#profile;
    if (elections > this.#elections)
      this.#deposeAtMs = nowMs + 2 * tenure * dice.fraction() ** 2 * this.#plan.beatMs;
    this.#elections = elections;
    if (nowMs < this.#deposeAtMs || depositions.length === 0) return;
    this.#deposeAtMs = nowMs + 4 * setup.electionTimeoutMs;
    const target = latestLeader?.role === 'leader' ? latestLeader : dice.pick(this.#plan.nodes);
    dice.pick(depositions).make(this.#means, target);
    for (const move of leftovers) if (dice.chance(0.6)) move.make(this.#means, target);
  }

  /** While no node leads, requests are only refused. */
  #planRequests(beats: number): void {
    const { elections, setup } = this.#world;
    const plan = this.#plan;
    const dice = this.#dice;
    const { servers } = plan;
    const isFutile = elections > 0 && servers[0]?.role !== 'leader' && !setup.isLeaderless;
    const expected = (setup.rate * beats * plan.beatMs) / 1000;
    const { requests } = this.#means;
    const due = isFutile ? 0 : Math.min(requests.backlog, Math.ceil(beats * backlogPerBeat));
    requests.backlog -= due;
    for (let left = due; left > 0; left -= 1) plan.invoke(dice.pick(servers), requests.update());
    for (let left = expected * (isFutile ? 0.1 : 1); dice.chance(left); left -= 1) {
      plan.invoke(dice.pick(dice.chance(0.9) ? servers : plan.nodes), requests.any());
      if (setup.isLeaderless && dice.chance(this.#profile.eagerness))
        plan.invoke(dice.pick(servers), requests.update());
    }
  }

  /** Clients answer progress with further requests, also at the other nodes that claim to lead. */
  #followProgress(action: Action | undefined): void {
    const plan = this.#plan;
    const dice = this.#dice;
    const { requests } = this.#means;
    const { clients, nodes } = this.#world;
    if (this.#isIdle || ++this.#followUps >= limits.followUps) return;
    const node = action && 'node' in action ? this.#world.nodeOf(action.node) : undefined;
    const rivals = nodes.filter((one) => one !== node && one.role === 'leader');
    const isUpdate = clients.updates > this.#updates;
    if (isUpdate && dice.chance(0.5))
      for (const rival of rivals) plan.invoke(rival, readOf(this.#world, clients.updatedKey));
    if (isUpdate && this.#profile.scalesDown && !this.#isEnding && dice.chance(0.6))
      scaleDown(plan);
    const isUrgent = clients.updates === 0 || (rivals.length > 0 && !isUpdate);
    if (!dice.chance(isUrgent ? 0.85 : this.#profile.eagerness)) return;
    plan.invoke(node ?? dice.pick(plan.servers), requests.update());
    if (dice.chance(0.3)) plan.invoke(dice.pick(plan.servers), requests.read());
  }

  #reactAt(node: WorldNode, action: Action, effects: readonly Effect[]): void {
    const dice = this.#dice;
    const { key, reactions, restarts } = this.#profile;
    const sender = action.do === 'deliver' ? this.#world.nodeOf(action.from) : undefined;
    if (this.#world.faults.size > 0 && this.#hasSlowDisk(node)) action.holds ??= [node.name, 1];
    if (sender && sender !== node && restarts > 0 && dice.chance(restarts)) this.#restart(node);
    const signature = signatureOf(action, effects, node, this.#world, this.#rewinds);
    const bits = mix(key, signature);
    if (signature === 0) return;
    const count = (this.#counts.get(signature) ?? 0) + 1;
    this.#counts.set(signature, count);
    if (count <= rareCount && this.#probeAt(node, sender, effects)) return;
    if (unit(bits) >= reactions) return;
    if (!dice.chance(reaction.chance * Math.min(1, reaction.steps / count) ** 2)) return;
    // The signature mostly decides the move, its target and its delay, so that they recur.
    const move = this.#moveAt(dice.chance(0.7) ? unit(mix(bits, 1)) : dice.fraction());
    if (move === undefined || --this.#left.others < 0) return;
    const isWrite = (one: Effect): boolean => one.type === 'write' && one.node === node.name;
    const writes = move.interruptsWrite ? effects.filter(isWrite).length : 0;
    if (writes > 0) action.holds = [node.name, 1 + dice.below(writes)];
    const target = writes > 0 ? node : this.#targetOf(unit(mix(bits, 2)), node, sender);
    const lag = writes > 0 || unit(mix(bits, 3)) < 0.6 ? 0 : Math.floor(dice.between(1, 12));
    this.#reactions.push({ move, target, due: this.#world.trace.length + lag });
  }

  /** A node with a request would lose that too. What a node forgets matters most at a bridge. */
  #restart(node: WorldNode): void {
    const { clients, faults, setup } = this.#world;
    if (clients.waitsFor(node)) return;
    if (faults.size === 0 && canPartition(setup) && this.#dice.chance(0.3))
      bridge(this.#means, node);
    this.#plan.inject(crashOf(this.#plan), [node], 0);
  }

  /** Returns whether it probes this step, which is a rare one. */
  #probeAt(node: WorldNode, sender: WorldNode | undefined, effects: readonly Effect[]): boolean {
    const world = this.#world;
    const { probe } =
      this.#profile.probes.find(
        (one) => one.probe.applies(world, node, effects, sender) && this.#dice.chance(one.chance),
      ) ?? {};
    if (probe === undefined || --this.#left.probes < 0) return false;
    this.#probe(probe, node, sender);
    return true;
  }

  #probe(
    probe: Pick<Probe, 'endsAfter' | 'lag' | 'make'>,
    node: WorldNode,
    sender: WorldNode | undefined,
  ): void {
    const world = this.#world;
    if (probe.endsAfter !== undefined) this.#endAfter(probe.endsAfter);
    const move = { make: (means: Means) => probe.make(means, node, sender) };
    this.#reactions.push({
      move,
      target: node,
      due: world.trace.length + (probe.lag ?? 0) * world.nodes.length,
    });
  }

  #endAfter(beats: number): void {
    [this.#isEnding, this.#reactions] = [true, []];
    this.#isIdle = this.#dice.chance(0.7);
    this.#endMs = this.#world.elapsedMs + beats * this.#plan.beatMs;
  }

  /** The node itself, the sender of its message, or a leader. */
  #targetOf(choice: number, node: WorldNode, sender = node): WorldNode {
    if (choice >= 0.8) return this.#dice.pick(this.#plan.servers);
    return choice >= 0.6 ? sender : node;
  }

  #moveAt(share: number): Move | undefined {
    const { moves } = this.#profile;
    const weight = share * (moves.at(-1)?.upTo ?? 0);
    return moves.find(({ upTo }) => upTo >= weight)?.move;
  }

  #makeDueMoves(): void {
    const { length } = this.#world.trace;
    const due = this.#reactions.filter((one) => one.due <= length);
    this.#reactions = this.#reactions.filter((one) => one.due > length);
    for (const { move, target } of due) move.make(this.#means, target);
  }
}
