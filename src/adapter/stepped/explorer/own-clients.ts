/**
 * A program's own clients in the world of an episode. Each starts with its first operation, and
 * handles every input at once.
 */

import { mix } from '../../../sim/mix.ts';
import type { Action } from '../../../system-kind/episode.ts';
import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import { clientName, isReturn } from '../clients/contract.ts';
import { returnText } from '../clients/outcome.ts';
import type { ClientEvent, Letter } from '../clients/trail.ts';
import { contractVersion, type Effect, type Input } from '../contract.ts';
import { ClientLinks, type Connection } from './client-links.ts';
import { type Message, WorldClient, type WorldNode } from './node.ts';
import type { Witness } from './witness.ts';
import type { World } from './world.ts';

type ActionOf<Kind> = Extract<Action, { do: Kind }>;

/** What the world does for its clients as for its nodes. */
export interface Stepping {
  readonly seed: number;
  /** Adds an input to the next step. */
  add(input: Input): void;
  /** Adds the due ticks and timer of a participant. */
  run(participant: WorldNode): void;
  isCutFromClients(node: WorldNode): boolean;
}

const letterOf = ({ from, to, body }: Message): Letter =>
  to instanceof WorldClient
    ? { client: to.name, node: from.name, isReply: true, body }
    : { client: from.name, node: to.name, isReply: false, body };

export class OwnClients {
  readonly all: readonly WorldClient[];
  readonly network: ClientNetwork;
  readonly links: ClientLinks;
  /** The messages from and to clients that no policy has taken yet. */
  readonly outbox: Message[] = [];
  readonly #world: World;
  readonly #stepping: Stepping;
  readonly #witnesses: readonly Witness[];
  readonly #byName: ReadonlyMap<string, WorldClient>;

  constructor(
    world: World,
    network: ClientNetwork,
    stepping: Stepping,
    witnesses: readonly Witness[],
  ) {
    this.all = Array.from(
      { length: world.setup.clients },
      (_, i) => new WorldClient(clientName(i + 1), world.nodes.length + i),
    );
    this.network = network;
    this.links = new ClientLinks(network, world.nodes, this.all);
    this.#world = world;
    this.#stepping = stepping;
    this.#witnesses = witnesses;
    this.#byName = new Map(this.all.map((client) => [client.name, client]));
  }

  named(name: string): WorldClient | undefined {
    return this.#byName.get(name);
  }

  /** Those that can take an operation now. */
  get idle(): WorldClient[] {
    return this.all.filter(({ call, hasCrashed, isPaused }) => !call && !hasCrashed && !isPaused);
  }

  /** Whether the connection can deliver nothing, so that its client must be told. */
  isBroken({ node, isReset }: Connection): boolean {
    return isReset || !node.isUp || this.#stepping.isCutFromClients(node);
  }

  /** As `World.#execute`. Undefined for an action that concerns no client. */
  execute(action: Action): boolean | Action | undefined {
    if (action.do === 'invoke') return this.#invoke(action);
    if (action.do === 'disconnect') return this.#disconnect(action);
    if (action.do === 'disturb') return this.#disturb(action);
    if (action.do !== 'deliver') return undefined;
    const [sender, recipient] = [this.named(action.from), this.named(action.node)];
    if (sender === undefined && recipient === undefined) return undefined;
    const from = sender ?? this.#world.nodeOf(action.from);
    const to = sender ? this.#world.nodeOf(action.node) : recipient;
    return from !== undefined && to !== undefined && this.#deliver(from, to, action);
  }

  passTime(): void {
    for (const client of this.all) {
      client.isPaused &&= this.#world.elapsedMs < client.resumesAtMs;
      this.#run(client);
    }
  }

  /** Carries out the effect of a client, except for those that nodes have too. */
  perform(client: WorldClient, effect: Effect, by: number): void {
    if (effect.type === 'send') this.send(client, effect, by);
    if (!isReturn(effect) || effect.id !== client.call?.request.id) return;
    client.call = undefined;
    this.#note({ kind: 'returned', client: client.name, text: returnText(effect) });
    this.#world.clients.receiveOwn(effect, client.server);
  }

  send(from: WorldNode, { to: name, body }: Extract<Effect, { type: 'send' }>, by: number): void {
    const to = from instanceof WorldClient ? this.#world.nodeOf(name) : this.named(name);
    if (to === undefined || (to instanceof WorldClient && !to.isUp)) return;
    const message = this.links.send(from, to, body, by);
    this.outbox.push(message);
    this.#note({ kind: 'sent', ...letterOf(message) });
  }

  /** An action that names a node goes to a client that has last heard from it, if one is idle. */
  #invoke(action: ActionOf<'invoke'>): boolean | Action {
    const { idle } = this;
    const near = idle.filter(({ server }) => server?.name === action.node);
    const choices = near.length > 0 ? near : idle;
    const client = this.named(action.node) ?? choices[(mix(action.id, 0) >>> 1) % choices.length];
    if (client === undefined || !idle.includes(client)) return false;
    const { clients, elapsedMs } = this.#world;
    if (client.starts === 0) this.#start(client);
    const request = clients.invoke(client, action.op, elapsedMs, this.all.indexOf(client));
    client.call = { request, sinceMs: elapsedMs };
    this.#note({ kind: 'requested', client: client.name, request });
    this.#run(client);
    this.#stepping.add({ type: 'request', node: client.name, now: client.lastNow, body: request });
    return { do: 'invoke', id: action.id, node: client.name, op: action.op };
  }

  #start(client: WorldClient): void {
    const { setup, nodes, elapsedMs } = this.#world;
    const bits = mix(this.#stepping.seed, -1 - this.all.indexOf(client));
    [client.starts, client.isUp] = [1, true];
    client.nextTickMs = elapsedMs + 1 + (mix(bits, 1) % Math.ceil(setup.tickMs));
    this.#note({ kind: 'started', client: client.name });
    this.#stepping.add({
      type: 'start',
      node: client.name,
      now: this.#world.clockOf(client),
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

  #run(client: WorldClient): void {
    if (!client.isRunning) return;
    client.lastNow = this.#world.clockOf(client);
    this.#stepping.run(client);
  }

  #deliver(from: WorldNode, to: WorldNode, action: ActionOf<'deliver'>): boolean | Action {
    const { node } = this.links.between(from, to);
    if (!to.isRunning || this.#stepping.isCutFromClients(node)) return false;
    const { message, arrival = 'ordinary' } = this.links.take(from, to, action) ?? {};
    if (message === undefined) return false;
    const { by, nth, shape, body } = message;
    message.deliveries += 1;
    this.#note({ kind: 'arrived', arrival, ...letterOf(message) });
    if (to instanceof WorldClient) {
      to.server = from;
      this.#run(to);
    } else this.#stepping.run(to);
    const now = this.#world.clockOf(to);
    this.#stepping.add({ type: 'message', node: to.name, now, from: from.name, body });
    const { late: _, ...taken } = { ...action, by, nth, shape };
    return arrival === 'ordinary' ? taken : { ...taken, late: true };
  }

  /**
   * The input comes alone, and at the client's last time. A timer could otherwise send a request
   * first, which the client would take for failed although its new connection delivers it.
   */
  #disconnect(action: ActionOf<'disconnect'>): boolean {
    const [client, node] = [this.named(action.client), this.#world.nodeOf(action.from)];
    if (!client?.isRunning || node === undefined) return false;
    const connection = this.links.between(client, node);
    if (!connection.isOpen) return false;
    const { name, lastNow: now } = client;
    this.links.disconnect(connection);
    this.#note({ kind: 'disconnected', client: name, node: node.name });
    this.#stepping.add({ type: 'disconnected', node: name, now, from: node.name });
    return true;
  }

  /** The last client never crashes. */
  #disturb({ client: name, by, ms = 0 }: ActionOf<'disturb'>): boolean {
    const client = this.named(name);
    if (!client?.isRunning) return false;
    if (by === 'crash') {
      if (this.all.every((one) => one === client || one.hasCrashed)) return false;
      this.#note({ kind: 'crashed', client: name });
      client.crash('kept', 0);
      client.call = undefined;
      this.#world.clients.abandon(({ node }) => node === client, 'the client crashed');
      return true;
    }
    const text = by === 'pause' ? `paused for ${ms} ms` : `had its clock moved ahead by ${ms} ms`;
    this.#note({ kind: 'disturbed', client: name, text });
    if (by === 'pause') [client.isPaused, client.resumesAtMs] = [true, this.#world.elapsedMs + ms];
    else client.skewMs += ms;
    this.#run(client);
    return true;
  }

  #note(event: ClientEvent): void {
    for (const witness of this.#witnesses) witness.client?.(event);
  }
}
