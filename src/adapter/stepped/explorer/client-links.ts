/**
 * The links between a program's own clients and its nodes in an episode. Unless the network carries
 * datagrams, each pair of a client and a node has a connection, which delivers messages in order
 * and loses them only when it breaks.
 *
 * The `stream` and `rpc` networks have connections. An action names its message as in `links.ts`:
 * by its cause (`by`, `nth`), and a hash of its type (`shape`).
 */

import type { Action } from '../../../system-kind/episode.ts';
import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import type { Arrival } from '../clients/trail.ts';
import type { Payload } from '../payload.ts';
import { Links } from './links.ts';
import type { EpisodeClient, EpisodeNode, Message } from './node.ts';

export interface Connection {
  readonly client: EpisodeClient;
  readonly node: EpisodeNode;
  /** Whether the connection has carried a message since it last broke. */
  isOpen: boolean;
  /**
   * Whether the node has crashed while the connection was open, and the client has not been told.
   */
  isReset: boolean;
  /** The requests that were in flight when the connection broke, and that may still arrive. */
  late: Message[];
}

export class ClientLinks {
  readonly connections: readonly Connection[];
  readonly #network: ClientNetwork;
  readonly #links: Links;
  readonly #nodes: number;

  /** The `index` values of the clients must follow those of the nodes. */
  constructor(
    network: ClientNetwork,
    nodes: readonly EpisodeNode[],
    clients: readonly EpisodeClient[],
  ) {
    const kind = network === 'datagram' ? network : 'reliable';
    this.#network = network;
    this.#links = new Links(kind, nodes.length + clients.length);
    this.#nodes = nodes.length;
    this.connections = clients.flatMap((client) =>
      nodes.map((node) => ({ client, node, isOpen: false, isReset: false, late: [] })),
    );
  }

  /** Returns the connection between a client and a node, which may be given in either order. */
  between(a: EpisodeNode, b: EpisodeNode): Connection {
    const [node, client] = [Math.min(a.index, b.index), Math.max(a.index, b.index)];
    return this.connections[(client - this.#nodes) * this.#nodes + node] as Connection;
  }

  send(from: EpisodeNode, to: EpisodeNode, body: Payload, by: number): Message {
    this.between(from, to).isOpen = this.#network !== 'datagram';
    return this.#links.send(from, to, body, by);
  }

  /**
   * Returns how many messages must arrive before this one on its connection. The result is negative
   * if the message has been delivered or lost.
   */
  positionInQueue({ from, to, sequence }: Message): number {
    return this.#network === 'datagram' ? 0 : sequence - this.#links.of(from, to).next;
  }

  /** Returns the messages that the connection has yet to deliver in this direction. */
  inFlight(from: EpisodeNode, to: EpisodeNode): Message[] {
    const { messages, next } = this.#links.of(from, to);
    return this.#network === 'datagram' ? [] : messages.slice(next);
  }

  /** Returns the message that the action delivers, if the network allows that. */
  take(
    from: EpisodeNode,
    to: EpisodeNode,
    action: Extract<Action, { do: 'deliver' }>,
  ): { readonly message: Message; readonly arrival: Arrival } | undefined {
    const connection = this.between(from, to);
    const lateOfShape = connection.late.filter(
      (one) => one.from === from && one.shape === action.shape,
    );
    const named = lateOfShape.find(({ by, nth }) => by === action.by && nth === action.nth);
    const message =
      named || connection.isReset ? undefined : this.#links.take(this.#links.of(from, to), action);
    if (message) return { message, arrival: message.deliveries > 0 ? 'duplicate' : 'ordinary' };
    if (named === undefined) return undefined;
    connection.late = connection.late.filter((one) => one !== named);
    return { message: named, arrival: 'late' };
  }

  /**
   * Breaks the connection, and drops the messages in flight. On a stream, the oldest request may
   * still arrive late; later ones may not, so that requests stay in order.
   */
  disconnect(connection: Connection): void {
    const { client, node, isReset } = connection;
    const [oldest] = this.inFlight(client, node);
    if (oldest && this.#network === 'stream' && node.isUp && !isReset) connection.late.push(oldest);
    for (const link of [this.#links.of(client, node), this.#links.of(node, client)])
      link.next = link.messages.length;
    [connection.isOpen, connection.isReset] = [false, false];
  }

  crashed(node: EpisodeNode): void {
    for (const connection of this.connections) {
      if (connection.node === node) [connection.isReset, connection.late] = [connection.isOpen, []];
    }
  }
}
