/**
 * One end of a TCP connection, as the kernel holds it: it keeps sending and receiving while its
 * process is paused or dead.
 */

import { fullBuffersPrefix } from '#reports/trace/event-log';
import type { VirtualProcess } from '../kernel/process.ts';
import type { Route, Sender } from './route.ts';
import { type Segmentation, segmentGapNs } from './segmentation.ts';
import { TcpTimeouts, type TimedConnection } from './timeouts.ts';

type Payload =
  | { readonly kind: 'data'; readonly bytes: Buffer; readonly onDelivered: (size: number) => void }
  | { readonly kind: 'fin' | 'reset' | 'accept' | 'probe' }
  | { readonly kind: 'connect'; readonly arrive: () => void };

const sizeOf = (payload: Payload): number => (payload.kind === 'data' ? payload.bytes.length : 0);

interface Segment {
  readonly payload: Payload;
  readonly bits: number;
  readonly sentNs: number;
  /** When it has passed the machine's bandwidth limit. */
  readonly leavesNs: number;
  /** The least time between the arrival of the previous segment and its own. */
  readonly gapNs: number;
  ns: number;
}

/** The most that one read returns, as in Node. */
const readBytes = 64 * 1024;

/** A writer waits while this much is in flight or unread: roughly the socket buffers of Linux. */
const windowBytes = 2 * 1024 * 1024;

export class Endpoint implements Sender, TimedConnection {
  readonly route: Route;
  readonly timeouts: TcpTimeouts;
  /** Undefined if writes are not cut. */
  readonly segmentation: Segmentation | undefined;
  peer: Endpoint | undefined;
  sentBytes = 0;
  deliveredBytes = 0;
  isConnected = false;
  wasAccepted = false;
  isClosed = false;
  /** The peer has finished sending. */
  hasFin = false;
  error: 'ECONNREFUSED' | 'ECONNRESET' | 'ETIMEDOUT' | undefined;
  /**
   * Runs as an event of the process whenever the state above changes, data arrives or the window
   * opens.
   */
  onChange: () => void = () => undefined;
  /** Called at once, in any process, before that event. */
  onPending: (() => void) | undefined;
  readonly #process: VirtualProcess;
  readonly #back: Route;
  readonly #key: number;
  readonly #inbox: Buffer[] = [];
  #flying: Segment[] = [];
  #unreadBytes = 0;
  /** The smaller window of a stalled connection. See `updateWindow`. */
  #stalledBytes: number | undefined;
  #holds = 0;
  #hasSentFin = false;
  #isWaking = false;
  /** The machine has dropped the connection without telling the peer. */
  #isForgotten = false;
  /** The request of `connect`, which is retransmitted until its response is on the way. */
  #syn: Payload | undefined;

  constructor(process: VirtualProcess, route: Route, back: Route, key: number) {
    const { network, timeline } = process.simulation;
    this.#process = process;
    this.route = route;
    this.#back = back;
    this.#key = key;
    this.timeouts = new TcpTimeouts(this, timeline);
    this.segmentation = network.segmentationOf(route, key);
    route.senders.add(this);
    process.resources.add(this);
  }

  get isWindowFull(): boolean {
    return this.freeBytes <= 0;
  }

  /** The size of the write that would fill the window. */
  get freeBytes(): number {
    return (this.#stalledBytes ?? windowBytes + 1) - this.#unreadBytes;
  }

  get isReachable(): boolean {
    return this.route.isOpen && this.#back.isOpen;
  }

  get isHalfOpen(): boolean {
    return this.peer ? this.peer.#isForgotten : false;
  }

  get hasData(): boolean {
    return this.#inbox.length > 0;
  }

  /** `arrive` runs when the request reaches the other machine. */
  connect(arrive: () => void): void {
    this.#syn = { kind: 'connect', arrive };
    if (this.route.cut === 'refuse') this.fail('ECONNREFUSED');
    else this.#send(this.#syn);
  }

  accept(peer: Endpoint): void {
    this.peer = peer;
    peer.peer = this;
    this.wasAccepted = true;
    this.isConnected = true;
    this.#send({ kind: 'accept' });
  }

  write(bytes: Buffer): void {
    if (this.isClosed || this.error !== undefined) return;
    const { simulation } = this.#process;
    simulation.onSend?.(this.route);
    simulation.note(this.#key, bytes);
    this.#unreadBytes += bytes.length;
    if (this.#stalledBytes !== undefined && this.isWindowFull)
      simulation.record?.(this.route.from, 'process', fullBuffersPrefix + this.route.to);
    const size = this.route.quality.sliceBytes ?? readBytes;
    // Without latency, a provisional write arrives just before it is committed.
    let earlyBytes = 0;
    let logDelivery: ((size: number) => void) | undefined = (part) => {
      earlyBytes += part;
    };
    const onDelivered = (part: number): void => logDelivery?.(part);
    for (let at = 0; at < bytes.length; at += size) {
      const part = bytes.length > size ? bytes.subarray(at, at + size) : bytes;
      this.#send({ kind: 'data', bytes: part, onDelivered });
    }
    this.#process.effect({
      commit: () => {
        this.sentBytes += bytes.length;
        logDelivery = simulation.network.count(this.route, bytes, this);
        if (earlyBytes > 0) logDelivery?.(earlyBytes);
      },
      undo: () => this.#recall(),
    });
  }

  /**
   * Lets the buffers fill soon after a stall begins, if the test asks for that. Heartbeats would
   * take an hour to fill them. A connection that is opened during a pause keeps all its room, so a
   * program that reconnects after a write timeout waits no more often than it really would.
   */
  updateWindow(): void {
    const room = this.#process.simulation.environment.network.stalledBufferBytes;
    if (!room || !this.route.isPeer || this.peer === undefined) return;
    const isStalled = !this.route.isOpen || this.#holds > 0 || this.peer.#process.isPaused;
    if (isStalled === (this.#stalledBytes !== undefined)) return;
    this.#stalledBytes = isStalled ? Math.min(windowBytes, this.#unreadBytes + room) : undefined;
    this.wake();
  }

  /** Removes the data that a killed process would have sent after its blocking call. */
  #recall(): void {
    const nowNs = this.#process.simulation.timeline.nowNs();
    this.#flying = this.#flying.filter(
      ({ payload, sentNs }) => payload.kind !== 'data' || sentNs <= nowNs,
    );
  }

  /** Whatever has arrived is read as one chunk: message boundaries are not preserved. */
  read(): Buffer | undefined {
    const bytes = this.#inbox.length > 1 ? this.#joinInbox() : this.#inbox.pop();
    if (this.peer !== undefined) {
      if (this.peer.isWindowFull) this.peer.wake();
      this.peer.#unreadBytes -= bytes?.length ?? 0;
    }
    return bytes;
  }

  #joinInbox(): Buffer | undefined {
    let [count, size] = [0, 0];
    for (const { length } of this.#inbox) {
      if (count > 0 && size + length > readBytes) break;
      count += 1;
      size += length;
    }
    const parts = this.#inbox.splice(0, count);
    return parts.length > 1 ? Buffer.concat(parts) : parts[0];
  }

  shutdown(): void {
    if (this.#hasSentFin || this.#isForgotten || this.error !== undefined) return;
    this.#hasSentFin = true;
    this.#send({ kind: 'fin' });
    const { onShutdown } = this.#process.simulation.network;
    const dialler = this.wasAccepted ? this.peer : this;
    if (onShutdown && dialler)
      this.#process.effect({ commit: () => onShutdown(dialler, this.wasAccepted) });
  }

  /** As in Linux, closing with unread data resets the connection. */
  close(resets = this.hasData): void {
    if (this.isClosed) return;
    this.timeouts.stop();
    if (this.peer === undefined) this.#flying = [];
    else if (resets && this.error !== 'ETIMEDOUT') this.#send({ kind: 'reset' });
    else this.shutdown();
    this.isClosed = true;
    this.#process.resources.delete(this);
    this.#leaveRoute();
  }

  /** Only what has left the machine still arrives. */
  losePower(): void {
    // A one-off command outlives its node, and the harness waits for it.
    if (this.#process.isAuxiliary) return this.sever();
    const nowNs = this.#process.simulation.timeline.nowNs();
    const unsent = this.#flying.findIndex(({ leavesNs }) => leavesNs > nowNs);
    const lost = unsent === -1 ? [] : this.#flying.splice(unsent);
    if (this.peer && lost.some(({ payload }) => payload.kind === 'accept'))
      this.peer.#retransmitSyn();
    this.isClosed = true;
    this.timeouts.stop();
    this.#forget();
    this.#leaveRoute();
  }

  #retransmitSyn(): void {
    this.peer = undefined;
    if (this.#syn && !this.isClosed && this.error === undefined) this.#send(this.#syn);
  }

  probe(): void {
    this.#send({ kind: 'probe' });
  }

  timeOut(): void {
    this.fail('ETIMEDOUT');
    this.#forget();
  }

  #forget(): void {
    this.#isForgotten = true;
    this.peer?.timeouts.update();
    // A sender probes a full window (RFC 9293, 3.8.6.1). A client that only reads, such as a watch,
    // would wait forever and get the system blamed. A probe arrives once this machine is reachable.
    if (this.peer?.isClosed === false && (this.peer.isWindowFull || !this.route.endsAtNode))
      this.peer.probe();
  }

  onRouteChange(): void {
    if (this.isReachable && this.#flying.length === 0) this.#acknowledge();
    this.timeouts.update();
    this.updateWindow();
  }

  /** A SYN is acknowledged only by the response to it. */
  #acknowledge(): void {
    if (this.isConnected) this.timeouts.acknowledged(this.#flying[0]?.sentNs);
  }

  fail(error: NonNullable<Endpoint['error']>): void {
    this.timeouts.stop();
    this.error ??= error;
    this.#flying = [];
    this.route.senders.delete(this);
    this.wake();
  }

  sever(): void {
    this.peer?.fail('ECONNRESET');
    this.fail('ECONNRESET');
  }

  /**
   * An end whose data is held fails at once, and its peer only after it has received that data. The
   * messages of the next connection thus overtake those of this one.
   */
  reset(): void {
    const held = [this, this.peer ?? this].find((end) => end.#hasHeldData);
    if (held === undefined) return this.sever();
    if (held.error !== undefined) return;
    held.#send({ kind: 'reset' });
    held.timeouts.stop();
    held.error = 'ECONNRESET';
    held.wake();
  }

  get #hasHeldData(): boolean {
    return this.#holds > 0 && this.#flying.some(({ payload }) => payload.kind === 'data');
  }

  hold(): () => void {
    this.#holds += 1;
    this.updateWindow();
    return () => {
      this.#holds -= 1;
      this.updateWindow();
      this.#process.simulation.timeline.push(0, this);
    };
  }

  /** What is in flight is sent again as one burst. */
  retime(): void {
    const flying = this.#flying;
    this.#flying = [];
    const bits = flying[0]?.bits ?? 0;
    for (const segment of flying) this.#queue({ ...segment, bits });
  }

  /** Schedules `onChange`, unless that is already pending. */
  wake(): void {
    this.onPending?.();
    if (this.#isWaking || this.isClosed) return;
    this.#isWaking = true;
    this.#process.at(0, this.#onWake);
  }

  readonly #onWake = (): void => {
    this.#isWaking = false;
    if (!this.isClosed) this.onChange();
  };

  /** Delivers the segments that are due, in order. */
  fire(): void {
    if (this.#holds > 0) return;
    const nowNs = this.#process.simulation.timeline.nowNs();
    while (this.route.isOpen && (this.#flying[0]?.ns ?? Infinity) <= nowNs) {
      const { payload } = this.#flying.shift() as Segment;
      this.deliveredBytes += sizeOf(payload);
      if (payload.kind === 'connect') payload.arrive();
      else if (this.peer !== undefined) this.peer.#receive(payload);
      if (this.#back.isOpen) this.#acknowledge();
    }
    this.#leaveRoute();
  }

  #receive(payload: Payload): void {
    // RFC 9293, 3.5.1.
    if (this.#isForgotten && payload.kind !== 'reset') return this.#send({ kind: 'reset' });
    if (this.error !== undefined) return;
    if (payload.kind === 'reset') return this.fail('ECONNRESET');
    if (this.isClosed) {
      if (payload.kind === 'data') this.#send({ kind: 'reset' });
      return;
    }
    if (payload.kind === 'data') {
      this.#inbox.push(payload.bytes);
      payload.onDelivered(payload.bytes.length);
    } else if (payload.kind === 'fin') this.hasFin = true;
    else if (payload.kind === 'accept') {
      this.isConnected = true;
      this.#acknowledge();
    }
    this.timeouts.heard();
    this.wake();
  }

  #send(payload: Payload): void {
    if (this.route.cut === 'refuse') return this.sever();
    const bits = this.route.draws.next(this.#process.simulation.timeline);
    this.route.senders.add(this);
    this.timeouts.sent(this.#process.nowNs());
    if (payload.kind !== 'data') return this.#transmit(payload, bits);
    const { bytes } = payload;
    const first = this.segmentation?.write(bytes.length, bits) ?? bytes.length;
    // An adapter that expects whole responses must not get the system blamed.
    if (first === bytes.length || !this.route.endsAtNode) return this.#transmit(payload, bits);
    this.#transmit({ ...payload, bytes: bytes.subarray(0, first) }, bits);
    this.#transmit({ ...payload, bytes: bytes.subarray(first) }, bits, segmentGapNs);
  }

  #transmit(payload: Payload, bits: number, gapNs = 0): void {
    const sentNs = this.#process.nowNs();
    const leavesNs = this.route.departureNs(sentNs, sizeOf(payload));
    this.#queue({ payload, bits, sentNs, leavesNs, gapNs, ns: 0 });
  }

  #queue(segment: Segment): void {
    const { payload, bits } = segment;
    const leavesNs = Math.max(this.#process.nowNs(), this.route.uplink ? segment.leavesNs : 0);
    const ns = this.route.arrivalNs(leavesNs, sizeOf(payload), bits);
    // Slices must arrive one by one to be read one by one.
    const gapNs = this.route.quality.sliceBytes === undefined ? segment.gapNs : 1000;
    segment.ns = Math.max(ns, (this.#flying.at(-1)?.ns ?? 0) + gapNs);
    this.#flying.push(segment);
    this.#process.simulation.timeline.push(segment.ns, this);
  }

  #leaveRoute(): void {
    if (this.isClosed && this.#flying.length === 0) this.route.senders.delete(this);
  }
}
