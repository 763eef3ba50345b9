/**
 * The links between the nodes of an episode. A message that no action delivers is lost. An action
 * names its message by the earlier action that sent it (`by`), its position among that action's
 * messages (`nth`), and a hash of its type (`shape`).
 *
 * A `reliable` link delivers every message in order, a `fifo` link may skip some, and a `datagram`
 * link may also reorder and repeat them.
 */

import type { Action, Episode } from '../../../system-kind/episode.ts';
import type { Payload } from '../payload.ts';
import type { EpisodeNode, Message } from './node.ts';
import { shapeOf } from './shape.ts';

export class Link {
  /** Every message that has been sent on the link, in order. */
  readonly messages: Message[] = [];
  /** The number of partitions that block the link. */
  cuts = 0;
  /** The index in `messages` of the first message that can still arrive. */
  next = 0;
}

export class Links {
  readonly #kind: Episode['links'];
  readonly #count: number;
  readonly #links: readonly Link[];

  constructor(kind: Episode['links'], nodes: number) {
    this.#kind = kind;
    this.#count = nodes;
    this.#links = Array.from({ length: nodes * nodes }, () => new Link());
  }

  of(from: EpisodeNode, to: EpisodeNode): Link {
    return this.#links[from.index * this.#count + to.index] as Link;
  }

  send(from: EpisodeNode, to: EpisodeNode, body: Payload, by: number): Message {
    const { messages } = this.of(from, to);
    const sequence = messages.length;
    const last = sequence > 0 ? messages[sequence - 1] : undefined;
    const nth = last?.by === by ? last.nth + 1 : 0;
    const shape = shapeOf(body.value);
    const message = {
      from,
      to,
      body,
      shape,
      by,
      nth,
      sequence,
      deliveries: 0,
      onArrival: undefined,
    };
    messages.push(message);
    return message;
  }

  /** Returns the message that the action delivers, if the link allows that. */
  take(link: Link, action: Extract<Action, { do: 'deliver' }>): Message | undefined {
    if (link.cuts > 0) return undefined;
    const message =
      this.#kind === 'reliable' ? link.messages[link.next] : findMessage(link, action);
    if (message && this.#kind !== 'datagram') link.next = message.sequence + 1;
    return message;
  }

  /**
   * Drops the messages in flight to a node that restarts, because they were sent on connections to
   * its previous process. Datagrams can still arrive.
   */
  reconnect(to: EpisodeNode): void {
    if (this.#kind !== 'datagram') this.discardTo(to);
  }

  /** Drops all messages that have been sent to this node so far. */
  discardTo(to: EpisodeNode): void {
    for (let from = 0; from < this.#count; from += 1) {
      const link = this.#links[from * this.#count + to.index] as Link;
      link.next = link.messages.length;
    }
  }

  /** Returns the messages that must still be delivered, which only reliable links have. */
  undelivered(): Message[] {
    if (this.#kind !== 'reliable') return [];
    return this.#links
      .flatMap(({ messages, next }) => messages.slice(next))
      .filter(({ from, to }) => from !== to && to.isUp);
  }
}

/**
 * Returns the message that the action names, or else the latest one of the same shape. The named
 * one may never have been sent, if shrinking has removed an earlier action.
 */
function findMessage(
  { messages, next }: Link,
  { by, nth, shape }: Extract<Action, { do: 'deliver' }>,
): Message | undefined {
  let latestOfShape: Message | undefined;
  for (let i = messages.length - 1; i >= next; i -= 1) {
    const message = messages[i] as Message;
    if (message.shape !== (shape ?? message.shape)) continue;
    if (message.by === by && message.nth === nth) return message;
    latestOfShape ??= message;
  }
  return latestOfShape;
}
