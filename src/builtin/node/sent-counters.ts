/** Counts what a node sends to its peers, in total and by the type of the message. */

import type { NodeCounters } from '#packages/core/node-status';
import type { PeerMessage } from '../consensus/replica.ts';
import { labelOf } from './message-label.ts';

/** Each status has all types, and a field that is taken for the type may hold an identifier. */
const typesMax = 64;
const otherTypes = 'other types';

export class SentCounters {
  messagesSent = 0;
  bytesSent = 0;
  readonly #byType = new Map<string, readonly [messages: number, bytes: number]>();
  readonly #typeOf: (message: PeerMessage) => string;

  constructor(typeOf = (message: PeerMessage): string => labelOf(message).message) {
    this.#typeOf = typeOf;
  }

  add(message: PeerMessage, size: number): void {
    const name = this.#typeOf(message);
    const type = this.#byType.size < typesMax || this.#byType.has(name) ? name : otherTypes;
    const [messages, bytes] = this.#byType.get(type) ?? [0, 0];
    this.#byType.set(type, [messages + 1, bytes + size]);
    this.messagesSent += 1;
    this.bytesSent += size;
  }

  read(): Required<Pick<NodeCounters, 'messagesSent' | 'bytesSent' | 'sentByType'>> {
    const { messagesSent, bytesSent } = this;
    return { messagesSent, bytesSent, sentByType: Object.fromEntries(this.#byType) };
  }
}
