/** Follows a growing history: what the clients have got, and whether a fault is in effect. */

import type { FaultEvent } from '#nemesis/schedule/player';
import type { History, Operation } from '#packages/core/history/operation';
import { outageRemarks } from '../../system-kind/tolerance.ts';
import type { Phase } from '../execute/phase-marks.ts';

/** One or two operations in a row may fail on a healthy cluster, as a compare-and-set does. */
const failuresOfOutage = 3;

export class Activity {
  phase: Phase | undefined;
  invoked = 0;
  succeeded = 0;
  #pending = 0;
  #failedInARow = 0;
  #read = 0;
  #hasIsolatedNodes = false;
  readonly #faults = new Set<number>();

  /** A fault ends when its heal begins, because a storm may keep the heal from being verified. */
  get hasFault(): boolean {
    return this.#faults.size > 0 || this.#hasIsolatedNodes;
  }

  /** Whether clients or the liveness check are waiting for the cluster. */
  get isWaiting(): boolean {
    if (this.#pending > 0 || this.phase === 'end') return true;
    return this.phase !== 'heal' && this.#failedInARow >= failuresOfOutage;
  }

  /** Reads the records that are new since the last call. */
  follow(history: History): void {
    for (; this.#read < history.length; this.#read += 1) {
      const op = history[this.#read] as Operation;
      if (op.process === 'nemesis') this.#onNemesis(op);
      else this.#onClient(op);
    }
  }

  #onClient({ type }: Operation): void {
    this.#pending += type === 'invoke' ? 1 : -1;
    if (type === 'invoke') this.invoked += 1;
    else if (type === 'ok') [this.succeeded, this.#failedInARow] = [this.succeeded + 1, 0];
    else this.#failedInARow += 1;
  }

  #onNemesis({ type, f, value }: Operation): void {
    if (f === 'phase') this.phase = value as Phase;
    if (f === 'outage') this.#hasIsolatedNodes = value === outageRemarks.partition[0];
    if (this.phase === 'final') this.#faults.clear();
    const { index, outcome } = Object(value) as Partial<FaultEvent['value']>;
    if (index === undefined) return;
    if (f.startsWith('heal-') || (outcome && outcome.kind !== 'installed'))
      this.#faults.delete(index);
    else if (type === 'invoke') this.#faults.add(index);
  }
}
