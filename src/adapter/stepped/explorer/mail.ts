/** The messages and the syncs that the adversary has yet to deliver, and when it does. */

import { mix, unit } from '../../../sim/mix.ts';
import type { Dice } from './dice.ts';
import { type Message, WorldNode } from './node.ts';
import type { Profile } from './profile.ts';
import { beatMsOf, beatsPerTimeout } from './setup.ts';
import type { World } from './world.ts';

/** A node stands for the sync of its disk. */
export type Item = Message | WorldNode;

/** More old messages would make each one too unlikely to return. */
const oldMax = 48;
const keptShare = 0.1;
const longestDelay = 4 * beatsPerTimeout;

/** What a fault on a node's links does to each message: it is lost, or waits up to these beats. */
const impairments: Readonly<Record<string, { loses?: number; delays?: number }>> = {
  loss: { loses: 0.3 },
  reset: { loses: 0.5 },
  flapping: { loses: 0.3, delays: 3 },
  'slow-link': { delays: beatsPerTimeout },
  bandwidth: { delays: 2 * beatsPerTimeout },
  'slow-cpu': { delays: 5 },
};

export class Mail {
  /** While it is set, nothing new is delayed or lost. */
  isEased = false;
  readonly #world: World;
  readonly #profile: Profile;
  readonly #dice: Dice;
  readonly #beatMs: number;
  readonly #keepsOrder: boolean;
  readonly #ready: Item[] = [];
  #delayed: { readonly item: Item; readonly dueMs: number }[] = [];
  /** Lost messages, and some delivered ones. Any of them may still arrive. */
  #old: Message[] = [];

  constructor(world: World, profile: Profile, dice: Dice) {
    this.#world = world;
    this.#profile = profile;
    this.#dice = dice;
    this.#beatMs = beatMsOf(world.setup);
    this.#keepsOrder = world.setup.episode.links !== 'datagram';
  }

  /** Decides the fate of a message that was just sent. */
  post(message: Message): void {
    const { key, slowShapes, slowShare, loss } = this.#profile;
    const dice = this.#dice;
    if (this.isEased) return void this.#ready.push(message);
    const { loses = loss, delays = 0 } = this.#impairmentOf(message) ?? {};
    const isSlow = slowShapes > 0 && unit(mix(key, message.shape)) < slowShapes;
    if (isSlow && dice.chance(slowShare)) this.#delay(message, dice.between(1, longestDelay));
    else if (dice.chance(loses)) this.#keep(message);
    else if (delays > 0) this.#delay(message, delays * dice.fraction());
    else this.#ready.push(message);
  }

  postSync(node: WorldNode, beats: number): void {
    if (beats >= 1) this.#delay(node, beats);
    else this.#ready.push(node);
  }

  /** Returns the next item that arrives at the present time. */
  take(): Item | undefined {
    const ready = this.#ready;
    const dice = this.#dice;
    const { isOrdered, slowness } = this.#profile;
    while (ready.length > 0) {
      const item = (isOrdered ? ready.shift() : takeAt(ready, dice.below(ready.length))) as Item;
      const recipient = item instanceof WorldNode ? item : item.to;
      if (recipient.isPaused || (!this.isEased && dice.chance(slowness))) this.#delay(item, 0);
      else if (item instanceof WorldNode) return item;
      else if (this.#isOvertaken(item)) continue;
      else if (!recipient.isUp || this.#isCut(item)) this.#keep(item);
      else if (this.#keepsOrder && this.#isBehindDelayed(item)) this.#delay(item, 0);
      else {
        if (!this.#keepsOrder && dice.chance(keptShare)) this.#keep(item);
        return item;
      }
    }
    return undefined;
  }

  /** Whether another message to this node arrives at the present time. */
  hasMoreFor(node: WorldNode): boolean {
    return this.#ready.some((item) => !(item instanceof WorldNode) && item.to === node);
  }

  /** Time has passed. */
  release(): void {
    if (this.#delayed.length === 0) return;
    const { elapsedMs } = this.#world;
    for (const { item, dueMs } of this.#delayed) if (dueMs <= elapsedMs) this.#ready.push(item);
    this.#delayed = this.#delayed.filter(({ dueMs }) => dueMs > elapsedMs);
    this.#sort();
  }

  /** A partition has ended, and some of the messages that it blocked arrive late. */
  flush(): void {
    const { flush } = this.#profile;
    if (flush === 0) return;
    const isReleased = (one: Message): boolean => !this.#isCut(one) && this.#dice.chance(flush);
    this.#old = this.#old.filter((one) => !isReleased(one) || !this.#ready.push(one));
    this.#sort();
  }

  oldMessagesTo(node: WorldNode): Message[] {
    return this.#old.filter(({ to }) => to === node);
  }

  #impairmentOf({ from, to }: Message): (typeof impairments)[string] | undefined {
    for (const { spec, nodes } of this.#world.faults.values()) {
      const impairment = impairments[spec.kind];
      if (impairment && (nodes.includes(from) || nodes.includes(to))) return impairment;
    }
    return undefined;
  }

  #isCut({ from, to }: Message): boolean {
    return this.#world.links.of(from, to).cuts > 0;
  }

  #isOvertaken({ from, to, sequence }: Message): boolean {
    return sequence < this.#world.links.of(from, to).next;
  }

  #isBehindDelayed({ from, to, sequence }: Message): boolean {
    return this.#delayed.some(
      ({ item }) =>
        !(item instanceof WorldNode) &&
        item.from === from &&
        item.to === to &&
        item.sequence < sequence,
    );
  }

  #sort(): void {
    const placeOf = (item: Item): number => (item instanceof WorldNode ? 0 : item.by);
    const sequenceOf = (item: Item): number => (item instanceof WorldNode ? 0 : item.sequence);
    if (this.#keepsOrder)
      this.#ready.sort((a, b) => placeOf(a) - placeOf(b) || sequenceOf(a) - sequenceOf(b));
  }

  #delay(item: Item, beats: number): void {
    this.#delayed.push({ item, dueMs: this.#world.elapsedMs + beats * this.#beatMs });
  }

  #keep(message: Message): void {
    if (this.#world.setup.episode.links === 'reliable') return;
    const old = this.#old;
    old[old.length < oldMax ? old.length : this.#dice.below(oldMax)] = message;
  }
}

/** Does not keep the order of the others. */
function takeAt<T>(list: T[], index: number): T | undefined {
  const taken = list[index];
  const last = list.pop() as T;
  if (index < list.length) list[index] = last;
  return taken;
}
