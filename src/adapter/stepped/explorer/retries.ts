/**
 * Injects faults between the nodes of an episode and the clients that the program implements
 * itself. Each move makes a client repeat a request that a node has executed or may still execute,
 * and can change the cluster between the two attempts. That exposes requests that are applied
 * twice.
 *
 * A move is a `Script`: a generator that pauses at each `yield` until the planned actions have run.
 * Durations are in beats, which are tenths of an election timeout.
 */

import type { Action } from '../../../system-kind/episode.ts';
import { ClientMessages } from './client-messages.ts';
import { canCrash, canPartition, crashOf, type MoveContext, partition } from './moves.ts';
import type { EpisodeClient, EpisodeNode, Message } from './node.ts';
import type { OwnClients } from './own-clients.ts';
import { readOf } from './requests.ts';
import type { Rng } from './rng.ts';
import { beatsPerTimeout } from './setup.ts';
import type { EpisodeState } from './state.ts';

type Script = Generator<void, void>;

/** Draws the rates of these moves for one episode. */
function drawRates(rng: Rng, { setup }: EpisodeState) {
  const { links, faults } = setup.episode;
  // This factor is 0 if the episode may not lose or delay the clients' messages, and 1 otherwise.
  const lossFactor = Number(links !== 'reliable' || faults.includes('client-cut'));
  return {
    /** The chances that a serving node's reply is lost, and that a request to one arrives late. */
    lostReplies: rng.sometimes(0.75 * lossFactor, 0.05, 0.5),
    lateRequests: rng.sometimes(0.5 * lossFactor, 0.05, 0.4),
    /** The chances that any message is lost, and that it is delayed by some beats. */
    loss: rng.sometimes(0.3 * lossFactor, 0.01, 0.1),
    slowness: rng.sometimes(0.5 * lossFactor, 0.02, 0.3),
    /** The chance that the cluster changes before a lost reply's request is repeated. */
    clusterChanges: rng.sometimes(0.7, 0.2, 1),
    /** The expected number of crashes, pauses and clock jumps of clients per beat. */
    faults: rng.sometimes(0.4 * Number(faults.length > 0), 0.05, 0.5) / beatsPerTimeout,
    /** Whether a new leader is left alone until a client has found it. */
    sparesNewLeader: rng.chance(0.8),
  };
}

export class Retries {
  readonly #context: MoveContext;
  readonly #state: EpisodeState;
  readonly #own: OwnClients;
  readonly #rng: Rng;
  readonly #messages: ClientMessages;
  readonly #rates: ReturnType<typeof drawRates>;
  #scripts: Script[] = [];
  /**
   * The clients that will lose their next reply, each with the script that runs before it retries.
   */
  readonly #losesNextReply = new Map<EpisodeNode, () => Script>();
  /**
   * Whether a move is changing the cluster. Other moves wait meanwhile, since they would undo that.
   */
  #isChangingCluster = false;
  /** The numbers of elections and of successful updates at the latest election, and its time. */
  #lastElection = { count: 0, updates: 0, atMs: 0 };

  constructor(context: MoveContext, own: OwnClients) {
    const { state, rng } = context.queue;
    this.#context = context;
    this.#state = state;
    this.#own = own;
    this.#rng = rng;
    this.#messages = new ClientMessages(context.queue, own);
    this.#rates = drawRates(rng, state);
  }

  /**
   * Whether the adversary's other moves should wait, because a move here is changing the cluster or
   * no client has found the new leader yet.
   */
  get postponesMoves(): boolean {
    const { clients, elapsedMs, setup } = this.#state;
    const { updates, atMs } = this.#lastElection;
    const isLeaderUndiscovered =
      clients.updates === updates && elapsedMs < atMs + 3 * setup.electionTimeoutMs;
    return this.#isChangingCluster || (this.#rates.sparesNewLeader && isLeaderUndiscovered);
  }

  /**
   * Returns whether the action gives an input only to a client. The adversary ignores such steps.
   */
  isAtClient(action: Action): boolean {
    return 'client' in action || ('node' in action && this.#own.named(action.node) !== undefined);
  }

  /** Plans the next delivery or disconnection of a client. Returns false if none is due. */
  planNext(): boolean {
    return this.#messages.planNext();
  }

  /**
   * Takes the clients' new messages, and advances the running scripts. Call it after each action. A
   * new move begins only if `allowsMoves` is true.
   */
  follow(action: Action | undefined, allowsMoves: boolean): void {
    const { elections, clients, elapsedMs } = this.#state;
    if (elections > this.#lastElection.count)
      this.#lastElection = { count: elections, updates: clients.updates, atMs: elapsedMs };
    for (const message of this.#own.outbox.splice(0)) {
      if (!allowsMoves || !this.#intercepts(message)) this.#messages.post(message);
    }
    if (allowsMoves && action?.do === 'time')
      this.#disturbClients(action.ms / this.#context.queue.beatMs);
    // Scripts resume only when the queue is empty, so that they see the effects of their actions.
    if (this.#context.queue.length === 0 && this.#scripts.length > 0)
      this.#scripts = this.#scripts.filter((script) => !script.next().done);
  }

  /**
   * Starts a move for the message, if one is drawn. Returns whether a move now controls the
   * message.
   */
  #intercepts(message: Message): boolean {
    const script = this.#scriptFor(message);
    if (script && !script.next().done) this.#scripts.push(script);
    return script !== undefined;
  }

  /** Draws the move that loses or delays the message. Returns undefined to deliver it normally. */
  #scriptFor(message: Message): Script | undefined {
    const rng = this.#rng;
    const { lostReplies, lateRequests, loss, slowness, clusterChanges } = this.#rates;
    const { client, node } = this.#own.links.between(message.from, message.to);
    const isServing = node.role === 'leader' || this.#state.setup.isLeaderless;
    const { call } = client;
    if (isServing && call && message.to === client) {
      const changesCluster =
        call.request.f !== 'read' && !this.#isChangingCluster && rng.chance(clusterChanges);
      const between =
        this.#losesNextReply.get(client) ??
        (changesCluster ? () => this.#changeCluster() : undefined);
      if (this.#losesNextReply.delete(client) || rng.chance(lostReplies))
        return this.#loseReply(client, node, between);
    } else if (isServing && call && !this.#losesNextReply.has(client) && rng.chance(lateRequests))
      return this.#delayRequest(client, message);
    if (rng.chance(loss)) return this.#lose(client, node);
    return rng.chance(slowness)
      ? this.#delay(message, rng.between(1, 2 * beatsPerTimeout))
      : undefined;
  }

  /** Waits until `isDone` holds, or for at most `beats`. */
  *#waitUntil(isDone: () => boolean, beats: number): Script {
    const untilMs = this.#state.elapsedMs + beats * this.#context.queue.beatMs;
    while (!isDone() && this.#state.elapsedMs < untilMs) yield;
  }

  *#delay(message: Message, beats: number): Script {
    yield* this.#waitUntil(() => false, beats);
    this.#messages.post(message);
  }

  /** Loses a message. Unless it is a datagram, its connection breaks as soon as the client runs. */
  *#lose(client: EpisodeNode, node: EpisodeNode): Script {
    if (this.#own.network === 'datagram') return;
    while (client.isPaused) yield;
    this.#context.queue.disconnect(client, node);
    yield;
  }

  /**
   * Loses a reply, and holds back the client's further attempts until `between` has run. A read
   * then reveals whether the request took effect twice.
   */
  *#loseReply(client: EpisodeClient, node: EpisodeNode, between?: () => Script): Script {
    const { call } = client;
    if (between) this.#messages.stopped.add(client);
    yield* this.#lose(client, node);
    if (between) yield* between();
    this.#messages.stopped.delete(client);
    yield* this.#waitUntil(() => client.call !== call, 6 * beatsPerTimeout);
    if (call?.request.f !== 'read') yield* this.#read(String(call?.request['key']));
  }

  *#read(key: string): Script {
    yield* this.#waitUntil(() => this.#own.idle.length > 0, 2 * beatsPerTimeout);
    const { queue } = this.#context;
    queue.invoke(this.#rng.pick(queue.servers), readOf(this.#state, key));
  }

  /**
   * Delays a request until its client has begun the next operation. The request then arrives at the
   * start of that operation, between two of its attempts, or after it. On an `rpc` network, this
   * works only if the client gives up on the request by itself.
   */
  *#delayRequest(client: EpisodeClient, message: Message): Script {
    const { queue, requests } = this.#context;
    const { call } = client;
    const { network, links } = this.#own;
    const keepsConnection = network === 'rpc';
    // A datagram may also arrive in time, and the late one is then a duplicate.
    if (network === 'datagram' && this.#rng.chance(0.5)) this.#messages.post(message);
    if (!keepsConnection) yield* this.#lose(client, message.to);
    yield* this.#waitUntil(() => client.call !== call, (keepsConnection ? 2 : 4) * beatsPerTimeout);
    let hasArrived = false;
    // On a connection that still holds the request, it becomes pending again and arrives in its
    // turn. A datagram, or a request of a lost connection, is delivered at once. An RPC that has
    // left its connection is gone.
    const arrive = (): void => {
      const isOnItsWay = links.positionInQueue(message) >= 0;
      if (network !== 'datagram' && isOnItsWay) this.#messages.post(message);
      else if (!keepsConnection && !hasArrived) queue.deliver(message);
      hasArrived = true;
    };
    if (client.call !== call) {
      if (!client.call) queue.invoke(client, requests.update());
      if (this.#rng.chance(0.6)) this.#losesNextReply.set(client, () => this.#afterArrival(arrive));
      yield;
      const next = client.call;
      const beats = beatsPerTimeout * this.#rng.pick([0, 2, 2]);
      yield* this.#waitUntil(() => hasArrived || client.call !== next, beats);
    }
    if (!hasArrived) arrive();
    yield* this.#waitUntil(() => false, 1);
    yield* this.#read(String(call?.request['key']));
  }

  *#afterArrival(arrive: () => void): Script {
    arrive();
    yield* this.#waitUntil(() => false, this.#rng.pick([0, 1, 1]));
  }

  /**
   * Changes the cluster between two attempts. Other clients write enough to cause snapshots, and
   * then a restart or a partition brings in a leader with a different history.
   */
  *#changeCluster(): Script {
    const { queue } = this.#context;
    const { setup, latestLeader: leader } = this.#state;
    const rng = this.#rng;
    const followers = queue.nodes.filter((node) => node !== leader);
    const [mayIsolate, mayCrash] = [canPartition(setup) && followers.length > 0, canCrash(setup)];
    const isolate = (node: EpisodeNode, beats?: number): void =>
      partition(queue, { shape: 'isolate', direction: 'both' }, [node], beats);
    this.#isChangingCluster = true;
    queue.healAll();
    if (rng.chance(0.7)) {
      if (mayIsolate && rng.chance(0.4)) isolate(rng.pick(followers));
      yield* this.#sendUpdates(Math.round(rng.between(3, 30)));
      queue.healAll('partition');
      yield* this.#waitUntil(() => false, rng.between(1, beatsPerTimeout));
    }
    const { elections } = this.#state;
    if (mayCrash && rng.chance(0.6))
      queue.inject(crashOf(queue), leader && rng.chance(0.4) ? [leader] : queue.nodes, 0);
    else if (mayIsolate && leader) isolate(leader, 3 * beatsPerTimeout);
    yield* this.#waitUntil(
      () => this.#state.elections > elections,
      rng.pick([1, 4, 4]) * beatsPerTimeout,
    );
    yield* this.#waitUntil(() => false, 1);
    this.#isChangingCluster = false;
  }

  *#sendUpdates(count: number): Script {
    const { queue, requests } = this.#context;
    for (let left = count; left > 0; left -= 1) {
      yield* this.#waitUntil(() => this.#own.idle.length > 0, beatsPerTimeout);
      if (this.#own.idle.length === 0) return;
      queue.invoke(this.#rng.pick(queue.servers), requests.update());
      yield;
    }
  }

  /**
   * Crashes or pauses clients, or moves their clocks, while the time advances by `beats`. A client
   * that has waited for long may also lose its connection, as it would to a TCP timeout.
   */
  #disturbClients(beats: number): void {
    const { queue } = this.#context;
    const { elapsedMs, setup } = this.#state;
    const rng = this.#rng;
    const { faults, lostReplies } = this.#rates;
    for (const { client, node, isOpen } of lostReplies > 0 ? this.#own.links.connections : []) {
      const { sinceMs = elapsedMs } = client.call ?? {};
      const isOverdue = isOpen && elapsedMs - sinceMs > setup.electionTimeoutMs;
      if (isOverdue && rng.chance(beats / (2 * beatsPerTimeout))) queue.disconnect(client, node);
    }
    if (!rng.chance(faults * beats)) return;
    const by = rng.pick(['crash', 'pause', 'pause', 'clock', 'clock'] as const);
    const ms = Math.round(rng.between(0.5, 4) * setup.electionTimeoutMs);
    if (by === 'crash' ? canCrash(setup) : queue.allows(by))
      queue.disturb(rng.pick(this.#own.all), by, ms);
  }
}
