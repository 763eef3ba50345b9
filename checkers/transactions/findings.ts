/** Collects the anomalies other than cycles: counts all, and keeps a few of each name. */

import type { AnomalyName } from './anomalies.ts';
import { examplesPerNameMax } from './limits.ts';

export interface Finding {
  readonly name: AnomalyName;
  /** The transactions that witness it. Explanations call them T1, T2, ... in this order. */
  readonly transactions: readonly number[];
  readonly words: string;
  /** The number of the key that it is about, for lists. */
  readonly key?: number | undefined;
}

export class Findings {
  readonly kept: Finding[] = [];
  readonly counts = new Map<AnomalyName, number>();

  /** `words` is called only for findings that are kept. */
  add(name: AnomalyName, transactions: readonly number[], words: () => string, key?: number): void {
    const count = this.counts.get(name) ?? 0;
    this.counts.set(name, count + 1);
    if (count < examplesPerNameMax) this.kept.push({ name, transactions, words: words(), key });
  }
}
