/**
 * The cheap checks that run during the episodes of a search: no crash, one leader per term, one
 * entry per index, entries applied in order, and no anomaly in the clients' history. They never
 * give a verdict: an episode that fails one runs again as a test, with the real checkers.
 */

import type { Completion } from '#packages/core/history/operation';
import type { Effect } from '../contract.ts';
import type { ClientOperation } from './clients.ts';
import type { EpisodeNode } from './node.ts';
import type { Observer } from './observer.ts';
import { type KeyCheck, keyCheckOf } from './quick-history.ts';

export class QuickChecks implements Observer {
  /** The kind of the first failure, or undefined if there has been none. */
  suspicion: string | undefined;
  readonly #workload: string;
  readonly #isContinuation: boolean;
  readonly #keys = new Map<string, KeyCheck>();
  readonly #invoked = new Map<number, unknown>();
  readonly #leaders = new Map<number, EpisodeNode>();
  readonly #applied = new Map<number, string>();
  #time = 0;

  /**
   * `isContinuation` says that the episode tries to turn an earlier violation of a protocol rule
   * into harm. Roles that were inferred from messages are then ignored, because a wrong inference
   * may be what caused that violation.
   */
  constructor(workload: string, isContinuation: boolean) {
    this.#workload = workload;
    this.#isContinuation = isContinuation;
  }

  suspect(name: string): void {
    this.suspicion ??= name;
  }

  effect(node: EpisodeNode, effect: Effect): void {
    if (effect.type === 'panic') this.suspect('crash');
    else if (effect.type === 'snapshot' && effect.foreign) this.suspect('order');
    else if (effect.type === 'role' && effect.role === 'leader') {
      if (effect.isFromMessage && this.#isContinuation) return;
      if (!matchesFirstValue(this.#leaders, effect.term, node)) this.suspect('leaders');
    } else if (effect.type === 'apply') {
      if ((effect.expected ?? effect.index) !== effect.index) this.suspect('order');
      if (!matchesFirstValue(this.#applied, effect.index, effect.value)) this.suspect('entries');
    }
  }

  invoked({ id, op }: ClientOperation): void {
    const check = this.#keys.get(op.key) ?? keyCheckOf(this.#workload);
    this.#keys.set(op.key, check);
    this.#invoked.set(id, check.invoke(op, ++this.#time));
  }

  completed({ id, op }: ClientOperation, completion: Completion): void {
    const check = this.#keys.get(op.key);
    if (check?.complete(op, this.#invoked.get(id), completion, ++this.#time))
      this.suspect('history');
  }
}

/** Remembers the first value of each key, and returns whether `value` equals it. */
function matchesFirstValue<Value>(first: Map<number, Value>, key: number, value: Value): boolean {
  const known = first.get(key);
  if (known === undefined) first.set(key, value);
  return known === undefined || known === value;
}
