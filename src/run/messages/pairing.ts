/** Pairs the responses on a connection with their requests, where that is certain. */

import { isRecord } from '#reports/trace/message-text';
import type { Receipt } from '../../system-kind/messages/message.ts';
import { OpenRequests } from '../../system-kind/messages/open-requests.ts';
import { scalarText } from '../../system-kind/messages/values.ts';
import type { Frame } from './frame.ts';

const idField = /^(request|req|rpc|call|channel|correlation)_?id$/i;

/**
 * Returns the name of a request's ID field. A plain `id` counts only beside JSON-RPC's `method`,
 * since it could also identify the sender.
 */
function idFieldOf(request: unknown): string | undefined {
  if (!isRecord(request)) return undefined;
  return 'method' in request && 'id' in request
    ? 'id'
    : Object.keys(request).find((name) => idField.test(name));
}

export class Pairing {
  /** By exchange, or all under one key. */
  readonly #open = new OpenRequests();
  readonly #byId = new OpenRequests();
  /** The keys under which a message responded to nothing. */
  readonly #duplex = new Set<string>();
  /** From the first request. Null if it has none. */
  #idField: string | null | undefined;
  #requests = 0;
  #responses = 0;

  add(frame: Frame, value: unknown, receipt: Receipt | undefined): void {
    const { exchange = frame.isRpc && this.#requests++ } = frame;
    if (this.#idField === undefined)
      this.#idField = (exchange === undefined && idFieldOf(value)) || null;
    const id = this.#idIn(value);
    if (id !== undefined) this.#byId.add(id, receipt);
    this.#open.add(String(exchange), receipt);
  }

  requestOf(frame: Frame, value: unknown): Receipt | undefined {
    const { exchange = frame.isRpc && this.#responses++, isGrpc } = frame;
    const [id, key] = [this.#idIn(value), String(exchange)];
    if (id !== undefined) return this.#byId.take(id);
    if (!this.#open.has(key) && (exchange === undefined || isGrpc)) this.#duplex.add(key);
    return this.#duplex.has(key) ? undefined : this.#open.take(key);
  }

  #idIn(value: unknown): string | undefined {
    return this.#idField && isRecord(value) ? scalarText(value[this.#idField]) : undefined;
  }
}
