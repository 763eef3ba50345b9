/**
 * Notices a record that goes back, such as one that truncates a log. It has the shape of any other,
 * but its positions and terms do not grow as theirs do.
 */

import type { WorldNode } from './node.ts';

export class Rewinds {
  /** By node and shape: the last record. */
  readonly #last = new Map<number, Record<string, unknown>>();

  /** Whether a number of the record is lower than in the node's last one of that shape. */
  isRewind(node: WorldNode, shape: number, record: unknown): boolean {
    if (typeof record !== 'object' || record === null) return false;
    const fields = record as Record<string, unknown>;
    const key = (shape * 32 + node.index) | 0;
    const last = this.#last.get(key);
    this.#last.set(key, fields);
    let hasGrown = false;
    let hasNumber = false;
    for (const name in last) {
      const [before, now] = [last[name], fields[name]];
      if (typeof before !== 'number' || typeof now !== 'number') continue;
      if (now < before) return true;
      hasNumber = true;
      hasGrown ||= now > before;
    }
    return hasNumber && !hasGrown;
  }
}
