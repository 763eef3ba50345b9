/** The requests of clients, and a state machine that serves them. */

import type { IO } from './io.ts';

export interface Request {
  readonly id: number;
  readonly client: number;
  readonly f: string;
  readonly key?: string;
  readonly value?: string;
  readonly from?: string;
  readonly node?: string;
}

/** A state machine for all key-value requests. */
export class Store {
  readonly #values: Map<string, string>;
  /** By client. */
  readonly #lastIds: Map<number, number>;

  constructor(snapshot = '[[], []]') {
    const [values, lastIds] = JSON.parse(snapshot);
    [this.#values, this.#lastIds] = [new Map(values), new Map(lastIds)];
  }

  snapshot(): string {
    return JSON.stringify([[...this.#values], [...this.#lastIds]]);
  }

  /** Executes a request and responds to it. Reads may also be applied outside the log. */
  apply(io: Pick<IO, 'respond'>, request: Request): void {
    if (request.f !== 'read') {
      // The network may duplicate a forwarded request.
      if (request.id <= (this.#lastIds.get(request.client) ?? 0)) return;
      this.#lastIds.set(request.client, request.id);
    }
    io.respond(request.id, this.#execute(request));
  }

  #execute({ f, key = '', value = '', from }: Request): unknown {
    const values = this.#values;
    const old = values.get(key);
    if (f === 'write' || (f === 'cas' && old === from)) values.set(key, value);
    if (f === 'decide' && old === undefined) values.set(key, value);
    if (f === 'delete') values.delete(key);
    if (f === 'add') values.set(key, String(BigInt(old ?? 0) + BigInt(value)));
    if (f === 'append')
      values.set(key, !old || old === '[]' ? `[${value}]` : `${old.slice(0, -1)},${value}]`);
    if (f === 'cas') return old === from;
    return f === 'write' ? null : values.get(key);
  }
}
