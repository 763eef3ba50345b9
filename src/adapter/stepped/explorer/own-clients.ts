/**
 * Executes the actions that concern a program's own clients in an episode. A client starts when it
 * gets its first operation, and handles every input at once, without a queue.
 *
 * Such clients are part of the tested program, with their own retries and sessions, and are named
 * `c1`, `c2` and so on.
 */

import { mix } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import { clientName, isReturn } from '../clients/contract.ts';
import { returnText } from '../clients/outcome.ts';
import type { ClientEvent, ClientPacket } from '../clients/trail.ts';
import { contractVersion, type Effect, type Input } from '../contract.ts';
import { ClientLinks, type Connection } from './client-links.ts';
import { EpisodeClient, type EpisodeNode, type Message } from './node.ts';
import type { Observer } from './observer.ts';
import type { EpisodeState } from './state.ts';

type ActionOf<Kind> = Extract<Action, { do: Kind }>;

/** The private operations of `EpisodeState` that `OwnClients` needs to add inputs to a step. */
export interface Stepping {
  readonly seed: number;
  /** Adds an input to the next step. */
  add(input: Input): void;
  /** Adds the due ticks and the due timer of a node or a client to the next step. */
  run(participant: EpisodeNode): void;
  isCutFromClients(node: EpisodeNode): boolean;
}

const packetOf = ({ from, to, body }: Message): ClientPacket =>
  to instanceof EpisodeClient
    ? { client: to.name, node: from.name, isReply: true, body }
    : { client: from.name, node: to.name, isReply: false, body };

export class OwnClients {
  readonly all: readonly EpisodeClient[];
  readonly network: ClientNetwork;
  readonly links: ClientLinks;
  /** The messages to and from clients that the policy has not taken yet. */
  readonly outbox: Message[] = [];
  readonly #state: EpisodeState;
  readonly #stepping: Stepping;
  readonly #observers: readonly Observer[];
  readonly #byName: ReadonlyMap<string, EpisodeClient>;

  constructor(
    state: EpisodeState,
    network: ClientNetwork,
    stepping: Stepping,
    observers: readonly Observer[],
  ) {
    this.all = Array.from(
      { length: state.setup.clients },
      (_, i) => new EpisodeClient(clientName(i + 1), state.nodes.length + i, state.setup),
    );
    this.network = network;
    this.links = new ClientLinks(network, state.nodes, this.all);
    this.#state = state;
    this.#stepping = stepping;
    this.#observers = observers;
    this.#byName = new Map(this.all.map((client) => [client.name, client]));
  }

  named(name: string): EpisodeClient | undefined {
    return this.#byName.get(name);
  }

  /** The clients that can begin an operation now. */
  get idle(): EpisodeClient[] {
    return this.all.filter(({ call, hasCrashed, isPaused }) => !call && !hasCrashed && !isPaused);
  }

  /** Whether the connection can deliver nothing, so that its client must be told. */
  isBroken({ node, isReset }: Connection): boolean {
    return isReset || !node.isUp || this.#stepping.isCutFromClients(node);
  }

  /**
   * Executes an action that concerns a client. Returns whether the action was possible, or the
   * action that took its place in the trace. Returns undefined if it concerns no client.
   */
  execute(action: Action): boolean | Action | undefined {
    if (action.do === 'invoke') return this.#invoke(action);
    if (action.do === 'disconnect') return this.#disconnect(action);
    if (action.do === 'disturb') return this.#disturb(action);
    if (action.do !== 'deliver') return undefined;
    const [sender, recipient] = [this.named(action.from), this.named(action.node)];
    if (sender === undefined && recipient === undefined) return undefined;
    const from = sender ?? this.#state.nodeOf(action.from);
    const to = sender ? this.#state.nodeOf(action.node) : recipient;
    return from !== undefined && to !== undefined && this.#deliver(from, to, action);
  }

  passTime(): void {
    for (const client of this.all) {
      client.isPaused &&= this.#state.elapsedMs < client.resumesAtMs;
      this.#run(client);
    }
  }

  /** Performs a client's message or result. `EpisodeState` handles its timers, logs and panics. */
  perform(client: EpisodeClient, effect: Effect, by: number): void {
    if (effect.type === 'send') this.send(client, effect, by);
    if (!isReturn(effect) || effect.id !== client.call?.request.id) return;
    client.call = undefined;
    this.#note({ kind: 'returned', client: client.name, text: returnText(effect) });
    this.#state.clients.receiveOwn(effect, client.server);
  }

  send(from: EpisodeNode, { to: name, body }: Extract<Effect, { type: 'send' }>, by: number): void {
    const to = from instanceof EpisodeClient ? this.#state.nodeOf(name) : this.named(name);
    if (to === undefined || (to instanceof EpisodeClient && !to.isUp)) return;
    const message = this.links.send(from, to, body, by);
    this.outbox.push(message);
    this.#note({ kind: 'sent', ...packetOf(message) });
  }

  /**
   * Gives an operation to an idle client. If the action names a node instead of a client, a client
   * that last received a message from that node is preferred.
   */
  #invoke(action: ActionOf<'invoke'>): boolean | Action {
    const { idle } = this;
    const clientsOfNode = idle.filter(({ server }) => server?.name === action.node);
    const choices = clientsOfNode.length > 0 ? clientsOfNode : idle;
    const client = this.named(action.node) ?? choices[(mix(action.id, 0) >>> 1) % choices.length];
    if (client === undefined || !idle.includes(client)) return false;
    const { clients, elapsedMs } = this.#state;
    if (client.starts === 0) this.#start(client);
    const request = clients.invoke(client, action.op, elapsedMs, this.all.indexOf(client));
    client.call = { request, sinceMs: elapsedMs };
    this.#note({ kind: 'requested', client: client.name, request });
    this.#run(client);
    this.#stepping.add({ type: 'request', node: client.name, now: client.lastNow, body: request });
    return { do: 'invoke', id: action.id, node: client.name, op: action.op };
  }

  #start(client: EpisodeClient): void {
    const { setup, nodes, elapsedMs } = this.#state;
    const bits = mix(this.#stepping.seed, -1 - this.all.indexOf(client));
    [client.starts, client.isUp] = [1, true];
    client.timer.nextTickMs = elapsedMs + 1 + (mix(bits, 1) % Math.ceil(setup.tickMs));
    this.#note({ kind: 'started', client: client.name });
    this.#stepping.add({
      type: 'start',
      node: client.name,
      now: this.#state.clockOf(client),
      version: contractVersion,
      nodes: nodes.map(({ name }) => name),
      records: [],
      options: setup.options,
      seed: bits >>> 1,
      timers: true,
      client: true,
      network: this.network,
    });
  }

  #run(client: EpisodeClient): void {
    if (!client.isRunning) return;
    client.lastNow = this.#state.clockOf(client);
    this.#stepping.run(client);
  }

  #deliver(from: EpisodeNode, to: EpisodeNode, action: ActionOf<'deliver'>): boolean | Action {
    const { node } = this.links.between(from, to);
    if (!to.isRunning || this.#stepping.isCutFromClients(node)) return false;
    const { message, arrival = 'ordinary' } = this.links.take(from, to, action) ?? {};
    if (message === undefined) return false;
    const { by, nth, shape, body } = message;
    message.deliveries += 1;
    this.#note({ kind: 'arrived', arrival, ...packetOf(message) });
    if (to instanceof EpisodeClient) {
      to.server = from;
      this.#run(to);
    } else this.#stepping.run(to);
    const now = this.#state.clockOf(to);
    this.#stepping.add({ type: 'message', node: to.name, now, from: from.name, body });
    const { late: _, ...taken } = { ...action, by, nth, shape };
    return arrival === 'ordinary' ? taken : { ...taken, late: true };
  }

  /**
   * Tells a client that its connection has broken. The input comes without ticks or timers, and has
   * the client's previous time. Otherwise a timer could send a request first, which the client
   * would then consider failed although its new connection delivers it.
   */
  #disconnect(action: ActionOf<'disconnect'>): boolean {
    const [client, node] = [this.named(action.client), this.#state.nodeOf(action.from)];
    if (!client?.isRunning || node === undefined) return false;
    const connection = this.links.between(client, node);
    if (!connection.isOpen) return false;
    const { name, lastNow: now } = client;
    this.links.disconnect(connection);
    this.#note({ kind: 'disconnected', client: name, node: node.name });
    this.#stepping.add({ type: 'disconnected', node: name, now, from: node.name });
    return true;
  }

  /**
   * Crashes or pauses a client, or moves its clock ahead. The last remaining client never crashes.
   */
  #disturb({ client: name, by, ms = 0 }: ActionOf<'disturb'>): boolean {
    const client = this.named(name);
    if (!client?.isRunning) return false;
    if (by === 'crash') {
      if (this.all.every((one) => one === client || one.hasCrashed)) return false;
      this.#note({ kind: 'crashed', client: name });
      client.crash('kept', 0);
      client.call = undefined;
      this.#state.clients.abandon(({ node }) => node === client, 'the client crashed');
      return true;
    }
    const text = by === 'pause' ? `paused for ${ms} ms` : `had its clock moved ahead by ${ms} ms`;
    this.#note({ kind: 'disturbed', client: name, text });
    if (by === 'pause') [client.isPaused, client.resumesAtMs] = [true, this.#state.elapsedMs + ms];
    else client.skewMs += ms;
    this.#run(client);
    return true;
  }

  #note(event: ClientEvent): void {
    for (const observer of this.#observers) observer.client?.(event);
  }
}
