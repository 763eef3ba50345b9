/** The network between nodes: one link per ordered pair, see link.ts. */

import { MessageFilters } from '#nemesis/world/message-filters';
import type { CutStyle, LinkQuality, Node } from '#nemesis/world/world';
import type { MessageLabel, SimEvent } from './events.ts';
import { Link } from './link.ts';
import { mixName } from './mix.ts';
import type { Environment } from './options.ts';
import type { SimTimeline } from './timeline.ts';
import type { TraceHash } from './trace-hash.ts';

export interface NetworkParts<Message> {
  readonly nodes: readonly Node[];
  readonly seed: number;
  readonly options: Environment['network'];
  /** Describes a message to witnesses. */
  readonly labelOf: (message: Message) => MessageLabel;
  /** The types by which faults choose a message. By default, its label. */
  readonly typesOf?: ((message: Message) => readonly string[]) | undefined;
  /** The pause before a broken connection is dialled again doubles from `min` to `max`. */
  readonly redialMs: { readonly min: number; readonly max: number };
  /** With `bytesPerSecond`: a message is dropped while more bytes than this wait to be sent. */
  readonly maxBufferedBytes?: number | undefined;
  /** A message with more characters is dropped. */
  readonly maxMessageLength?: number | undefined;
  readonly timeline: SimTimeline;
  /** Delivers a message. Called only if `isListening` is true for the receiver. */
  readonly deliver: (to: number, from: Node, message: Message) => void;
  /**
   * Whether the node's kernel would accept a connection or a datagram: the node is running or
   * paused.
   */
  readonly isListening: (node: number) => boolean;
  readonly witness: ((event: SimEvent) => void) | undefined;
  readonly hash: TraceHash | undefined;
  /** Whether messages make a JSON round trip, which checks that nodes share no memory. Slow. */
  readonly serialise: boolean;
  /** Whether to count the bytes that messages would have on the wire. Slow. */
  readonly measure: boolean;
}

/** Shared by all links. */
export interface Traffic {
  messages: number;
  bytes: number;
  delivered: number;
  lost: number;
  duplicated: number;
}

/** A bandwidth-limited channel that transmits one message at a time. */
export interface Line {
  /** When it will have transmitted everything queued. */
  freeNs: number;
}

export class Network<Message> {
  readonly filters = new MessageFilters();
  readonly traffic: Traffic = { messages: 0, bytes: 0, delivered: 0, lost: 0, duplicated: 0 };
  readonly #nodes: readonly Node[];
  /** Indexed by `from * nodes + to`. A node has no link to itself. */
  readonly #links: readonly (Link<Message> | undefined)[];
  readonly #indexOf: ReadonlyMap<Node, number>;

  constructor(parts: NetworkParts<Message>) {
    const { nodes, seed } = parts;
    this.#nodes = nodes;
    this.#indexOf = new Map(nodes.map((node, index) => [node, index]));
    this.#links = nodes.flatMap((from, i) => {
      const uplink: Line = { freeNs: 0 };
      return nodes.map((to, j) => {
        const key = mixName(seed, `${from}->${to}`);
        return i === j
          ? undefined
          : new Link(parts, this.traffic, { from: i, to: j, key, uplink, filters: this.filters });
      });
    });
  }

  /** Throws RangeError unless the names are those of two different nodes. */
  link(from: Node, to: Node): Link<Message> {
    const [i, j] = [this.#indexOf.get(from), this.#indexOf.get(to)];
    const found =
      i === undefined || j === undefined ? undefined : this.#links[i * this.#nodes.length + j];
    if (found === undefined) throw new RangeError(`no such link: ${from}->${to}`);
    return found;
  }

  /** Returns the message's size on the wire, or 0 if sizes are not measured. */
  send(from: number, to: Node, message: Message): number {
    const j = this.#indexOf.get(to);
    const link = j === undefined ? undefined : this.#links[from * this.#nodes.length + j];
    return link === undefined ? 0 : link.send(message);
  }

  /** By link, such as `n1->n2`. */
  sentMessages(): ReadonlyMap<string, number> {
    const nodes = this.#nodes;
    return new Map(
      nodes.flatMap((from, i) =>
        this.#from(i).map((link) => [`${from}->${nodes[link.to]}`, link.sentMessages] as const),
      ),
    );
  }

  /** The node's process has started, and connects to its peers. */
  started(node: number, incarnation: number): void {
    for (const link of this.#from(node)) link.senderStarted(incarnation);
  }

  connect(): void {
    for (const link of this.#links) link?.connect();
  }

  /** The process has exited. Its messages in flight may still arrive; those to it are lost. */
  ended(node: number): void {
    for (const link of this.#from(node)) link.senderEnded();
    for (const link of this.#to(node)) link.receiverEnded();
  }

  shape(from: Node, to: Node, cut: CutStyle | undefined, quality: LinkQuality): void {
    this.link(from, to).shape(cut, quality);
  }

  /**
   * Stops the background faults: from now on only injected faults lose, duplicate or delay
   * messages.
   */
  calm(): void {
    for (const link of this.#links) link?.calm();
  }

  /** Lifts the bandwidth limit of the network itself. */
  unlimit(): void {
    for (const link of this.#links) link?.unlimit();
  }

  #from(node: number): Link<Message>[] {
    return this.#links
      .slice(node * this.#nodes.length, (node + 1) * this.#nodes.length)
      .filter(isLink);
  }

  #to(node: number): Link<Message>[] {
    return this.#links.filter(isLink).filter((link) => link.to === node);
  }
}

const isLink = <T>(link: T | undefined): link is T => link !== undefined;
