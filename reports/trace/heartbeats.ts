/** Recognizes heartbeats in any protocol: they repeat the previous message of their type. */

import type { DecodedMessage } from './event-log.ts';

/** The fields that differ between any two messages. */
const volatileField =
  /"(?:(?:msg|message|req|request|rpc|correlation)_?id|in_reply_to|timestamp|sent_?at|nonce)":(?:"[^"]*"|[\d.]+)/gi;

/** Their counters change, such as the rounds of Omni-Paxos. */
const heartbeatLabel = /heartbeat|keep_?alive|^p[io]ng(?:$|[ _])/i;
const counterField = /"(?:id|round|seq\w*|time|ts|now)":[\d.]+/gi;

/** A snapshot that is sent again is news. */
const snapshotLabel = /snap/i;

export class Heartbeats {
  /** By type, and by link or by direction of a connection. */
  readonly #previous = new Map<string, string>();
  /** The requests that were no heartbeats and await a response. */
  readonly #unanswered = new Set<string>();

  /** Takes the messages in order of time. */
  isHeartbeat(from: string, to: string, message: DecodedMessage, connection?: number): boolean {
    const { label, fields = '', path = '', isResponse } = message;
    const whole = `${path} ${JSON.stringify(fields)}`.replace(volatileField, '');
    const content = heartbeatLabel.test(label) ? whole.replace(counterField, '') : whole;
    const keys = [`${from} ${to} ${label}`, `${connection} ${from} ${to} ${label}`];
    // Shortened messages may differ in what was cut.
    const isRepeat =
      !content.includes('…') &&
      !snapshotLabel.test(label) &&
      keys.some((key) => this.#previous.get(key) === content);
    for (const key of keys) this.#previous.set(key, content);
    const { msg_id: id, in_reply_to: requestId } = Object(fields) as Record<
      string,
      number | undefined
    >;
    if (isResponse || requestId !== undefined) {
      const isAwaited = this.#unanswered.delete(
        JSON.stringify([to, from, connection ?? requestId]),
      );
      return isRepeat && !isAwaited;
    }
    if (!isRepeat) this.#unanswered.add(JSON.stringify([from, to, connection ?? id]));
    return isRepeat;
  }
}
