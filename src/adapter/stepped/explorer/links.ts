/** The links between the nodes of an episode. A message that no action delivers is lost. */

import type { Action, Episode } from '../../../system-kind/episode.ts';
import type { Payload } from '../payload.ts';
import type { Message, WorldNode } from './node.ts';
import { shapeOf } from './shape.ts';

export class Link {
  /** All that it has carried, in order. */
  readonly messages: Message[] = [];
  /** The partitions that block it. */
  cuts = 0;
  /** No earlier message can arrive any more. */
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

  of(from: WorldNode, to: WorldNode): Link {
    return this.#links[from.index * this.#count + to.index] as Link;
  }

  send(from: WorldNode, to: WorldNode, body: Payload, by: number): Message {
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
    const message = this.#kind === 'reliable' ? link.messages[link.next] : find(link, action);
    if (message && this.#kind !== 'datagram') link.next = message.sequence + 1;
    return message;
  }

  /** A new process gets nothing that was sent on a connection to an earlier one. */
  reconnect(to: WorldNode): void {
    if (this.#kind !== 'datagram') this.discardTo(to);
  }

  /** No message that has been sent to this node arrives any more. */
  discardTo(to: WorldNode): void {
    for (let from = 0; from < this.#count; from += 1) {
      const link = this.#links[from * this.#count + to.index] as Link;
      link.next = link.messages.length;
    }
  }

  /** The messages that must still arrive, because these links lose none. */
  owed(): Message[] {
    if (this.#kind !== 'reliable') return [];
    return this.#links
      .flatMap(({ messages, next }) => messages.slice(next))
      .filter(({ from, to }) => from !== to && to.isUp);
  }
}

function find(
  { messages, next }: Link,
  { by, nth, shape }: Extract<Action, { do: 'deliver' }>,
): Message | undefined {
  let alike: Message | undefined;
  for (let i = messages.length - 1; i >= next; i -= 1) {
    const message = messages[i] as Message;
    if (message.shape !== (shape ?? message.shape)) continue;
    if (message.by === by && message.nth === nth) return message;
    alike ??= message;
  }
  return alike;
}
