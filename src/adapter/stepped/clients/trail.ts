/**
 * Writes the activity of the clients that a program implements itself to the event log. Each event
 * names its request, so that a report can follow one request through its retries. The protocol
 * rules see none of these events.
 */

import { shorten } from '#reports/kit/text';
import type { RecordEvent } from '../../../sim/runtime/kernel/event-logger.ts';
import type { Effect, Request } from '../contract.ts';
import type { Payload } from '../payload.ts';

/**
 * A message between a client and a node. Each message has its own `body` object, which identifies
 * it.
 */
export interface ClientPacket {
  readonly client: string;
  readonly node: string;
  readonly isReply: boolean;
  readonly body: Payload;
}

/** A message is `late` if its connection has broken, and a `duplicate` if it has arrived before. */
export type Arrival = 'ordinary' | 'late' | 'duplicate';

export type ClientEvent =
  | { readonly kind: 'started' | 'crashed'; readonly client: string }
  | { readonly kind: 'disturbed'; readonly client: string; readonly text: string }
  | { readonly kind: 'requested'; readonly client: string; readonly request: Request }
  | { readonly kind: 'returned'; readonly client: string; readonly text: string }
  | { readonly kind: 'disconnected'; readonly client: string; readonly node: string }
  | ({ readonly kind: 'sent' } & ClientPacket)
  | ({ readonly kind: 'arrived'; readonly arrival: Arrival } & ClientPacket);

const loggedCharacters = 2000;

/** Returns whether the text contains the word, other than as part of a longer key or number. */
const hasWord = (text: string, word: string): boolean =>
  new RegExp(`(?<![\\w.])${RegExp.escape(word)}(?![\\w.])`).test(text);

export class ClientTrail {
  readonly #record: RecordEvent;
  /** The latest request of each client. */
  readonly #latestRequest = new Map<string, Request>();
  /**
   * For each client and node, the request ID of the last message that the node received from that
   * client.
   */
  readonly #lastReceivedRequest = new Map<string, number | undefined>();
  readonly #updatesByKey = new Map<string, Request[]>();
  readonly #sent = new WeakMap<Payload, { request: number | undefined; arrive: () => void }>();

  constructor(record: RecordEvent) {
    this.#record = record;
  }

  note(event: ClientEvent): void {
    const { client } = event;
    const request = this.#latestRequest.get(client)?.id;
    switch (event.kind) {
      case 'started':
        return;
      case 'crashed':
        return this.#write(client, 'client-crash', '', undefined, request);
      case 'disturbed':
        return this.#write(client, 'client-fault', event.text, undefined, request);
      case 'requested':
        return this.#requested(client, event.request);
      case 'returned':
        return this.#write(client, 'return', event.text, undefined, request);
      case 'disconnected':
        return this.#write(client, 'disconnect', '', event.node, request);
      case 'sent':
        return this.#send(event, request);
      case 'arrived':
        return this.#arrive(event, event.arrival);
    }
  }

  /**
   * Logs that a node has applied a client's request. If the effect names no `request`, the entry is
   * attributed to the one update whose key and value it contains, if there is exactly one.
   */
  applied({ node, index, value, request }: Extract<Effect, { type: 'apply' }>): void {
    const [only, other] = typeof request === 'number' ? [{ id: request }] : this.#updatesIn(value);
    if (only && !other) this.#write(node, 'applied', `${index}`, undefined, only.id);
  }

  #updatesIn(entry: string): Request[] {
    return [...this.#updatesByKey]
      .flatMap(([key, updates]) => (entry.includes(key) && hasWord(entry, key) ? updates : []))
      .filter(({ value }) => hasWord(entry, String(value)));
  }

  #requested(client: string, request: Request): void {
    const { id, f } = request;
    const { key = '', from, value } = request as Partial<Record<string, string>>;
    this.#latestRequest.set(client, request);
    if (value) this.#updatesByKey.set(key, [...(this.#updatesByKey.get(key) ?? []), request]);
    const words = [f, key, from, value].filter((word) => word !== undefined);
    const text = JSON.stringify(words.map((word) => shorten(word, 60)));
    this.#write(client, 'request', text, undefined, id);
  }

  #send({ client, node, isReply, body }: ClientPacket, latest: number | undefined): void {
    const request = isReply ? this.#lastReceivedRequest.get(`${client} ${node}`) : latest;
    const [from, to] = isReply ? [node, client] : [client, node];
    const text = shorten(body.text, loggedCharacters);
    const arrive = this.#record(from, 'call', text, { to, request });
    this.#sent.set(body, { request, arrive });
  }

  #arrive({ client, node, isReply, body }: ClientPacket, arrival: Arrival): void {
    const { request, arrive } = this.#sent.get(body) ?? {};
    const [from, to] = isReply ? [node, client] : [client, node];
    if (!isReply) this.#lastReceivedRequest.set(`${client} ${node}`, request);
    if (arrival !== 'duplicate') arrive?.();
    const text = shorten(body.text, loggedCharacters);
    if (arrival !== 'ordinary')
      this.#write(from, arrival === 'late' ? 'late-call' : 'duplicate', text, to, request);
  }

  #write(
    node: string,
    kind: Parameters<RecordEvent>[1],
    text: string,
    to: string | undefined,
    request: number | undefined,
  ): void {
    this.#record(node, kind, text, { to, request });
  }
}
