/**
 * Python's `print` writes its line break separately, so another thread's text may join a line of
 * the same stream and lengthen its last value. The late line break then leaves an empty line.
 */

import type { Ending } from './patterns.ts';

/** The empty line follows within this many. */
const gapLines = 20;

export class Splices {
  /** The events whose match has ended a line. */
  readonly #endLines = new Set<string>();
  /** By node: for how many more lines an empty one proves a splice. */
  readonly #linesLeft = new Map<string, number>();

  /** Whether text follows the last value of an event that otherwise ends its line. */
  isSuspect(node: string, ev: string, ending: Ending): boolean {
    if (ending === 'line') this.#endLines.add(ev);
    if (ending !== 'value' || !this.#endLines.has(ev)) return false;
    this.#linesLeft.set(node, gapLines);
    return true;
  }

  /** Call for every line. */
  isProof(node: string, line: string): boolean {
    const left = this.#linesLeft.get(node) ?? 0;
    if (left > 0) this.#linesLeft.set(node, line === '' ? 0 : left - 1);
    return left > 0 && line === '';
  }
}
