/**
 * One direction of the network between two nodes.
 *
 *     stream     dial -> connected ......... broken (peer died, reset, partition) -> dial again with exponential backoff
 *                ordered; messages are lost if they are in flight when it breaks, or sent while it is not connected
 *     datagram   each message can be delayed, lost, duplicated or reordered independently
 *
 *     cut        hold: messages wait and arrive on healing      drop: they are lost, and the connection breaks on healing
 *                refuse: the connection breaks at once and cannot be re-established until healing
 *
 * Every random decision about a message is a hash of the link, the sender's incarnation and the
 * message's sequence number on the link.
 */

import type { MessageFilters } from '#nemesis/world/message-filters';
import type { CutStyle, LinkQuality } from '#nemesis/world/world';
import { maxHeldMessages, reorderFactor } from './limits.ts';
import { draw, happens, mix, unit } from './mix.ts';
import type { Line, NetworkParts, Traffic } from './network.ts';
import { Call, type Due } from './queue.ts';
import { stallNs } from './retransmit.ts';
import { utf8Bytes } from './utf8.ts';

/** One salt per random decision about a message. */
const salts = {
  latency: 1,
  jitter: 2,
  loss: 3,
  duplicate: 4,
  reorder: 5,
  copy: 6,
  dial: 7,
  release: 8,
  straggler: 9,
  late: 10,
} as const;

interface Place {
  readonly from: number;
  readonly to: number;
  /** 32 bits derived from the seed, unique to this link. */
  readonly key: number;
  /** Shared by all links of the sender. */
  readonly uplink: Line;
  /** Shared by all links. */
  readonly filters: MessageFilters;
}

/** A message in flight. */
class Flight<Message> implements Due {
  readonly #link: Link<Message>;
  readonly message: Message;
  /** The connection that carries it. It is lost if the link has another by the time it arrives. */
  readonly connection: number;
  /** The source of all random decisions about it. */
  readonly bits: number;
  /** For witnesses only. */
  readonly id: number;
  /** It has arrived, or was rescheduled because the link's quality changed. */
  isOver = false;
  #length = 0;

  constructor(link: Link<Message>, message: Message, connection: number, bits: number, id: number) {
    this.#link = link;
    this.message = message;
    this.connection = connection;
    this.bits = bits;
    this.id = id;
  }

  /** Characters of the message as JSON. */
  get length(): number {
    this.#length ||= JSON.stringify(this.message).length;
    return this.#length;
  }

  fire(): void {
    this.#link.arrive(this);
  }
}

export class Link<Message> {
  sentMessages = 0;
  readonly to: number;
  readonly #fromName: string;
  readonly #key: number;
  readonly #parts: NetworkParts<Message>;
  readonly #traffic: Traffic;
  readonly #filters: MessageFilters;
  readonly #isStream: boolean;
  #hasBaseFaults: boolean;
  /** No witness, hashing, measuring or serialising is enabled. */
  readonly #isPlain: boolean;
  /** Identity of the sender's incarnation on this link, and the number of its last message. */
  #identity = 0;
  #sequence = 0;
  #senderUp = false;
  #connected = false;
  /** The number of the current connection. A dial in progress belongs to the next one. */
  #connection = 0;
  #dials = 0;
  #redialMs: number;
  /** A stream delivers nothing before this. */
  #lastArrivalNs = 0;
  readonly #uplink: Line;
  #bytesPerSecond: number | undefined;
  readonly #hasSizeLimits: boolean;
  /** Used if a fault limits this link's bandwidth. */
  readonly #line: Line = { freeNs: 0 };
  #cut: CutStyle | undefined;
  #quality: LinkQuality | undefined;
  #held: Flight<Message>[] = [];
  /** The messages sent under the current degraded quality. Some have already arrived. */
  #delayed: Flight<Message>[] = [];
  /** The arrival time of the last message that was sent while the link was not degraded. */
  #lastPlainNs = 0;

  constructor(
    parts: NetworkParts<Message>,
    traffic: Traffic,
    { from, to, key, uplink, filters }: Place,
  ) {
    this.#filters = filters;
    this.#parts = parts;
    this.#traffic = traffic;
    this.#fromName = parts.nodes[from] as string;
    this.to = to;
    this.#key = key;
    this.#redialMs = parts.redialMs.min;
    this.#uplink = uplink;
    this.#bytesPerSecond = parts.options.bytesPerSecond;
    this.#hasSizeLimits = (parts.maxBufferedBytes ?? parts.maxMessageLength) !== undefined;
    const { transport, loss, duplicates, reordered, stragglers } = parts.options;
    this.#isStream = transport === 'stream';
    const { hash, witness, measure, serialise } = parts;
    this.#isPlain = hash === undefined && witness === undefined && !measure && !serialise;
    this.#hasBaseFaults = loss + duplicates + reordered + stragglers > 0;
  }

  /** If false, messages can be lost, duplicated and reordered individually. */
  get isStream(): boolean {
    return this.#isStream;
  }

  get isCut(): boolean {
    return this.#cut !== undefined;
  }

  get isConnected(): boolean {
    return this.#connected;
  }

  /** Returns the message's size on the wire, or 0 if sizes are not measured. */
  send(message: Message): number {
    this.#sequence += 1;
    this.#traffic.messages += 1;
    this.sentMessages += 1;
    // Signed, because V8 would allocate half of all unsigned values on the heap.
    const bits = mix(this.#identity ^ this.#parts.timeline.course, this.#sequence) | 0;
    const sent = this.#isPlain ? message : this.#passedOn(message);
    const flight = new Flight(this, sent, this.#connection, bits, this.#traffic.messages);
    const bytes = this.#isPlain ? 0 : this.#noteSent(flight);
    if (!this.#connected) this.#lose(flight, 'not connected');
    else if (this.#hasSizeLimits && this.#exceedsLimits(flight))
      this.#lose(flight, 'send limit exceeded');
    else if (this.#isStream) this.#stream(flight);
    else this.#datagram(flight);
    return bytes;
  }

  #exceedsLimits(flight: Flight<Message>): boolean {
    const { maxBufferedBytes, maxMessageLength, timeline } = this.#parts;
    const waitingNs = this.#uplink.freeNs - timeline.nowNs();
    const buffered = (waitingNs * (this.#bytesPerSecond ?? 0)) / 1e9;
    if (maxBufferedBytes !== undefined && buffered > maxBufferedBytes) return true;
    return maxMessageLength !== undefined && flight.length > maxMessageLength;
  }

  /** By reference, as an immutable value, or after a JSON round trip. */
  #passedOn(message: Message): Message {
    return this.#parts.serialise ? JSON.parse(JSON.stringify(message)) : message;
  }

  #noteSent(flight: Flight<Message>): number {
    const { hash, witness, measure, timeline, labelOf } = this.#parts;
    const { message } = flight;
    const timeNs = timeline.nowNs();
    if (hash !== undefined) {
      hash.number(timeNs);
      hash.number(this.#key);
      hash.json(message);
    }
    const bytes = measure ? utf8Bytes(JSON.stringify(message)) + 4 : 0;
    witness?.({
      kind: 'sent',
      timeNs,
      ...this.#names(flight),
      ...labelOf(message),
      ...(measure && { bytes }),
    });
    this.#traffic.bytes += bytes;
    return bytes;
  }

  /** Delivers, holds or drops a message that has reached the receiver. */
  arrive(flight: Flight<Message>): void {
    if (flight.isOver) return;
    flight.isOver = true;
    if (flight.connection !== this.#connection) return this.#lose(flight, 'connection broken');
    if (this.#cut === 'hold') {
      if (this.#held.length < maxHeldMessages) this.#held.push(flight);
      else this.#lose(flight, 'too many are held');
      return;
    }
    if (this.#cut !== undefined) return this.#lose(flight, `cut (${this.#cut})`);
    const { isListening, deliver } = this.#parts;
    if (!isListening(this.to)) return this.#lose(flight, 'nobody is there');
    if (this.#filters.isActive && !this.#passesFilters(flight)) return;
    this.#traffic.delivered += 1;
    if (!this.#isPlain) this.#noteDelivered(flight);
    deliver(this.to, this.#fromName, flight.message);
  }

  /** A message that is held for its type outlives its connection, so it can follow a restart. */
  #passesFilters(flight: Flight<Message>): boolean {
    const { typesOf, labelOf, timeline } = this.#parts;
    const { message, bits, id } = flight;
    const types = typesOf?.(message) ?? [labelOf(message).message];
    const fate = this.#filters.decide(this.#names(flight), types, () =>
      timeline.push(timeline.nowNs(), new Flight(this, message, this.#connection, bits, id)),
    );
    if (fate === 'drop') this.#lose(flight, 'dropped for its type');
    return fate === 'pass';
  }

  #noteDelivered(flight: Flight<Message>): void {
    const { hash, witness, timeline } = this.#parts;
    if (hash !== undefined) {
      hash.number(timeline.nowNs());
      hash.number(this.#key);
      hash.number(flight.id);
    }
    witness?.({ kind: 'delivered', timeNs: timeline.nowNs(), ...this.#names(flight) });
  }

  senderStarted(incarnation: number): void {
    this.#identity = mix(this.#key, incarnation);
    this.#sequence = 0;
    this.#senderUp = true;
    this.#redialMs = this.#parts.redialMs.min;
    if (this.#isStream) this.#dial();
    else this.#connected = true;
  }

  /** Skips the dial, for running nodes that were connected before this network existed. */
  connect(): void {
    if (!this.#senderUp || !this.#parts.isListening(this.to)) return;
    this.#dials += 1;
    this.#connected = true;
  }

  /** Messages in flight still arrive. */
  senderEnded(): void {
    this.#senderUp = false;
    this.#connected = false;
    this.#dials += 1;
  }

  receiverEnded(): void {
    if (this.#isStream) this.break();
    else this.#loseHeld('the receiver died');
  }

  /** Breaks the connection, which loses the messages in flight. */
  break(): void {
    if (!this.#isStream) return;
    this.#connection += 1;
    this.#loseHeld('connection broken');
    this.#connected = false;
    if (this.#senderUp) this.#redial();
  }

  shape(cut: CutStyle | undefined, quality: LinkQuality): void {
    this.#quality = Object.keys(quality).length === 0 ? undefined : quality;
    this.#hurry();
    const before = this.#cut;
    if (cut === before) return;
    this.#cut = cut;
    if (cut === 'refuse' || before === 'drop') this.break();
    if (before !== 'hold') return;
    if (cut === undefined) this.#release();
    else this.#loseHeld(`cut (${cut})`);
  }

  /** Stops the network's background faults. Messages in flight arrive as scheduled. */
  calm(): void {
    this.#hasBaseFaults = false;
  }

  unlimit(): void {
    this.#bytesPerSecond = undefined;
  }

  #stream(flight: Flight<Message>): void {
    const { timeline } = this.#parts;
    const { bits } = flight;
    let ns = timeline.nowNs() + this.#latencyNs(bits, flight);
    if (this.#hasBaseFaults || this.#quality !== undefined) ns += stallNs(this.#rate('loss'), bits);
    // A connection delivers in order.
    if (ns < this.#lastArrivalNs) ns = this.#lastArrivalNs;
    this.#lastArrivalNs = ns;
    if (this.#quality === undefined) this.#lastPlainNs = ns;
    else this.#delay(flight);
    timeline.push(ns, flight);
  }

  /** Remembers a message that a fault delays, to reschedule it when the fault ends. */
  #delay(flight: Flight<Message>): void {
    if (this.#delayed.length >= 4096) {
      this.#delayed = this.#delayed.filter(({ isOver }) => !isOver);
    }
    this.#delayed.push(flight);
  }

  /** Reschedules the delayed messages when the link's quality changes. */
  #hurry(): void {
    const { timeline } = this.#parts;
    const delayed = this.#delayed.filter(({ isOver }) => !isOver);
    this.#delayed = [];
    if (delayed.length === 0) return;
    this.#line.freeNs = timeline.nowNs();
    this.#lastArrivalNs = this.#lastPlainNs;
    for (const flight of delayed) {
      flight.isOver = true;
      const { message, connection, bits, id } = flight;
      const again = new Flight(this, message, connection, mix(bits, salts.release), id);
      // A straggler stays late.
      const late = this.#isStream ? 0 : this.#straggleNs(bits);
      const ns = timeline.nowNs() + this.#latencyNs(again.bits, again) + late;
      if (this.#isStream) this.#lastArrivalNs = Math.max(ns, this.#lastArrivalNs);
      if (this.#quality !== undefined) this.#delayed.push(again);
      timeline.push(this.#isStream ? this.#lastArrivalNs : ns, again);
    }
  }

  #datagram(flight: Flight<Message>): void {
    const { timeline } = this.#parts;
    const { bits } = flight;
    const nowNs = timeline.nowNs();
    const ns = this.#latencyNs(bits, flight);
    if (!this.#hasBaseFaults && this.#quality === undefined) {
      timeline.push(nowNs + ns, flight);
      return;
    }
    if (happens(this.#rate('duplicates'), bits, salts.duplicate)) {
      this.#traffic.duplicated += 1;
      const copy = new Flight(this, flight.message, flight.connection, bits, flight.id);
      if (this.#quality !== undefined) this.#delay(copy);
      const copyBits = mix(bits, salts.copy);
      timeline.push(nowNs + this.#latencyNs(copyBits, flight) + this.#straggleNs(copyBits), copy);
    }
    if (happens(this.#rate('loss'), bits, salts.loss)) return this.#lose(flight, 'lost');
    if (this.#quality !== undefined) this.#delay(flight);
    const late = happens(this.#rate('reordered'), bits, salts.reorder) ? reorderFactor : 1;
    timeline.push(nowNs + ns * late + this.#straggleNs(bits), flight);
  }

  /** Only a few messages are very late: most stale-message bugs need one, and none needs all. */
  #straggleNs(bits: number): number {
    const { stragglers, stragglerMs } = this.#parts.options;
    if (!this.#hasBaseFaults || !happens(stragglers, bits, salts.straggler)) return 0;
    return Math.round(draw(stragglerMs, mix(bits, salts.late)) * 1e6);
  }

  /** Whole nanoseconds. */
  #latencyNs(bits: number, flight: Flight<Message>): number {
    const uplink = this.#bytesPerSecond;
    let ms = draw(this.#parts.options.latencyMs, bits);
    const quality = this.#quality;
    let waitNs = uplink === undefined ? 0 : this.#transmitNs(flight, this.#uplink, uplink);
    if (quality !== undefined) {
      const { latencyMs = 0, jitterMs = 0, bytesPerSecond } = quality;
      ms += latencyMs + jitterMs * unit(mix(bits, salts.jitter));
      if (bytesPerSecond !== undefined) {
        waitNs = Math.max(waitNs, this.#transmitNs(flight, this.#line, bytesPerSecond));
      }
    }
    // The low bits add resolution that the distribution's table lacks.
    return Math.round(ms * 1e6) + (bits & 0xfff) + waitNs;
  }

  /** The time until the last byte has left, queued behind all earlier messages. */
  #transmitNs(flight: Flight<Message>, line: Line, bytesPerSecond: number): number {
    const nowNs = this.#parts.timeline.nowNs();
    const bytes = flight.length + 4;
    line.freeNs = Math.max(nowNs, line.freeNs) + Math.ceil((bytes * 1e9) / bytesPerSecond);
    return line.freeNs - nowNs;
  }

  /** Combines the background rate with that of faults, as independent probabilities. */
  #rate(what: 'loss' | 'duplicates' | 'reordered'): number {
    const always = this.#hasBaseFaults ? this.#parts.options[what] : 0;
    return 1 - (1 - always) * (1 - (this.#quality?.[what] ?? 0));
  }

  #release(): void {
    const { timeline } = this.#parts;
    for (const flight of this.#held.splice(0)) {
      // It is in flight again.
      flight.isOver = false;
      const ns = timeline.nowNs() + this.#latencyNs(mix(flight.bits, salts.release), flight);
      this.#lastArrivalNs = this.#isStream
        ? Math.max(ns, this.#lastArrivalNs)
        : this.#lastArrivalNs;
      timeline.push(this.#isStream ? this.#lastArrivalNs : ns, flight);
    }
  }

  #loseHeld(why: string): void {
    for (const flight of this.#held.splice(0)) this.#lose(flight, why);
  }

  #lose(flight: Flight<Message>, why: string): void {
    this.#traffic.lost += 1;
    const { witness, timeline } = this.#parts;
    witness?.({ kind: 'lost', timeNs: timeline.nowNs(), ...this.#names(flight), why });
  }

  #names({ id }: Flight<Message>): {
    readonly id: number;
    readonly from: string;
    readonly to: string;
  } {
    const { nodes } = this.#parts;
    return { id, from: this.#fromName, to: nodes[this.to] as string };
  }

  /**
   * Connects after a round trip if the peer is listening. Also connects through `hold` and `drop`,
   * as proxies do.
   */
  #dial(): void {
    const { timeline, options, isListening } = this.#parts;
    this.#dials += 1;
    const dial = this.#dials;
    const bits = mix(mix(this.#identity, salts.dial), dial);
    const ns = timeline.nowNs() + 2 * Math.round(draw(options.latencyMs, bits) * 1e6);
    const dialled = (): void => {
      if (dial !== this.#dials) return;
      if (this.#cut === 'refuse' || !isListening(this.to)) return this.#redial();
      // Messages still in flight on an earlier connection are lost.
      this.#connection += 1;
      this.#loseHeld('a later connection');
      this.#connected = true;
      this.#redialMs = this.#parts.redialMs.min;
    };
    timeline.push(ns, new Call(dialled));
  }

  #redial(): void {
    const { timeline } = this.#parts;
    this.#dials += 1;
    const dial = this.#dials;
    const again = (): void => {
      if (dial === this.#dials && this.#senderUp) this.#dial();
    };
    timeline.push(timeline.nowNs() + this.#redialMs * 1e6, new Call(again));
    this.#redialMs = Math.min(2 * this.#redialMs, this.#parts.redialMs.max);
  }
}
