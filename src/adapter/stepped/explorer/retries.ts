/**
 * The adversary's moves against a program's own clients. Each makes a client repeat a request that
 * a node has executed, or may still execute, and changes the cluster between the two attempts.
 *
 * A move is a generator, which waits at each `yield` for the next action.
 */

import type { Action } from '../../../system-kind/episode.ts';
import { ClientMail } from './client-mail.ts';
import type { Dice } from './dice.ts';
import { canCrash, canPartition, crashOf, type Means, partition } from './moves.ts';
import type { Message, WorldClient, WorldNode } from './node.ts';
import type { OwnClients } from './own-clients.ts';
import { readOf } from './requests.ts';
import { beatsPerTimeout as timeout } from './setup.ts';
import type { World } from './world.ts';

type Script = Generator<void, void>;

/** The rates of one episode. */
function drawRates(dice: Dice, { setup }: World) {
  const { links, faults } = setup.episode;
  const loses = Number(links !== 'reliable' || faults.includes('client-cut'));
  return {
    /** The chances for a reply of a node that serves, and for a request to one. */
    lostReplies: dice.sometimes(0.75 * loses, 0.05, 0.5),
    lateRequests: dice.sometimes(0.5 * loses, 0.05, 0.4),
    /** The chance that any message is lost, or waits for some beats. */
    loss: dice.sometimes(0.3 * loses, 0.01, 0.1),
    slowness: dice.sometimes(0.5 * loses, 0.02, 0.3),
    /** The chance that the cluster changes before a lost reply's request is repeated. */
    changes: dice.sometimes(0.7, 0.2, 1),
    /** Faults of the clients themselves, per beat. */
    faults: dice.sometimes(0.4 * Number(faults.length > 0), 0.05, 0.5) / timeout,
    /** Whether a new leader is left alone until a client has found it. */
    isPatient: dice.chance(0.8),
  };
}

export class Retries {
  readonly #means: Means;
  readonly #world: World;
  readonly #own: OwnClients;
  readonly #dice: Dice;
  readonly #mail: ClientMail;
  readonly #rates: ReturnType<typeof drawRates>;
  #scripts: Script[] = [];
  /** Clients that are about to lose a reply, each with what happens before they try again. */
  readonly #marked = new Map<WorldNode, () => Script>();
  /** Whether a move is changing the cluster. Others would undo that. */
  #isChanging = false;
  #election = { count: 0, updates: 0, atMs: 0 };

  constructor(means: Means, own: OwnClients) {
    const { world, dice } = means.plan;
    this.#means = means;
    this.#world = world;
    this.#own = own;
    this.#dice = dice;
    this.#mail = new ClientMail(means.plan, own);
    this.#rates = drawRates(dice, world);
  }

  /** Whether the adversary's other moves should wait, because no client has found the leader. */
  get needsCalm(): boolean {
    const { clients, elapsedMs, setup } = this.#world;
    const { updates, atMs } = this.#election;
    const isNew = clients.updates === updates && elapsedMs < atMs + 3 * setup.electionTimeoutMs;
    return this.#isChanging || (this.#rates.isPatient && isNew);
  }

  /** Whether only a client has had an input, to which the adversary has no reaction. */
  isAtClient(action: Action): boolean {
    return 'client' in action || ('node' in action && this.#own.named(action.node) !== undefined);
  }

  /** Plans the next message of a client, or its loss. Returns whether there is one. */
  planNext(): boolean {
    return this.#mail.planNext();
  }

  /** Call it after each action. Unless `isHostile`, no move begins. */
  follow(action: Action | undefined, isHostile: boolean): void {
    const { elections, clients, elapsedMs } = this.#world;
    if (elections > this.#election.count)
      this.#election = { count: elections, updates: clients.updates, atMs: elapsedMs };
    for (const message of this.#own.outbox.splice(0)) {
      if (!isHostile || !this.#intercepts(message)) this.#mail.post(message);
    }
    if (isHostile && action?.do === 'time') this.#disturb(action.ms / this.#means.plan.beatMs);
    // A script must see the effects of the actions that it has planned.
    if (this.#means.plan.length === 0 && this.#scripts.length > 0)
      this.#scripts = this.#scripts.filter((script) => !script.next().done);
  }

  /** Returns whether a move has taken the message. */
  #intercepts(message: Message): boolean {
    const script = this.#scriptFor(message);
    if (script && !script.next().done) this.#scripts.push(script);
    return script !== undefined;
  }

  #scriptFor(message: Message): Script | undefined {
    const dice = this.#dice;
    const { lostReplies, lateRequests, loss, slowness, changes } = this.#rates;
    const { client, node } = this.#own.links.between(message.from, message.to);
    const isServing = node.role === 'leader' || this.#world.setup.isLeaderless;
    const { call } = client;
    if (isServing && call && message.to === client) {
      const isWorthwhile = call.request.f !== 'read' && !this.#isChanging && dice.chance(changes);
      const between = this.#marked.get(client) ?? (isWorthwhile ? () => this.#change() : undefined);
      if (this.#marked.delete(client) || dice.chance(lostReplies))
        return this.#loseReply(client, node, between);
    } else if (isServing && call && !this.#marked.has(client) && dice.chance(lateRequests))
      return this.#delayRequest(client, message);
    if (dice.chance(loss)) return this.#lose(client, node);
    return dice.chance(slowness) ? this.#delay(message, dice.between(1, 2 * timeout)) : undefined;
  }

  *#until(isDone: () => boolean, beats: number): Script {
    const untilMs = this.#world.elapsedMs + beats * this.#means.plan.beatMs;
    while (!isDone() && this.#world.elapsedMs < untilMs) yield;
  }

  *#delay(message: Message, beats: number): Script {
    yield* this.#until(() => false, beats);
    this.#mail.post(message);
  }

  /** A connection that has lost a message breaks, as soon as its client runs. */
  *#lose(client: WorldNode, node: WorldNode): Script {
    if (this.#own.network === 'datagram') return;
    while (client.isPaused) yield;
    this.#means.plan.disconnect(client, node);
    yield;
  }

  /** The client's further attempts wait for `between`. A read then shows what they have done. */
  *#loseReply(client: WorldClient, node: WorldNode, between?: () => Script): Script {
    const { call } = client;
    if (between) this.#mail.stopped.add(client);
    yield* this.#lose(client, node);
    if (between) yield* between();
    this.#mail.stopped.delete(client);
    yield* this.#until(() => client.call !== call, 6 * timeout);
    if (call?.request.f !== 'read') yield* this.#read(String(call?.request['key']));
  }

  *#read(key: string): Script {
    yield* this.#until(() => this.#own.idle.length > 0, 2 * timeout);
    const { plan } = this.#means;
    plan.invoke(this.#dice.pick(plan.servers), readOf(this.#world, key));
  }

  /**
   * The request arrives once its client has made another one: at once, after it, or between two of
   * its attempts. A network of calls keeps it only as long as the client gives up by itself.
   */
  *#delayRequest(client: WorldClient, message: Message): Script {
    const { plan, requests } = this.#means;
    const { call } = client;
    const { network, links } = this.#own;
    const isKept = network === 'rpc';
    if (network === 'datagram' && this.#dice.chance(0.5)) this.#mail.post(message);
    if (!isKept) yield* this.#lose(client, message.to);
    yield* this.#until(() => client.call !== call, (isKept ? 2 : 4) * timeout);
    let hasArrived = false;
    const arrive = (): void => {
      const isOnItsWay = links.placeOf(message) >= 0;
      if (network !== 'datagram' && isOnItsWay) this.#mail.post(message);
      else if (!isKept && !hasArrived) plan.deliver(message);
      hasArrived = true;
    };
    if (client.call !== call) {
      if (!client.call) plan.invoke(client, requests.update());
      if (this.#dice.chance(0.6)) this.#marked.set(client, () => this.#afterArrival(arrive));
      yield;
      const next = client.call;
      yield* this.#until(() => hasArrived || client.call !== next, this.#dice.pick([0, 20, 20]));
    }
    if (!hasArrived) arrive();
    yield* this.#until(() => false, 1);
    yield* this.#read(String(call?.request['key']));
  }

  *#afterArrival(arrive: () => void): Script {
    arrive();
    yield* this.#until(() => false, this.#dice.pick([0, 1, 1]));
  }

  /** Other clients cause snapshots, and then a node with another past takes over. */
  *#change(): Script {
    const { plan } = this.#means;
    const { setup, latestLeader: leader } = this.#world;
    const dice = this.#dice;
    const followers = plan.nodes.filter((node) => node !== leader);
    const [isolates, crashes] = [canPartition(setup) && followers.length > 0, canCrash(setup)];
    const isolate = (node: WorldNode, beats?: number): void =>
      partition(plan, { shape: 'isolate', direction: 'both' }, [node], beats);
    this.#isChanging = true;
    plan.healAll();
    if (dice.chance(0.7)) {
      if (isolates && dice.chance(0.4)) isolate(dice.pick(followers));
      yield* this.#updates(Math.round(dice.between(3, 30)));
      plan.healAll('partition');
      yield* this.#until(() => false, dice.between(1, timeout));
    }
    const { elections } = this.#world;
    if (crashes && dice.chance(0.6))
      plan.inject(crashOf(plan), leader && dice.chance(0.4) ? [leader] : plan.nodes, 0);
    else if (isolates && leader) isolate(leader, 3 * timeout);
    yield* this.#until(() => this.#world.elections > elections, dice.pick([1, 4, 4]) * timeout);
    yield* this.#until(() => false, 1);
    this.#isChanging = false;
  }

  *#updates(count: number): Script {
    const { plan, requests } = this.#means;
    for (let left = count; left > 0; left -= 1) {
      yield* this.#until(() => this.#own.idle.length > 0, timeout);
      if (this.#own.idle.length === 0) return;
      plan.invoke(this.#dice.pick(plan.servers), requests.update());
      yield;
    }
  }

  /** A client that has waited for long loses its connection, as it would to a timeout of TCP. */
  #disturb(beats: number): void {
    const { plan } = this.#means;
    const { elapsedMs, setup } = this.#world;
    const dice = this.#dice;
    const { faults, lostReplies } = this.#rates;
    for (const { client, node, isOpen } of lostReplies > 0 ? this.#own.links.connections : []) {
      const { sinceMs = elapsedMs } = client.call ?? {};
      const isOverdue = isOpen && elapsedMs - sinceMs > setup.electionTimeoutMs;
      if (isOverdue && dice.chance(beats / (2 * timeout))) plan.disconnect(client, node);
    }
    if (!dice.chance(faults * beats)) return;
    const by = dice.pick(['crash', 'pause', 'pause', 'clock', 'clock'] as const);
    const ms = Math.round(dice.between(0.5, 4) * setup.electionTimeoutMs);
    if (by === 'crash' ? canCrash(setup) : plan.allows(by))
      plan.disturb(dice.pick(this.#own.all), by, ms);
  }
}
