/** The effects of a node, which docs/stepped-nodes.md defines. */

import { encode } from './values.ts';

/** The key of the effects that the nodes of a cluster have had since its last line of inputs. */
export const outbox = Symbol('outbox');

/** Defined in a traced replay, where it records the place of each effect. */
const tracer: { emitted(effect: object): void } | undefined = Reflect.get(globalThis, '__dissent');

export function emit(io: IO, effect: object): void {
  tracer?.emitted(effect);
  io[outbox]?.push(effect);
}

export type Unsupported = 'socket' | 'file' | 'thread' | 'call';

/** A node's network, disk and clock. Messages and records are JSON values, and may hold bytes. */
export class IO<Message = unknown, Stored = unknown> {
  readonly name: string;
  /** In milliseconds. */
  now = 0;
  /** Optional, so that the mocks which users have written for this type still compile. */
  readonly [outbox]?: object[];

  constructor(name: string, effects: object[] = []) {
    this.name = name;
    this[outbox] = effects;
  }

  send(to: string, body: Message): void {
    emit(this, { node: this.name, type: 'send', to, body: encode(body ?? null) });
  }

  /** Appends a record. Whatever the node does afterwards waits until that is durable. */
  write(record: Stored): void {
    emit(this, { node: this.name, type: 'write', record: encode(record ?? null) });
  }

  /** A write that also deletes all earlier records, atomically. */
  replace(record: Stored): void {
    emit(this, { node: this.name, type: 'write', record: encode(record ?? null), replace: true });
  }

  /** A write that delays nothing. */
  writeAsync(record: Stored, replace = false): void {
    emit(this, {
      node: this.name,
      type: 'write',
      record: encode(record ?? null),
      async: true,
      replace,
    });
  }

  /** Does nothing unless this node has received the request. */
  respond(id: number, value?: unknown): void {
    emit(this, { node: this.name, type: 'respond', id, value });
  }

  /** Promises that the request will never take effect. */
  refuse(id: number, leader?: string): void {
    emit(this, { node: this.name, type: 'refuse', id, leader });
  }

  /** Only for a client: the request may or may not take effect. */
  indeterminate(id: number, text?: string): void {
    emit(this, { node: this.name, type: 'indeterminate', id, text });
  }

  /** May be called whether or not the role has changed. */
  role(role: 'leader' | 'candidate' | 'follower', term: number): void {
    emit(this, { node: this.name, type: 'role', role, term });
  }

  /** All nodes must report the same value for an index. `request` is the `id` in the entry. */
  applied(index: number, value: string, request?: number): void {
    emit(this, { node: this.name, type: 'apply', index, value, request });
  }

  installedSnapshot(index: number): void {
    emit(this, { node: this.name, type: 'snapshot', index });
  }

  members(members: readonly string[]): void {
    emit(this, { node: this.name, type: 'members', members: [...members] });
  }

  log(text: string): void {
    emit(this, { node: this.name, type: 'log', text });
  }

  /**
   * Ends the test without a verdict, because the node does something that Dissent cannot control.
   */
  unsupported(what: Unsupported, text: string): void {
    emit(this, { node: this.name, type: 'unsupported', what, text });
  }
}
