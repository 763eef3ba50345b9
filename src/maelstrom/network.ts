/**
 * The network between nodes, clients and services. Every message passes here, so loss, delay and
 * counts are exact, and no node gets around a cut:
 *
 *     n1 --send--> [latency] --due--> is n1 -> n2 cut?  yes: dropped   no: n2
 *
 * It neither delays nor drops the messages of clients, and services can always be reached. With a
 * `Transport`, messages then also cross the network of the test's world.
 */

import { Claims } from '#nemesis/world/claims';
import { MessageFilters } from '#nemesis/world/message-filters';
import {
  type CutStyle,
  type Link,
  type LinkQuality,
  Unavailable,
  type World,
} from '#nemesis/world/world';
import { fraction, type Random } from '#packages/core/random/random';
import { strongest } from '../cluster/network/line-state.ts';
import { typesIn } from '../system-kind/messages/types-in.ts';
import { Journal } from './journal.ts';
import { drawLatency, type Latency } from './latency.ts';
import { involvesClient, isClient, type Message } from './protocol.ts';
import { realTimers, type Timers } from './timers.ts';
import type { Traffic } from './traffic-file.ts';
import type { Transport } from './transport/transport.ts';

type Receive = (message: Message) => void;

/** The effect of a fault on a link. */
type Want =
  | { readonly kind: 'cut'; readonly style: CutStyle }
  | { readonly kind: 'quality'; readonly quality: LinkQuality };

const nameOf = (from: string, to: string): string => `${from}->${to}`;

/** Longer than most election timeouts, so that some messages arrive in a later term. */
const lateMsMax = 3000;

const refuse = (quality: LinkQuality): void => {
  const { duplicates = 0, reordered = 0, bytesPerSecond, sliceBytes } = quality;
  if (duplicates + reordered === 0 && bytesPerSecond === undefined && sliceBytes === undefined) {
    return;
  }
  throw new Unavailable(
    'a fault can partition, delay and drop the messages of Maelstrom nodes, nothing else',
  );
};

export interface NetworkOptions {
  readonly nodes: readonly string[];
  readonly latency: Latency;
  readonly random: Random;
  /** The fractions of messages between nodes that arrive twice, and that arrive late. */
  readonly duplicates?: number;
  readonly reordered?: number;
  readonly transport?: Transport | undefined;
  /** Default: real time. */
  readonly timers?: Timers;
  /** False leaves the journal empty, for runs that write no files. */
  readonly isJournaled?: boolean;
  /** Called for every message when it is sent, and when it arrives. */
  readonly onSend?: (message: Message, from: string) => void;
  readonly onReceive?: Receive;
}

export class Network {
  readonly journal = new Journal();
  readonly timers: Timers;
  readonly #options: NetworkOptions;
  readonly #random: Random;
  readonly #isJournaled: boolean;
  /** By link, such as `n1->n2`. */
  readonly sentMessages = new Map<string, number>();
  readonly sentBytes = new Map<string, number>();
  readonly #nodes: ReadonlySet<string>;
  readonly #receivers = new Map<string, Receive>();
  readonly #wants = new Claims<Want>();
  readonly #filters = new MessageFilters();
  /** Cancels the messages that are in flight. */
  readonly #pending = new Set<() => void>();
  readonly #traffic = { servers: 0, clients: 0, betweenNodes: 0, dropped: 0, lost: 0 };
  readonly #disorder = { duplicated: 0, reordered: 0 };
  /** By partitions of the style `hold`, in order. */
  readonly #held = new Set<{ readonly message: Message; readonly from: string }>();
  readonly #down = new Set<string>();
  /** Called with a node whose process has ended. */
  readonly downListeners = new Set<(node: string) => void>();
  #nextId = 0;

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.timers = options.timers ?? realTimers();
    this.#nodes = new Set(options.nodes);
    this.#random = options.random;
    this.#isJournaled = options.isJournaled ?? true;
  }

  get traffic(): Traffic {
    const { duplicates = 0, reordered = 0 } = this.#options;
    return { ...this.#traffic, ...(duplicates + reordered > 0 && this.#disorder) };
  }

  /** Until `setUp`, the node gets no messages from its peers. */
  setDown(node: string): void {
    this.#down.add(node);
    for (const listener of this.downListeners) listener(node);
  }

  setUp(node: string): void {
    this.#down.delete(node);
  }

  isDown(node: string): boolean {
    return this.#down.has(node);
  }

  /** From now on `receive` gets what is sent to this name. */
  attach(name: string, receive: Receive): void {
    this.#receivers.set(name, receive);
  }

  detach(name: string): void {
    this.#receivers.delete(name);
  }

  isKnown(name: string): boolean {
    return this.#receivers.has(name);
  }

  /**
   * `from` is the participant that wrote the message. A node may forward a request under its
   * client's name: that counts as a client's message, as in Maelstrom, but it crosses the link
   * between the two nodes. Messages to clients that are gone are lost.
   */
  send(message: Message, from = message.src, bytes = 0): void {
    const { dest } = message;
    this.#options.onSend?.(message, from);
    if (this.#isJournaled) this.journal.onSend(message, from, this.timers.nowNs());
    this.#traffic[involvesClient(message) ? 'clients' : 'servers'] += 1;
    if (isClient(from) || isClient(dest)) return this.#carryForClient(message, from);
    const isBetweenNodes = this.#isBetweenNodes(from, dest);
    if (isBetweenNodes) this.#traffic.betweenNodes += 1;
    const link = nameOf(from, dest);
    this.sentMessages.set(link, (this.sentMessages.get(link) ?? 0) + 1);
    this.sentBytes.set(link, (this.sentBytes.get(link) ?? 0) + bytes);
    const delayMs = this.#delayMs(link);
    if (!isBetweenNodes) return this.#transmit(message, from, delayMs);
    const { duplicates, reordered } = this.#options;
    this.#transmit(message, from, delayMs + (this.#lateMs('reordered', reordered) ?? 0));
    // A client's request stays unique, even if a node forwards it.
    const copyMs = isClient(message.src) ? undefined : this.#lateMs('duplicated', duplicates);
    if (copyMs !== undefined) this.#transmit(message, from, delayMs + copyMs);
  }

  /** With this probability, a log-uniform delay. */
  #lateMs(counter: 'duplicated' | 'reordered', probability = 0): number | undefined {
    if (probability === 0 || fraction(this.#random) >= probability) return undefined;
    this.#disorder[counter] += 1;
    return Math.round(lateMsMax ** fraction(this.#random));
  }

  #transmit(message: Message, from: string, delayMs: number): void {
    if (delayMs === 0) return this.#carry(message, from);
    const cancel = this.timers.after(delayMs, () => {
      this.#pending.delete(cancel);
      this.#carry(message, from);
    });
    this.#pending.add(cancel);
  }

  #carryForClient(message: Message, from: string): void {
    const { transport } = this.#options;
    // The handshake belongs to one process, so it must not be in flight during a restart.
    const isHandshake = message.body.type === 'init' || message.body.type === 'init_ok';
    const hasNode = this.#nodes.has(from) || this.#nodes.has(message.dest);
    if (!transport || isHandshake || !hasNode) return this.#deliver(message);
    transport.carry(message, from, () => this.#deliverIfUp(message));
  }

  #carry(message: Message, from: string): void {
    if (!this.#passesFilters(message, from)) return;
    const [{ transport }, { dest }] = [this.#options, message];
    if (!transport || !this.#isBetweenNodes(from, dest)) return this.#arrive(message, from);
    if (!transport.links) return transport.carry(message, from, () => this.#arrive(message, from));
    // A proxy does not report what it drops, so a message counts as dropped unless it arrives.
    const cut = this.#cutOf(nameOf(from, dest));
    if (cut) this.#traffic.dropped += 1;
    transport.carry(message, from, () => {
      if (cut && cut !== 'hold') this.#traffic.dropped -= 1;
      this.#deliverIfUp(message);
    });
  }

  #isBetweenNodes(from: string, to: string): boolean {
    return from !== to && this.#nodes.has(from) && this.#nodes.has(to);
  }

  /** The style of the partition on a link, if any. */
  #cutOf(link: string): CutStyle | undefined {
    return strongest(this.#wants.on(link).flatMap((one) => (one.kind === 'cut' ? one.style : [])));
  }

  readonly links: World['links'] = {
    cut: async (owner, links, style) => {
      if (style !== 'drop' && !this.#options.transport)
        throw new Unavailable('a partition of Maelstrom nodes always drops messages');
      this.#want(owner, links, { kind: 'cut', style });
      return this.#options.transport?.links?.cut(owner, links, style);
    },
    degrade: async (owner, links, quality) => {
      refuse(quality);
      const proxied = this.#options.transport?.links;
      if (proxied) return proxied.degrade(owner, links, quality);
      for (const { from, to } of links) {
        this.#wants.drop(owner, nameOf(from, to), ({ kind }) => kind === 'quality');
      }
      this.#want(owner, links, { kind: 'quality', quality });
      return undefined;
    },
    reset: async () => {
      throw new Unavailable('Maelstrom nodes have no connections that could be reset');
    },
    filter: (owner, rule) => this.#filters.add(owner, rule),
    heal: async (owner) => {
      this.#filters.remove(owner);
      for (const link of this.#wants.withdraw(owner)) this.#wants.finish(owner, link);
      for (const one of this.#held) {
        if (this.#cutOf(nameOf(one.from, one.message.dest)) === 'hold') continue;
        this.#held.delete(one);
        this.#arrive(one.message, one.from);
      }
      return this.#options.transport?.links?.heal(owner);
    },
  };

  /** Nothing is delivered after this. */
  close(): void {
    for (const cancel of this.#pending) cancel();
    this.#pending.clear();
    this.#receivers.clear();
  }

  #want(owner: string, links: readonly Link[], want: Want): void {
    for (const { from, to } of links) this.#wants.add(owner, nameOf(from, to), want);
  }

  #qualities(link: string): readonly LinkQuality[] {
    const wants = this.#wants.on(link);
    return wants.flatMap((want) => (want.kind === 'quality' ? [want.quality] : []));
  }

  #delayMs(link: string): number {
    return this.#qualities(link).reduce(
      (sum, { latencyMs = 0, jitterMs = 0 }) =>
        sum + latencyMs + (jitterMs === 0 ? 0 : jitterMs * fraction(this.#random)),
      drawLatency(this.#options.latency, this.#random),
    );
  }

  #arrive(message: Message, from: string): void {
    if (this.isDown(message.dest) && this.#nodes.has(from)) return;
    const link = nameOf(from, message.dest);
    const isUnlucky = ({ loss = 0 }: LinkQuality): boolean =>
      loss > 0 && fraction(this.#random) < loss;
    const cut = this.#cutOf(link);
    if (cut === 'hold') this.#held.add({ message, from });
    if (cut) this.#traffic.dropped += 1;
    else if (this.#qualities(link).some(isUnlucky)) this.#traffic.lost += 1;
    else this.#deliver(message);
  }

  #passesFilters(message: Message, from: string): boolean {
    const { dest: to, body } = message;
    if (!this.#filters.isActive || !this.#isBetweenNodes(from, to)) return true;
    const fate = this.#filters.decide({ from, to }, typesIn(body), () =>
      this.#carry(message, from),
    );
    if (fate === 'drop') this.#traffic.lost += 1;
    return fate === 'pass';
  }

  #deliverIfUp(message: Message): void {
    if (!this.isDown(message.dest)) this.#deliver(message);
  }

  #deliver(message: Message): void {
    this.#nextId += 1;
    // Maelstrom numbers the envelopes, so nodes must tolerate unknown fields.
    const numbered = { id: this.#nextId, ...message };
    if (this.#isJournaled && this.isKnown(message.dest)) this.journal.onReceive(message);
    this.#options.onReceive?.(numbered);
    this.#receivers.get(message.dest)?.(numbered);
  }
}
