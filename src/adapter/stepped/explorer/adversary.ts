/**
 * The adversary chooses the actions of a new episode: which message arrives next, when time passes,
 * and which faults and requests occur. It knows the contract of stepped nodes, but nothing about
 * their protocol. Its rates come from the episode's `Profile`.
 *
 * Time passes in strides of half a beat to six beats, and a beat is a tenth of an election timeout.
 * Between two strides, the adversary delivers the messages that are due.
 *
 * It makes moves, such as "isolate that node" or "read at every leader", at random times, after
 * each election, and as reactions to steps. Each episode maps some step kinds (see `step-kind.ts`)
 * to a move. A reaction becomes less likely as its step kind recurs, so a rare kind of step gets
 * about as many moves as a common one. The first steps of a kind may instead be followed by a
 * probe, which is a fixed sequence of faults.
 */

import { mix, unit } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import { ActionQueue } from './action-queue.ts';
import { bridge, canPartition, crashOf, type Move, type MoveContext } from './moves.ts';
import { EpisodeNode } from './node.ts';
import { decommission, operate, scaleDown } from './operator.ts';
import { PendingMessages } from './pending-messages.ts';
import type { Policy } from './policy.ts';
import { blackout, type Probe } from './probes.ts';
import type { Profile } from './profile.ts';
import { Pursuit } from './pursuit.ts';
import { Replacement } from './replacement.ts';
import { backlogPerBeat, Requests, readOf } from './requests.ts';
import { Retries } from './retries.ts';
import { Rewinds } from './rewinds.ts';
import { Rng } from './rng.ts';
import { beatsPerTimeout } from './setup.ts';
import type { EpisodeState } from './state.ts';
import { stepKindOf } from './step-kind.ts';

/**
 * A reaction is made with probability `chance` at the first `steps` steps of its kind. The
 * probability then falls quadratically.
 */
const reaction = { chance: 0.7, steps: 3 };

/** The first this many steps of each kind count as rare, and may trigger a probe. */
const rareStepCount = 2;

/**
 * The maximum numbers of probes and of other reactions in an episode. A reaction causes steps of
 * new kinds, which could otherwise cause further reactions without end.
 */
const mostReactions = { probes: 6, others: 60 };

/**
 * These limits bound the cost of an episode whose nodes never stop sending, or whose clients follow
 * every success with another request.
 */
const limits = { deliveriesPerStride: 2000, actionsPerBeat: 100, followUps: 20, planned: 100 };

/**
 * The deadlines for the first successful update, in election timeouts. If no update has succeeded
 * by `suspendFaults`, faults are suspended. If none has succeeded by `endEpisode`, the episode
 * ends.
 */
const firstUpdateDeadlines = { suspendFaults: 6, endEpisode: 20 };

/** The minimum expected number of moves at random times, however short the episode is. */
const fewestMoves = 3;

export class Adversary implements Policy {
  readonly #state: EpisodeState;
  readonly #profile: Profile;
  readonly #rng: Rng;
  readonly #queue: ActionQueue;
  readonly #messages: PendingMessages;
  readonly #context: MoveContext;
  readonly #retries: Retries | undefined;
  readonly #replacement: Replacement | undefined;
  /** How many steps of each kind have occurred. */
  readonly #stepKindCounts = new Map<number, number>();
  readonly #rewinds = new Rewinds();
  readonly #syncing = new Set<EpisodeNode>();
  #reactions: {
    readonly move: Pick<Move, 'make'>;
    readonly target: EpisodeNode;
    readonly due: number;
  }[] = [];
  readonly #lengthMs: number;
  /** The time at which the episode ends. It is undefined until the first update has succeeded. */
  #endMs: number | undefined;
  /** Whether the last fault has been planned, by a probe or after a machine's replacement. */
  #isEnding = false;
  /**
   * Whether clients have stopped sending requests. Further updates could hide a bug, because they
   * cause a new snapshot, which repairs a stuck node.
   */
  #areClientsIdle = false;
  #deposeAtMs: number;
  #elections = 0;
  #progress = 0;
  #updates = 0;
  #deliveriesInStride = 0;
  #followUpsInStride = 0;
  readonly #reactionsLeft = { ...mostReactions };
  /** The length of the trace when this adversary took over the episode. */
  readonly #initialTraceLength: number;
  #pursuit: Pursuit | undefined;

  constructor(state: EpisodeState, profile: Profile, seed: number, lengthMs: number) {
    this.#state = state;
    this.#profile = profile;
    this.#rng = new Rng(mix(seed, 1));
    this.#queue = new ActionQueue(state, this.#rng);
    this.#messages = new PendingMessages(state, profile, this.#rng);
    this.#context = {
      queue: this.#queue,
      messages: this.#messages,
      requests: new Requests(state, this.#rng),
    };
    this.#retries = state.own && new Retries(this.#context, state.own);
    this.#replacement = state.setup.episode.replaces && new Replacement(this.#context);
    this.#lengthMs = lengthMs;
    this.#deposeAtMs = 4 * state.setup.electionTimeoutMs;
    this.#initialTraceLength = state.trace.length;
  }

  /**
   * Takes over an episode in which the node `culprit` has violated a protocol rule without visible
   * harm, and ends it with a `Pursuit`: forced elections that try to cause that harm.
   */
  pursue(culprit: string | undefined): void {
    this.#pursuit = new Pursuit(this.#context, culprit);
    this.#endMs = Infinity;
    this.#duePursuit();
    this.follow(undefined);
  }

  /** Whether a `FaultFreePhase` should follow this adversary's actions. */
  get endsCalm(): boolean {
    return this.#isEnding || this.#profile.endsCalm || this.#profile.scalesDown;
  }

  next(): Action | undefined {
    const queue = this.#queue;
    if (queue.length === 0) this.#duePursuit()?.beforeDelivery();
    while (queue.length === 0) if (!this.#planDelivery() && !this.#planStride()) return undefined;
    return queue.take();
  }

  /**
   * Returns the pursuit if its start time has come. From then on the pursuit makes all moves and
   * requests, so the adversary stops making its own.
   */
  #duePursuit(): Pursuit | undefined {
    const pursuit = this.#pursuit;
    if (pursuit === undefined || this.#state.elapsedMs < pursuit.startMs) return undefined;
    [this.#messages.areFaultsSuspended, this.#areClientsIdle] = [true, true];
    return pursuit;
  }

  react(action: Action, effects: readonly Effect[]): void {
    if (this.#messages.areFaultsSuspended || this.#isEnding || this.#queue.length > limits.planned)
      return;
    if (this.#retries?.isAtClient(action) || this.#replacement?.postponesMoves) return;
    const only = 'node' in action ? this.#state.nodeOf(action.node) : undefined;
    if (only) this.#reactAt(only, action, effects);
    else for (const node of this.#state.nodes) this.#reactAt(node, action, effects);
  }

  follow(action: Action | undefined): void {
    const state = this.#state;
    const queue = this.#queue;
    const messages = this.#messages;
    for (const message of state.outbox) messages.post(message);
    state.outbox.length = 0;
    this.#retries?.follow(action, !messages.areFaultsSuspended && !this.#isEnding);
    if (action?.do === 'heal') messages.flush();
    if (action?.do === 'time') messages.release();
    if (this.#profile.scalesDown && state.membership.hasRequests) this.#decommission();
    // The episode often ends soon after a replacement, because another election would reset what
    // the leader knows about the new machine.
    if (this.#replacement?.follow() && this.#rng.chance(0.6)) this.#endAfter(beatsPerTimeout);
    if (this.#reactions.length > 0) this.#makeDueMoves();
    const isQueuing = action !== undefined && 'queued' in action;
    for (const node of state.nodes) {
      if (node.awaitsSync && !this.#syncing.has(node)) this.#planSync(node);
      const hasInput = node.queued.length > 0 && node.isRunning && !isQueuing && queue.length === 0;
      // The steps are limited, because a node may respond to each message to itself with another.
      if (hasInput && ++this.#deliveriesInStride < limits.deliveriesPerStride)
        queue.act('step', node);
    }
    const progress = state.clients.updates + state.elections;
    if (progress > this.#progress) this.#followProgress(action);
    this.#progress = progress;
    this.#updates = state.clients.updates;
  }

  /**
   * Stops a removed node as early as is legal, when the remaining members may not yet know that its
   * removal is committed. All remaining nodes may then restart together.
   */
  #decommission(): void {
    const queue = this.#queue;
    if (queue.length > 0 || this.#isEnding || !decommission(queue)) return;
    // The removal has made the quorum smaller only if the number of voters was even.
    const chance = queue.nodes.length % 2 === 0 ? 0.8 : 0.1;
    if (blackout.isPossible(this.#state.setup) && this.#rng.chance(chance))
      this.#scheduleProbe(blackout, this.#rng.pick(queue.nodes), undefined);
  }

  /** Plans the next delivery or disk sync that is due now. Returns false if none is due. */
  #planDelivery(): boolean {
    if (this.#retries && this.#rng.chance(0.3) && this.#retries.planNext()) return true;
    const item =
      ++this.#deliveriesInStride < limits.deliveriesPerStride ? this.#messages.take() : undefined;
    if (item === undefined) return this.#retries?.planNext() ?? false;
    if (item instanceof EpisodeNode) {
      this.#syncing.delete(item);
      this.#queue.act('sync', item);
    } else {
      const isQueued =
        this.#rng.chance(this.#profile.batching) && this.#messages.hasMoreFor(item.to);
      this.#queue.deliver(item, isQueued);
    }
    return true;
  }

  #planSync(node: EpisodeNode): void {
    const isSlow = !this.#messages.areFaultsSuspended && this.#rng.chance(0.3);
    const beats = this.#hasSlowDisk(node) ? beatsPerTimeout : isSlow ? this.#profile.syncBeats : 0;
    this.#syncing.add(node);
    this.#messages.postSync(node, beats * this.#rng.fraction());
  }

  #hasSlowDisk(node: EpisodeNode): boolean {
    for (const { spec, nodes } of this.#state.faults.values())
      if (spec.kind === 'disk' && nodes.includes(node)) return true;
    return false;
  }

  /**
   * Plans a stride: the time advances, expired faults heal, and new moves and requests are made.
   * Returns false at the end of the episode.
   */
  #planStride(): boolean {
    const state = this.#state;
    const queue = this.#queue;
    this.#deliveriesInStride = 0;
    this.#followUpsInStride = 0;
    const pursuit = this.#duePursuit();
    if (pursuit) return !this.#hasTooManyActions() && pursuit.advance();
    if (this.#isOver()) return false;
    const beats = this.#strideBeats();
    queue.pass(beats);
    queue.healDue(state.elapsedMs + beats * queue.beatMs);
    const postponesMoves = this.#retries?.postponesMoves || this.#replacement?.postponesMoves;
    if (!this.#messages.areFaultsSuspended && !this.#isEnding && !postponesMoves)
      this.#planMoves(beats);
    if (!this.#isEnding) this.#replacement?.advance();
    if (!this.#areClientsIdle) this.#planRequests(beats);
    return true;
  }

  /**
   * Returns whether the episode has ended. If the cluster is slow to serve its first update, this
   * method also suspends the faults until that update succeeds.
   */
  #isOver(): boolean {
    const { elapsedMs, clients, setup } = this.#state;
    const timeouts = elapsedMs / setup.electionTimeoutMs;
    if (clients.updates > 0) this.#endMs ??= elapsedMs + this.#lengthMs;
    const suspendAfter = Math.min(
      firstUpdateDeadlines.suspendFaults,
      this.#lengthMs / setup.electionTimeoutMs / 2,
    );
    const areFaultsSuspended = this.#endMs === undefined && timeouts >= suspendAfter;
    if (areFaultsSuspended && !this.#messages.areFaultsSuspended) this.#queue.healAll();
    this.#messages.areFaultsSuspended = areFaultsSuspended;
    if (this.#hasTooManyActions()) return true;
    return this.#endMs === undefined
      ? timeouts > firstUpdateDeadlines.endEpisode
      : elapsedMs >= this.#endMs;
  }

  #hasTooManyActions(): boolean {
    const { trace, setup } = this.#state;
    const beats = (this.#lengthMs + 2 * setup.electionTimeoutMs) / this.#queue.beatMs;
    return trace.length - this.#initialTraceLength > limits.actionsPerBeat * beats;
  }

  /**
   * Returns the length of the next stride in beats. Nodes with timers get shorter strides, because
   * they may wait for several timers in a row, and each of those takes a whole stride.
   */
  #strideBeats(): number {
    const stride = this.#messages.areFaultsSuspended
      ? Math.min(2, this.#profile.stride)
      : this.#profile.stride;
    return this.#state.hasTimers ? Math.max(0.5, stride / 2) : stride;
  }

  #planMoves(beats: number): void {
    const queue = this.#queue;
    const rng = this.#rng;
    const { moveRate, operatorRate, tenure } = this.#profile;
    const movesPerBeat = Math.max(moveRate, (fewestMoves * queue.beatMs) / this.#lengthMs);
    if (rng.chance(movesPerBeat * beats)) {
      const target = rng.pick(rng.chance(0.5) ? queue.servers : queue.nodes);
      this.#moveByWeight(rng.fraction())?.make(this.#context, target);
    }
    if (tenure > 0) this.#depose(this.#state.elapsedMs + beats * queue.beatMs);
    if (rng.chance(operatorRate * beats)) operate(queue, rng.pick(queue.nodes));
    if (this.#state.membership.leaving.size > 0 && rng.chance(0.05 * beats)) decommission(queue);
  }

  /**
   * Deposes the leader after a random time with a scale of `profile.tenure` beats, or disturbs a
   * random node after four election timeouts without an election. A cluster reaches few new states
   * while it keeps the same leader, or stays without one.
   */
  #depose(nowMs: number): void {
    const { elections, latestLeader, setup } = this.#state;
    const rng = this.#rng;
    const { tenure, depositions, leftovers } = this.#profile;
    if (elections > this.#elections)
      this.#deposeAtMs = nowMs + 2 * tenure * rng.fraction() ** 2 * this.#queue.beatMs;
    this.#elections = elections;
    if (nowMs < this.#deposeAtMs || depositions.length === 0) return;
    this.#deposeAtMs = nowMs + 4 * setup.electionTimeoutMs;
    const target = latestLeader?.role === 'leader' ? latestLeader : rng.pick(this.#queue.nodes);
    rng.pick(depositions).make(this.#context, target);
    for (const move of leftovers) if (rng.chance(0.6)) move.make(this.#context, target);
  }

  /**
   * Plans the client requests of a stride. Few are sent while the cluster has lost its leader,
   * because the nodes would only refuse them.
   */
  #planRequests(beats: number): void {
    const { elections, setup } = this.#state;
    const queue = this.#queue;
    const rng = this.#rng;
    const { servers } = queue;
    const hasLostLeader = elections > 0 && servers[0]?.role !== 'leader' && !setup.isLeaderless;
    const expected = (setup.rate * beats * queue.beatMs) / 1000;
    const { requests } = this.#context;
    const due = hasLostLeader ? 0 : Math.min(requests.backlog, Math.ceil(beats * backlogPerBeat));
    requests.backlog -= due;
    for (let left = due; left > 0; left -= 1) queue.invoke(rng.pick(servers), requests.update());
    for (let left = expected * (hasLostLeader ? 0.1 : 1); rng.chance(left); left -= 1) {
      queue.invoke(rng.pick(rng.chance(0.9) ? servers : queue.nodes), requests.any());
      if (setup.isLeaderless && rng.chance(this.#profile.eagerness))
        queue.invoke(rng.pick(servers), requests.update());
    }
  }

  /**
   * Sends further requests after an election or an acknowledged update. After an update, other
   * nodes that still claim to lead may get a read, which would expose a stale value.
   */
  #followProgress(action: Action | undefined): void {
    const queue = this.#queue;
    const rng = this.#rng;
    const { requests } = this.#context;
    const { clients, nodes } = this.#state;
    if (this.#areClientsIdle || ++this.#followUpsInStride >= limits.followUps) return;
    const node = action && 'node' in action ? this.#state.nodeOf(action.node) : undefined;
    const otherLeaders = nodes.filter((one) => one !== node && one.role === 'leader');
    const isUpdate = clients.updates > this.#updates;
    if (isUpdate && rng.chance(0.5))
      for (const otherLeader of otherLeaders)
        queue.invoke(otherLeader, readOf(this.#state, clients.updatedKey));
    if (isUpdate && this.#profile.scalesDown && !this.#isEnding && rng.chance(0.6))
      scaleDown(queue);
    const needsUpdate = clients.updates === 0 || (otherLeaders.length > 0 && !isUpdate);
    if (!rng.chance(needsUpdate ? 0.85 : this.#profile.eagerness)) return;
    queue.invoke(node ?? rng.pick(queue.servers), requests.update());
    if (rng.chance(0.3)) queue.invoke(rng.pick(queue.servers), requests.read());
  }

  /** Decides whether a probe or a move follows the step that `node` has just taken. */
  #reactAt(node: EpisodeNode, action: Action, effects: readonly Effect[]): void {
    const rng = this.#rng;
    const { key, reactions, restarts } = this.#profile;
    const sender = action.do === 'deliver' ? this.#state.nodeOf(action.from) : undefined;
    if (this.#state.faults.size > 0 && this.#hasSlowDisk(node)) action.holds ??= [node.name, 1];
    if (sender && sender !== node && restarts > 0 && rng.chance(restarts)) this.#restart(node);
    const stepKind = stepKindOf(action, effects, node, this.#state, this.#rewinds);
    if (stepKind === 0) return;
    // This hash decides whether this kind of step has a reaction in this episode, and which one.
    const kindHash = mix(key, stepKind);
    const count = (this.#stepKindCounts.get(stepKind) ?? 0) + 1;
    this.#stepKindCounts.set(stepKind, count);
    if (count <= rareStepCount && this.#tryProbe(node, sender, effects)) return;
    if (unit(kindHash) >= reactions) return;
    const rarity = Math.min(1, reaction.steps / count) ** 2;
    if (!rng.chance(reaction.chance * rarity)) return;
    // The step kind mostly determines the move, its target and its delay, so that the same reaction
    // recurs within an episode.
    const move = this.#moveByWeight(rng.chance(0.7) ? unit(mix(kindHash, 1)) : rng.fraction());
    if (move === undefined || --this.#reactionsLeft.others < 0) return;
    const isWrite = (one: Effect): boolean => one.type === 'write' && one.node === node.name;
    const writes = move.interruptsWrite ? effects.filter(isWrite).length : 0;
    // `holds` keeps one of the step's writes from becoming durable before the move.
    if (writes > 0) action.holds = [node.name, 1 + rng.below(writes)];
    const target = writes > 0 ? node : this.#targetOf(unit(mix(kindHash, 2)), node, sender);
    const lag = writes > 0 || unit(mix(kindHash, 3)) < 0.6 ? 0 : Math.floor(rng.between(1, 12));
    this.#reactions.push({ move, target, due: this.#state.trace.length + lag });
  }

  /**
   * Restarts the node, unless it has a pending request, which the restart would lose too. Sometimes
   * a partition first makes the node the only one that two quorums share, because a forgotten vote
   * or entry then does the most harm.
   */
  #restart(node: EpisodeNode): void {
    const { clients, faults, setup } = this.#state;
    if (clients.waitsFor(node)) return;
    if (faults.size === 0 && canPartition(setup) && this.#rng.chance(0.3))
      bridge(this.#context, node);
    this.#queue.inject(crashOf(this.#queue), [node], 0);
  }

  /**
   * Schedules one of the episode's probes for a rare step, if one applies. Returns whether it did.
   */
  #tryProbe(
    node: EpisodeNode,
    sender: EpisodeNode | undefined,
    effects: readonly Effect[],
  ): boolean {
    const state = this.#state;
    const { probe } =
      this.#profile.probes.find(
        (one) => one.probe.applies(state, node, effects, sender) && this.#rng.chance(one.chance),
      ) ?? {};
    if (probe === undefined || --this.#reactionsLeft.probes < 0) return false;
    this.#scheduleProbe(probe, node, sender);
    return true;
  }

  #scheduleProbe(
    probe: Pick<Probe, 'endsAfter' | 'lag' | 'make'>,
    node: EpisodeNode,
    sender: EpisodeNode | undefined,
  ): void {
    const state = this.#state;
    if (probe.endsAfter !== undefined) this.#endAfter(probe.endsAfter);
    const move = { make: (context: MoveContext) => probe.make(context, node, sender) };
    this.#reactions.push({
      move,
      target: node,
      due: state.trace.length + (probe.lag ?? 0) * state.nodes.length,
    });
  }

  /** Stops making moves, and ends the episode after `beats`. */
  #endAfter(beats: number): void {
    [this.#isEnding, this.#reactions] = [true, []];
    this.#areClientsIdle = this.#rng.chance(0.7);
    this.#endMs = this.#state.elapsedMs + beats * this.#queue.beatMs;
  }

  /**
   * Maps `choice`, in [0, 1), to a move's target: the node, the sender of its message, or a leader.
   */
  #targetOf(choice: number, node: EpisodeNode, sender = node): EpisodeNode {
    if (choice >= 0.8) return this.#rng.pick(this.#queue.servers);
    return choice >= 0.6 ? sender : node;
  }

  /** Maps `share`, in [0, 1), to one of the episode's moves, in proportion to their weights. */
  #moveByWeight(share: number): Move | undefined {
    const { moves } = this.#profile;
    const weight = share * (moves.at(-1)?.upTo ?? 0);
    return moves.find(({ upTo }) => upTo >= weight)?.move;
  }

  #makeDueMoves(): void {
    const { length } = this.#state.trace;
    const due = this.#reactions.filter((one) => one.due <= length);
    this.#reactions = this.#reactions.filter((one) => one.due > length);
    for (const { move, target } of due) move.make(this.#context, target);
  }
}
