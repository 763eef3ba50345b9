/** One direction between two machines: its faults, and the delay of each segment. */

import type { CutStyle, LinkQuality } from '#nemesis/world/world';
import { draw, mix, type Spread, unit } from '../../mix.ts';
import { stallNs } from '../../retransmit.ts';
import type { Bandwidth } from '../kernel/bandwidth.ts';
import { Draws } from '../kernel/draws.ts';

/** The sending side of a connection, as its route sees it. */
export interface Sender {
  readonly route: Route;
  /** Undefined until the connection has been accepted. */
  readonly peer: Sender | undefined;
  readonly sentBytes: number;
  readonly deliveredBytes: number;
  /** Delivers nothing until the result is called. */
  hold(): () => void;
  losePower(): void;
  /** Called when either direction between the two machines may have opened or closed. */
  onRouteChange(): void;
  /** Called when the receiver's process has been paused or resumed. */
  updateWindow(): void;
  /** Computes new arrival times for everything in flight. */
  retime(): void;
  /** Resets both ends at once. */
  sever(): void;
  /** The same, except that the reset does not overtake held data. */
  reset(): void;
}

const jitterSalt = 2;

export class Route {
  readonly isStream = true;
  readonly carriesBytes = true;
  readonly from: string;
  readonly to: string;
  readonly key: number;
  readonly draws: Draws;
  readonly senders = new Set<Sender>();
  endsAtNode = false;
  /** Whether it leads from one node to another. */
  isPeer = false;
  /** Shared by all routes from one node. */
  uplink: Bandwidth | undefined;
  isDestinationOff = false;
  cut: CutStyle | undefined;
  quality: LinkQuality = {};
  /** The number of connections opened so far. */
  connections = 0;
  sentBytes = 0;
  /** The connections that faults have reset. */
  severed = 0;
  readonly #latencyMs: () => Spread;
  readonly #loss: number;
  #freeNs = 0;

  constructor(from: string, to: string, key: number, latencyMs: () => Spread, loss: number) {
    this.from = from;
    this.to = to;
    this.key = key;
    this.draws = new Draws(key);
    this.#latencyMs = latencyMs;
    this.#loss = loss;
  }

  get isOpen(): boolean {
    return this.cut === undefined && !this.isDestinationOff;
  }

  /** Queues the bytes on the sender's uplink. */
  departureNs(sentNs: number, bytes: number): number {
    return bytes > 0 && this.uplink ? this.uplink.reserve(sentNs, bytes) : sentNs;
  }

  arrivalNs(sentNs: number, bytes: number, bits: number): number {
    const { latencyMs = 0, jitterMs = 0, bytesPerSecond } = this.quality;
    const ms = draw(this.#latencyMs(), bits) + latencyMs + jitterMs * unit(mix(bits, jitterSalt));
    const delayNs = Math.round(ms * 1e6) + this.#stallNs(bits);
    if (bytesPerSecond === undefined) return sentNs + delayNs;
    this.#freeNs = Math.max(sentNs, this.#freeNs) + Math.ceil((bytes * 1e9) / bytesPerSecond);
    return this.#freeNs + delayNs;
  }

  /** Whether a packet is lost. TCP sends it again, which `arrivalNs` includes. */
  loses(bits: number): boolean {
    return this.#stallNs(bits) > 0;
  }

  #stallNs(bits: number): number {
    return stallNs(1 - (1 - (this.quality.loss ?? 0)) * (1 - this.#loss), bits);
  }

  /**
   * Under `hold` and `drop` nothing arrives. What `drop` has withheld is lost when it heals,
   * together with its connection.
   */
  shape(cut: CutStyle | undefined, quality: LinkQuality): void {
    const breaks = cut !== this.cut && (cut === 'refuse' || this.cut === 'drop');
    this.cut = cut;
    this.quality = quality;
    this.#freeNs = 0;
    if (breaks) this.#breakAll('sever');
    for (const sender of this.senders) sender.retime();
  }

  /** The fault `reset`, which unlike a cut discards no held data. */
  break(): void {
    this.#breakAll('reset');
  }

  #breakAll(way: 'sever' | 'reset'): void {
    this.severed += this.senders.size;
    for (const sender of this.senders) sender[way]();
  }
}
