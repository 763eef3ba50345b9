/**
 * The links between a program's own clients and its nodes in an episode. Except for datagrams, each
 * pair has a connection, which keeps the order and loses messages only when it breaks.
 */

import type { Action } from '../../../system-kind/episode.ts';
import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import type { Arrival } from '../clients/trail.ts';
import type { Payload } from '../payload.ts';
import { Links } from './links.ts';
import type { Message, WorldClient, WorldNode } from './node.ts';

export interface Connection {
  readonly client: WorldClient;
  readonly node: WorldNode;
  /** Whether it has carried a message since it last broke. */
  isOpen: boolean;
  /** The node has crashed, and the client has yet to notice. */
  isReset: boolean;
  /** The requests of broken connections that may still arrive. */
  late: Message[];
}

export class ClientLinks {
  readonly connections: readonly Connection[];
  readonly #network: ClientNetwork;
  readonly #links: Links;
  readonly #nodes: number;

  /** The indices of the clients follow those of the nodes. */
  constructor(
    network: ClientNetwork,
    nodes: readonly WorldNode[],
    clients: readonly WorldClient[],
  ) {
    const kind = network === 'datagram' ? network : 'reliable';
    this.#network = network;
    this.#links = new Links(kind, nodes.length + clients.length);
    this.#nodes = nodes.length;
    this.connections = clients.flatMap((client) =>
      nodes.map((node) => ({ client, node, isOpen: false, isReset: false, late: [] })),
    );
  }

  /** The two may come in either order. */
  between(a: WorldNode, b: WorldNode): Connection {
    const [node, client] = [Math.min(a.index, b.index), Math.max(a.index, b.index)];
    return this.connections[(client - this.#nodes) * this.#nodes + node] as Connection;
  }

  send(from: WorldNode, to: WorldNode, body: Payload, by: number): Message {
    this.between(from, to).isOpen = this.#network !== 'datagram';
    return this.#links.send(from, to, body, by);
  }

  /** How many messages of its connection must arrive before it; negative if its turn is over. */
  placeOf({ from, to, sequence }: Message): number {
    return this.#network === 'datagram' ? 0 : sequence - this.#links.of(from, to).next;
  }

  /** The messages that the connection has yet to deliver in this direction. */
  inFlight(from: WorldNode, to: WorldNode): Message[] {
    const { messages, next } = this.#links.of(from, to);
    return this.#network === 'datagram' ? [] : messages.slice(next);
  }

  /** Returns the message that the action delivers, if the network allows that. */
  take(
    from: WorldNode,
    to: WorldNode,
    action: Extract<Action, { do: 'deliver' }>,
  ): { readonly message: Message; readonly arrival: Arrival } | undefined {
    const connection = this.between(from, to);
    const alike = connection.late.filter((one) => one.from === from && one.shape === action.shape);
    const named = alike.find(({ by, nth }) => by === action.by && nth === action.nth);
    const message =
      named || connection.isReset ? undefined : this.#links.take(this.#links.of(from, to), action);
    if (message) return { message, arrival: message.deliveries > 0 ? 'duplicate' : 'ordinary' };
    if (named === undefined) return undefined;
    connection.late = connection.late.filter((one) => one !== named);
    return { message: named, arrival: 'late' };
  }

  /** Of a stream's requests, only the oldest may still arrive, so that their order holds. */
  disconnect(connection: Connection): void {
    const { client, node, isReset } = connection;
    const [oldest] = this.inFlight(client, node);
    if (oldest && this.#network === 'stream' && node.isUp && !isReset) connection.late.push(oldest);
    for (const link of [this.#links.of(client, node), this.#links.of(node, client)])
      link.next = link.messages.length;
    [connection.isOpen, connection.isReset] = [false, false];
  }

  crashed(node: WorldNode): void {
    for (const connection of this.connections) {
      if (connection.node === node) [connection.isReset, connection.late] = [connection.isOpen, []];
    }
  }
}
