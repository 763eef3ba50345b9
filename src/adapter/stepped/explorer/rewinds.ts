/**
 * Detects a written record that moves backwards, such as one that truncates a log. Such a record
 * has the same type and flags (its `shape`) as an ordinary one, but its positions and terms do not
 * grow. Truncations are rare and error-prone, so the adversary treats them as a kind of step of
 * their own.
 */

import type { EpisodeNode } from './node.ts';

export class Rewinds {
  /** The last record of each node and shape. */
  readonly #last = new Map<number, Record<string, unknown>>();

  /**
   * Compares the record with the node's last one of that shape, and remembers it. Returns true if
   * one of its numbers has fallen, or if it has numbers and none of them has grown.
   */
  isRewind(node: EpisodeNode, shape: number, record: unknown): boolean {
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
