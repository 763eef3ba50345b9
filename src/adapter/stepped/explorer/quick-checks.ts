/**
 * The checks of the episodes in a search. They raise a suspicion, and never give a verdict: the
 * episode then runs again as a test, with the real checkers.
 */

import type { Completion } from '#packages/core/history/operation';
import type { Effect } from '../contract.ts';
import type { ClientOperation } from './clients.ts';
import type { WorldNode } from './node.ts';
import { type KeyCheck, keyCheckOf } from './quick-history.ts';
import type { Witness } from './witness.ts';

export class QuickChecks implements Witness {
  /** Names the kind of the first failure. */
  suspicion: string | undefined;
  readonly #workload: string;
  readonly #seeksHarm: boolean;
  readonly #keys = new Map<string, KeyCheck>();
  readonly #invoked = new Map<number, unknown>();
  readonly #leaders = new Map<number, WorldNode>();
  readonly #applied = new Map<number, string>();
  #time = 0;

  /** `seeksHarm`: whether the episode continues from a lead, and so must not rely on a mapping. */
  constructor(workload: string, seeksHarm: boolean) {
    this.#workload = workload;
    this.#seeksHarm = seeksHarm;
  }

  suspect(name: string): void {
    this.suspicion ??= name;
  }

  effect(node: WorldNode, effect: Effect): void {
    if (effect.type === 'panic') this.suspect('crash');
    else if (effect.type === 'snapshot' && effect.foreign) this.suspect('order');
    else if (effect.type === 'role' && effect.role === 'leader') {
      if (effect.isFromMessage && this.#seeksHarm) return;
      if (!agrees(this.#leaders, effect.term, node)) this.suspect('leaders');
    } else if (effect.type === 'apply') {
      if ((effect.expected ?? effect.index) !== effect.index) this.suspect('order');
      if (!agrees(this.#applied, effect.index, effect.value)) this.suspect('entries');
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

function agrees<Value>(first: Map<number, Value>, key: number, value: Value): boolean {
  const known = first.get(key);
  if (known === undefined) first.set(key, value);
  return known === undefined || known === value;
}
