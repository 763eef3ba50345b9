/**
 * `EpisodeState` executes the actions of an episode, and makes no choices of its own. `begin` turns
 * an action into the inputs of a step, and `perform` carries out the effects with which the program
 * responds.
 *
 * It skips any action that is impossible, or that a correct cluster need not tolerate. So every
 * subsequence of an episode is a legal execution, and shrinking needs no generator.
 *
 * The actions are defined in `src/system-kind/episode.ts`. A beat is a tenth of an election
 * timeout.
 */

import type { Workload } from '#workloads/workload';
import { mix } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import { Mistake } from '../../mistakes.ts';
import { isClientName } from '../clients/contract.ts';
import { commonStartMs } from '../clock.ts';
import { contractVersion, type Effect, type Input } from '../contract.ts';
import { type RoleReader, roleReaderFor } from '../sent-roles.ts';
import { sourcesOf } from '../sources.ts';
import { Clients } from './clients.ts';
import { canAffect, cutsOf, type Fault, unsyncedIn } from './faults.ts';
import { Links } from './links.ts';
import { Membership } from './membership.ts';
import { EpisodeClient, EpisodeNode, isMessage, type Message, type Write } from './node.ts';
import type { Observer, OperatorAction } from './observer.ts';
import { OwnClients } from './own-clients.ts';
import { beatMsOf, type Setup } from './setup.ts';

type ActionOf<Kind> = Extract<Action, { do: Kind }>;

/**
 * An action advances the time by `1 / actionsPerBeat` of a beat, so that a report can show the
 * order of actions.
 */
const actionsPerBeat = 100;

const noInputs: readonly Input[] = [];

export class EpisodeState {
  readonly setup: Setup;
  /** The initial members, and then the nodes that may join. */
  readonly nodes: readonly EpisodeNode[];
  readonly links: Links;
  readonly clients: Clients;
  /** The program's own clients, if it has any. All operations then go through them. */
  readonly own: OwnClients | undefined;
  readonly membership: Membership;
  readonly faults = new Map<number, Fault>();
  /** The actions that were not skipped. */
  readonly trace: Action[] = [];
  /** The sent messages that the policy has not taken yet. */
  readonly outbox: Message[] = [];
  /**
   * The sum of all `time` actions. Ticks depend only on this sum, so removing other actions does
   * not move a tick.
   */
  elapsedMs = 0;
  /** The time of the latest action. It is up to about one beat ahead of `elapsedMs`. */
  nowNs = 0;
  inputs = 0;
  elections = 0;
  latestLeader: EpisodeNode | undefined;
  highestApplied = 0;
  hasTimers = false;
  hasPanicked = false;
  #lastId = 0;
  #step: Input[] = [];
  readonly #inputs = { submit: (input: Input) => this.#step.push(input) };
  readonly #seed: number;
  readonly #byName: ReadonlyMap<string, EpisodeNode>;
  readonly #observers: readonly Observer[];
  readonly #beatNs: number;
  readonly #roleIn: RoleReader | undefined;

  constructor(setup: Setup, seed: number, workload: Workload, observers: readonly Observer[]) {
    this.setup = setup;
    this.nodes = [...setup.nodes, ...setup.spares].map(
      (name, i) => new EpisodeNode(name, i, setup),
    );
    this.links = new Links(setup.episode.links, this.nodes.length);
    this.clients = new Clients(setup.clients, workload, observers);
    this.membership = new Membership(this.nodes, setup, this.clients);
    this.#seed = seed;
    this.#byName = new Map(this.nodes.map((node) => [node.name, node]));
    this.#observers = observers;
    this.#beatNs = beatMsOf(setup) * 1e6;
    const stepping = {
      seed,
      add: this.#inputs.submit,
      run: (participant: EpisodeNode) => this.#run(participant),
      isCutFromClients: (node: EpisodeNode) => this.#isCutFromClients(node),
    };
    this.own =
      setup.clientNetwork && new OwnClients(this, setup.clientNetwork, stepping, observers);
    this.#roleIn = setup.sentRoles && roleReaderFor(sourcesOf(setup.sentRoles), setup.inferred);
  }

  nodeOf(name: string): EpisodeNode | undefined {
    return this.#byName.get(name);
  }

  /** Returns an unused `id` for a new action. */
  nextId(): number {
    return ++this.#lastId;
  }

  /** Returns the time on the node's clock, in milliseconds. */
  clockOf(node: EpisodeNode): number {
    return Math.floor(commonStartMs + this.nowNs / 1e6 + node.skewMs);
  }

  /** Returns the inputs that start the initial members. Call it before the first action. */
  start(): readonly Input[] {
    for (const node of this.nodes.slice(0, this.setup.nodes.length)) this.#start(node);
    return this.#takeStep();
  }

  /** Executes or skips the action, and returns the resulting inputs for the program, if any. */
  begin(action: Action): readonly Input[] {
    const beforeNs = this.nowNs;
    // Once many actions have used up a beat, further ones take only a microsecond.
    const isInBeat = beforeNs < this.elapsedMs * 1e6 + this.#beatNs;
    const actionNs = isInBeat ? Math.ceil(this.#beatNs / actionsPerBeat) : 1000;
    this.#setTime(beforeNs + actionNs);
    this.#lastId = Math.max(this.#lastId, action.id);
    const taken = this.own?.execute(action) ?? this.#execute(action);
    if (taken === false) this.#setTime(beforeNs);
    else this.trace.push(taken === true ? action : taken);
    return this.#takeStep();
  }

  /**
   * Performs the effects of a step. Throws Mistake for a response of the wrong type, or for a
   * message to an unknown node.
   */
  perform(effects: readonly Effect[]): void {
    // An action's `holds` names a node, and which of its writes in this step waits for a `sync`.
    const { holds } = this.trace.at(-1) ?? {};
    let writes = 0;
    for (const effect of effects) {
      const node = this.#byName.get(effect.node) ?? this.own?.named(effect.node);
      if (!node?.isUp) continue;
      if (effect.type === 'write')
        this.#write(node, effect, holds?.[0] === node.name && ++writes === holds[1]);
      else if (effect.type === 'timer') this.#setTimer(node, effect.at);
      else if (effect.type === 'panic') this.#panic(node, effect);
      else if (effect.type === 'log' || effect.type === 'stacks' || effect.type === 'stall')
        this.#report(node, effect);
      else if (node instanceof EpisodeClient)
        this.own?.perform(node, effect, this.trace.at(-1)?.id ?? 0);
      else if (node.held) node.held.push(effect);
      else this.#release(node, effect, this.trace.at(-1)?.id ?? 0);
    }
  }

  #setTime(nowNs: number): void {
    this.nowNs = nowNs;
    for (const observer of this.#observers) observer.timed?.(nowNs);
  }

  #takeStep(): readonly Input[] {
    const inputs = this.#step;
    if (inputs.length > 0) this.#step = [];
    this.inputs += inputs.length;
    return inputs.length > 0 ? inputs : noInputs;
  }

  /** Returns whether the action was possible, or the action that takes its place in the trace. */
  #execute(action: Action): boolean | Action {
    if (action.do === 'time') return this.#passTime(action.ms);
    if (action.do === 'inject') return this.#inject(action);
    if (action.do === 'heal') return this.#heal(action.of);
    if (action.do === 'disconnect' || action.do === 'disturb') return false;
    const node = this.#byName.get(action.node);
    if (!node?.isUp) return false;
    switch (action.do) {
      case 'deliver':
        return this.#deliver(node, action);
      case 'invoke':
        if (this.#isCutFromClients(node)) return false;
        node.queued.push(this.clients.invoke(node, action.op, this.elapsedMs));
        if (!action.queued) this.#run(node);
        return true;
      case 'operate':
        return this.#operate(node, action);
      case 'step':
        return node.queued.length > 0 && this.#run(node);
      case 'sync':
        return this.#sync(node, action.id);
      case 'decommission':
        return this.#decommission(node);
    }
  }

  #passTime(ms: number): true {
    this.elapsedMs += ms;
    this.#setTime(Math.max(this.nowNs, Math.ceil(this.elapsedMs * 1e6)));
    const expiredMs = this.elapsedMs - this.setup.opTimeoutMs;
    if (this.own) this.own.passTime();
    else this.clients.abandon(({ sinceMs }) => sinceMs < expiredMs);
    for (const node of this.nodes) this.#run(node);
    return true;
  }

  /**
   * Adds the node's due ticks, its timer and its queued inputs to the step. Returns false, and adds
   * nothing, if the node is not running.
   */
  #run(node: EpisodeNode): boolean {
    if (!node.isRunning) return false;
    const { name } = node;
    const now = this.clockOf(node);
    const step = this.#step;
    node.timer.fire(now, this.elapsedMs + node.skewMs, this.#inputs);
    for (const input of node.queued) {
      if (isMessage(input)) step.push(this.#arrival(input, now));
      else step.push({ type: 'request', node: name, now, body: input });
    }
    node.queued.length = 0;
    return true;
  }

  #arrival(message: Message, now: number): Input {
    const { from, to, body } = message;
    message.deliveries += 1;
    if (from !== to) for (const observer of this.#observers) observer.delivered?.(message);
    return { type: 'message', node: to.name, now, from: from.name, body };
  }

  #start(node: EpisodeNode): void {
    const { nodes, tickMs, schedule } = this.setup;
    const randomBits = mix(this.#seed, 64 * ++node.starts + node.index);
    // Each start gets a distinct time, because a library may use that time as its seed or its
    // epoch.
    if (this.nowNs > 0) this.#setTime(this.nowNs + 1e6);
    const now = this.clockOf(node) - (this.nowNs > 0 ? 0 : node.index);
    node.isUp = true;
    node.timer.nextTickMs =
      this.elapsedMs + node.skewMs + 1 + (mix(randomBits, 1) % Math.ceil(tickMs));
    this.links.reconnect(node);
    for (const observer of this.#observers) observer.started?.(node);
    const { name, options } = node;
    this.#step.push({
      type: 'start',
      node: name,
      now,
      version: contractVersion,
      nodes: node.index < nodes.length && !node.wasReplaced ? nodes : [],
      records: [...node.disk.durable],
      options,
      seed: randomBits >>> 1,
      timers: true,
    });
    if (schedule) this.#step.push({ type: 'schedule', node: name, now, body: schedule });
  }

  #deliver(node: EpisodeNode, action: ActionOf<'deliver'>): boolean | Action {
    const from = this.#byName.get(action.from);
    const message = from && from !== node && this.links.take(this.links.of(from, node), action);
    if (!message) return false;
    node.queued.push(message);
    if (!action.queued) this.#run(node);
    const { by, nth, shape } = message;
    // If another message of the same type stood in for the named one, the trace names that.
    const isNamedMessage = by === action.by && nth === action.nth;
    return isNamedMessage || { ...action, by, nth, shape };
  }

  #operate(node: EpisodeNode, action: OperatorAction): boolean {
    const subject = this.#byName.get(action.subject);
    if (subject === undefined || !this.membership.allows(action.f, subject)) return false;
    this.membership.note(action.f, subject);
    const isReplaced = subject.isDecommissioned;
    if (isReplaced) this.#replace(subject);
    if (isReplaced || subject.starts === 0) this.#start(subject);
    node.queued.push(this.clients.operate(action));
    this.#run(node);
    return true;
  }

  /**
   * Replaces the node's machine. Messages to the old machine are dropped, because the new one could
   * mistake them for responses.
   */
  #replace(node: EpisodeNode): void {
    node.replace();
    this.links.discardTo(node);
    for (const observer of this.#observers) observer.replaced?.(node);
  }

  #decommission(node: EpisodeNode): boolean {
    if (!this.membership.isGone(node)) return false;
    this.#crash(node, 'kept');
    this.membership.decommission(node);
    for (const observer of this.#observers) observer.decommissioned?.(node);
    return true;
  }

  /**
   * Completes the node's oldest outstanding write, or all of them if a blocking write holds effects
   * back. Those effects are then performed, and one `async` write is reported to the node.
   */
  #sync(node: EpisodeNode, by: number): boolean {
    if (!node.isRunning || !node.awaitsSync) return false;
    const { held } = node;
    if (held || node.unreportedSyncs === 0) this.#store(node, held ? Infinity : 1);
    node.held = undefined;
    for (const effect of held ?? []) this.#release(node, effect, by);
    if (node.unreportedSyncs === 0) return true;
    node.unreportedSyncs -= 1;
    this.#run(node);
    this.#step.push({ type: 'synced', node: node.name, now: this.clockOf(node) });
    return true;
  }

  #inject({ id, fault: spec, nodes: names }: ActionOf<'inject'>): boolean {
    const nodes = this.nodes.filter((node) => names.includes(node.name) && canAffect(spec, node));
    const { options, upgraded } = this.setup;
    if (nodes.length === 0 || (spec.kind === 'upgrade' && upgraded === undefined)) return false;
    const fault = { id, spec, nodes, cuts: cutsOf(spec, nodes, this.nodes) };
    const unsynced = unsyncedIn(spec);
    this.faults.set(id, fault);
    if (spec.kind === 'upgrade' && upgraded)
      for (const node of nodes) node.options = node.options === options ? upgraded : options;
    for (const observer of this.#observers) observer.injected?.(fault);
    for (const [from, to] of fault.cuts) this.links.of(from, to).cuts += 1;
    for (const node of nodes) {
      if (unsynced) this.#crash(node, unsynced, mix(id, node.index));
      else if (spec.kind === 'pause') node.isPaused = true;
      else if (spec.kind === 'client-cut') this.clients.abandon((one) => one.node === node);
      else if (spec.kind === 'clock') {
        node.skewMs += Number(spec['offsetMs']);
        this.#run(node);
      }
    }
    return true;
  }

  #heal(id: number): boolean {
    const fault = this.faults.get(id);
    if (fault === undefined) return false;
    this.faults.delete(id);
    for (const observer of this.#observers) observer.healed?.(fault);
    for (const [from, to] of fault.cuts) this.links.of(from, to).cuts -= 1;
    for (const node of fault.nodes) {
      if (unsyncedIn(fault.spec)) this.#start(node);
      else if (fault.spec.kind === 'pause' && node.isPaused) {
        node.isPaused = false;
        this.#run(node);
      }
    }
    return true;
  }

  #isCutFromClients(node: EpisodeNode): boolean {
    for (const { spec, nodes } of this.faults.values())
      if (spec.kind === 'client-cut' && nodes.includes(node)) return true;
    return false;
  }

  #crash(node: EpisodeNode, unsynced: Parameters<EpisodeNode['crash']>[0], randomBits = 0): void {
    for (const observer of this.#observers) observer.crashed?.(node, unsynced);
    node.crash(unsynced, randomBits);
    this.own?.links.crashed(node);
    this.clients.abandon((one) => one.node === node, `${node.name}: connection closed`);
  }

  #setTimer(node: EpisodeNode, atMs: number): void {
    node.timer.set(atMs);
    this.hasTimers = true;
  }

  #panic(node: EpisodeNode, effect: Effect): void {
    this.hasPanicked = true;
    this.#report(node, effect);
    node.crash('kept', 0);
  }

  /**
   * Adds a write to the node's disk. A blocking write is durable at once, unless `isHeld` is true
   * or an earlier one is held. It then waits for a `sync` action, and so do the effects after it.
   */
  #write(node: EpisodeNode, write: Write, isHeld: boolean): void {
    node.disk.unsynced.push(write);
    this.#report(node, write);
    if (write.async) return;
    if (isHeld) node.held ??= [];
    if (node.held === undefined) this.#store(node, Infinity);
  }

  #store(node: EpisodeNode, count: number): void {
    const hasReplaced = node.store(count);
    for (const observer of this.#observers) observer.synced?.(node, hasReplaced);
  }

  /** Performs an effect that is visible outside the node, once no blocking write holds it back. */
  #release(node: EpisodeNode, effect: Effect, by: number): void {
    if (effect.type === 'send') return this.#send(node, effect, by);
    if (effect.type === 'respond' || effect.type === 'refuse')
      return this.clients.receive(node, effect);
    if (effect.type === 'role') {
      if (effect.role === node.role && effect.term === node.term) return;
      node.role = effect.role;
      node.term = effect.term;
      if (effect.role === 'leader')
        [this.latestLeader, this.elections, node.hasLed] = [node, this.elections + 1, true];
    } else if (effect.type === 'apply' || effect.type === 'snapshot') {
      node.applied = Math.max(node.applied, effect.index);
      if (effect.type === 'apply')
        this.highestApplied = Math.max(this.highestApplied, effect.index);
    } else if (effect.type === 'members') node.members = effect.members;
    this.#report(node, effect);
  }

  #send(from: EpisodeNode, effect: Extract<Effect, { type: 'send' }>, by: number): void {
    const { body } = effect;
    const to = this.#byName.get(effect.to);
    if (to === undefined && this.own && isClientName(effect.to))
      return this.own.send(from, effect, by);
    // The recipient is checked here, because a search inside a module skips the check of the
    // contract.
    if (to === undefined) throw new Mistake(`the recipient ${effect.to} is unknown`);
    const role = this.#roleIn?.(from.name, from, body);
    if (role) this.#release(from, role, by);
    const message = this.links.send(from, to, body, by);
    // A message from a node to itself is queued without an action, since only a crash can lose it.
    if (to === from) return void from.queued.push(message);
    this.outbox.push(message);
    for (const observer of this.#observers) observer.sent?.(message);
  }

  #report(node: EpisodeNode, effect: Effect): void {
    for (const observer of this.#observers) observer.effect?.(node, effect);
  }
}
