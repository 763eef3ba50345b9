/**
 * What the network carried: the first messages, for the diagram, and totals beyond the network's
 * own counters.
 */

import { involvesClient, isClient, type Message } from './protocol.ts';

/** The diagram shows this many messages; a longer one is too slow in a browser. */
export const maxJournaled = 5000;

/** Limits on what a node can make the journal remember. */
const maxBodyLength = 500;
const maxResponseFields = 100;
const maxSampleLength = 2_000_000;

export interface JournalEntry {
  /** The process that wrote the message, which differs from `src` when it forwards one. */
  readonly from: string;
  readonly dest: string;
  readonly type: string;
  /** JSON, shortened. */
  readonly body: string;
  /**
   * Positions among all send and receive events. A message without `received` was never delivered.
   */
  readonly sent: number;
  received?: number;
  readonly sentMs: number;
}

export class Journal {
  /** In the order of sending. */
  readonly entries: JournalEntry[] = [];
  readonly received = { clients: 0, servers: 0 };
  /** The fields of responses to clients, as `type.field`. */
  readonly responseFields = new Set<string>();
  /** The first messages between servers in full, as JSON lines. */
  sample = '';
  readonly #inFlight = new Map<Message, JournalEntry>();
  #events = 0;

  onSend(message: Message, from: string, nowNs: number): void {
    const { dest, body } = message;
    if (isClient(dest) && this.responseFields.size < maxResponseFields) {
      for (const field of Object.keys(body)) this.responseFields.add(`${body.type}.${field}`);
    }
    if (this.sample.length < maxSampleLength && message.src === from && !involvesClient(message))
      this.sample += `${JSON.stringify(message)}\n`;
    if (this.entries.length >= maxJournaled) return;
    const text = JSON.stringify(body);
    const entry = {
      from,
      dest,
      type: typeof body.type === 'string' ? body.type.slice(0, 40) : '',
      body: text.length > maxBodyLength ? `${text.slice(0, maxBodyLength)}...` : text,
      sent: this.#events++,
      sentMs: nowNs / 1e6,
    };
    this.entries.push(entry);
    this.#inFlight.set(message, entry);
  }

  onReceive(message: Message): void {
    this.received[involvesClient(message) ? 'clients' : 'servers'] += 1;
    const entry = this.#inFlight.get(message);
    if (entry !== undefined) entry.received = this.#events++;
    this.#inFlight.delete(message);
  }
}
