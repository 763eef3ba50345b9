/**
 * Holds the messages and disk syncs of an episode that have yet to be delivered, and decides at
 * random which of them are delayed, lost, reordered or duplicated. The probabilities come from the
 * episode's `Profile` and from the faults in effect. It never reorders or duplicates on a link that
 * promises order.
 *
 * Delays are in beats, which are tenths of an election timeout.
 */

import { mix, unit } from '../../../sim/mix.ts';
import { EpisodeNode, type Message } from './node.ts';
import type { Profile } from './profile.ts';
import type { Rng } from './rng.ts';
import { beatMsOf, beatsPerTimeout } from './setup.ts';
import type { EpisodeState } from './state.ts';

/** A message to deliver, or a node whose disk is to be synced. */
export type Item = Message | EpisodeNode;

/**
 * The maximum number of messages that are kept for redelivery. With more, each would be too
 * unlikely to be chosen.
 */
const redeliverableMax = 48;
/** The share of delivered datagrams that are kept, so that they may arrive a second time. */
const duplicateShare = 0.1;
const longestDelayBeats = 4 * beatsPerTimeout;

/**
 * What each kind of fault does to the messages of its node. `lossChance` is the probability of a
 * loss, and `maxDelayBeats` is the longest delay in beats.
 */
const impairments: Readonly<Record<string, { lossChance?: number; maxDelayBeats?: number }>> = {
  loss: { lossChance: 0.3 },
  reset: { lossChance: 0.5 },
  flapping: { lossChance: 0.3, maxDelayBeats: 3 },
  'slow-link': { maxDelayBeats: beatsPerTimeout },
  bandwidth: { maxDelayBeats: 2 * beatsPerTimeout },
  'slow-cpu': { maxDelayBeats: 5 },
};

export class PendingMessages {
  /** While this is set, no new message is delayed or lost at random. */
  areFaultsSuspended = false;
  readonly #state: EpisodeState;
  readonly #profile: Profile;
  readonly #rng: Rng;
  readonly #beatMs: number;
  readonly #keepsOrder: boolean;
  readonly #ready: Item[] = [];
  #delayed: { readonly item: Item; readonly dueMs: number }[] = [];
  /** The lost messages and some delivered ones, any of which may still be delivered later. */
  #redeliverable: Message[] = [];

  constructor(state: EpisodeState, profile: Profile, rng: Rng) {
    this.#state = state;
    this.#profile = profile;
    this.#rng = rng;
    this.#beatMs = beatMsOf(state.setup);
    this.#keepsOrder = state.setup.episode.links !== 'datagram';
  }

  /** Decides whether a message that was just sent is ready, delayed or lost. */
  post(message: Message): void {
    const { key, slowShapes, slowShare, loss } = this.#profile;
    const rng = this.#rng;
    if (this.areFaultsSuspended) return void this.#ready.push(message);
    const { lossChance = loss, maxDelayBeats = 0 } = this.#impairmentOf(message) ?? {};
    // Some types of message, which their `shape` identifies, are often slow throughout an episode.
    const isSlow = slowShapes > 0 && unit(mix(key, message.shape)) < slowShapes;
    if (isSlow && rng.chance(slowShare)) this.#delay(message, rng.between(1, longestDelayBeats));
    else if (rng.chance(lossChance)) this.#keepForRedelivery(message);
    else if (maxDelayBeats > 0) this.#delay(message, maxDelayBeats * rng.fraction());
    else this.#ready.push(message);
  }

  postSync(node: EpisodeNode, beats: number): void {
    if (beats >= 1) this.#delay(node, beats);
    else this.#ready.push(node);
  }

  /** Removes and returns the next item that is due now, or undefined if none is. */
  take(): Item | undefined {
    const ready = this.#ready;
    const rng = this.#rng;
    const { isOrdered, slowness } = this.#profile;
    while (ready.length > 0) {
      const item = (isOrdered ? ready.shift() : takeAt(ready, rng.below(ready.length))) as Item;
      const recipient = item instanceof EpisodeNode ? item : item.to;
      if (recipient.isPaused || (!this.areFaultsSuspended && rng.chance(slowness)))
        this.#delay(item, 0);
      else if (item instanceof EpisodeNode) return item;
      else if (this.#isOvertaken(item)) continue;
      else if (!recipient.isUp || this.#isCut(item)) this.#keepForRedelivery(item);
      else if (this.#keepsOrder && this.#isBehindDelayed(item)) this.#delay(item, 0);
      else {
        if (!this.#keepsOrder && rng.chance(duplicateShare)) this.#keepForRedelivery(item);
        return item;
      }
    }
    return undefined;
  }

  /** Returns whether another message to this node is due now. */
  hasMoreFor(node: EpisodeNode): boolean {
    return this.#ready.some((item) => !(item instanceof EpisodeNode) && item.to === node);
  }

  /** Makes ready the delayed items that are now due. Call it after the time has advanced. */
  release(): void {
    if (this.#delayed.length === 0) return;
    const { elapsedMs } = this.#state;
    for (const { item, dueMs } of this.#delayed) if (dueMs <= elapsedMs) this.#ready.push(item);
    this.#delayed = this.#delayed.filter(({ dueMs }) => dueMs > elapsedMs);
    this.#restoreSendOrder();
  }

  /**
   * Makes some of the old messages ready, if no partition blocks them any more. Call it after a
   * fault has healed, so that messages that a partition blocked arrive late.
   */
  flush(): void {
    const { flush } = this.#profile;
    if (flush === 0) return;
    const isReleased = (one: Message): boolean => !this.#isCut(one) && this.#rng.chance(flush);
    const kept: Message[] = [];
    for (const one of this.#redeliverable) (isReleased(one) ? this.#ready : kept).push(one);
    this.#redeliverable = kept;
    this.#restoreSendOrder();
  }

  oldMessagesTo(node: EpisodeNode): Message[] {
    return this.#redeliverable.filter(({ to }) => to === node);
  }

  #impairmentOf({ from, to }: Message): (typeof impairments)[string] | undefined {
    for (const { spec, nodes } of this.#state.faults.values()) {
      const impairment = impairments[spec.kind];
      if (impairment && (nodes.includes(from) || nodes.includes(to))) return impairment;
    }
    return undefined;
  }

  #isCut({ from, to }: Message): boolean {
    return this.#state.links.of(from, to).cuts > 0;
  }

  #isOvertaken({ from, to, sequence }: Message): boolean {
    return sequence < this.#state.links.of(from, to).next;
  }

  #isBehindDelayed({ from, to, sequence }: Message): boolean {
    return this.#delayed.some(
      ({ item }) =>
        !(item instanceof EpisodeNode) &&
        item.from === from &&
        item.to === to &&
        item.sequence < sequence,
    );
  }

  /** Restores the order of sending among the ready messages, if the links keep that order. */
  #restoreSendOrder(): void {
    const causeIdOf = (item: Item): number => (item instanceof EpisodeNode ? 0 : item.by);
    const sequenceOf = (item: Item): number => (item instanceof EpisodeNode ? 0 : item.sequence);
    if (this.#keepsOrder)
      this.#ready.sort((a, b) => causeIdOf(a) - causeIdOf(b) || sequenceOf(a) - sequenceOf(b));
  }

  #delay(item: Item, beats: number): void {
    this.#delayed.push({ item, dueMs: this.#state.elapsedMs + beats * this.#beatMs });
  }

  /** Keeps a lost or delivered message, so that it may arrive later. Reliable links keep none. */
  #keepForRedelivery(message: Message): void {
    if (this.#state.setup.episode.links === 'reliable') return;
    const old = this.#redeliverable;
    if (old.length < redeliverableMax) old.push(message);
    else old[this.#rng.below(redeliverableMax)] = message;
  }
}

/** Removes and returns an element in constant time, by moving the last element into its place. */
function takeAt<T>(list: T[], index: number): T | undefined {
  const taken = list[index];
  const last = list.pop() as T;
  if (index < list.length) list[index] = last;
  return taken;
}
