/** The active disk faults, with counts of the affected calls as evidence that they took effect. */

import { type Call, type DiskError, fails } from './model/errors.ts';
import { ErrnoError } from './protocol.ts';

/** `id` identifies a fault across updates, so that a one-time error does not fire twice. */
export type FolderFault =
  | (DiskError & {
      readonly kind: 'error';
      readonly id: string;
      /** The next call only. */
      readonly once: boolean;
    })
  | { readonly kind: 'slow'; readonly id: string; readonly fsyncMs: number }
  /** Syncs succeed without making anything durable. */
  | { readonly kind: 'lying'; readonly id: string };

/** The calls that faults have affected since the mount. */
export interface Effects {
  /** Calls that failed. */
  readonly failed: number;
  /** Syncs that took longer. */
  readonly delayed: number;
  /** Syncs that succeeded and did nothing. */
  readonly lied: number;
}

export class Faults {
  #faults: readonly FolderFault[] = [];
  /** The IDs of one-time errors that have fired. */
  readonly #spent = new Set<string>();
  #failed = 0;
  #delayed = 0;
  #lied = 0;

  set(faults: readonly FolderFault[]): void {
    this.#faults = faults;
  }

  get effects(): Effects {
    return { failed: this.#failed, delayed: this.#delayed, lied: this.#lied };
  }

  get active(): readonly FolderFault[] {
    return this.#faults.filter(({ id }) => !this.#spent.has(id));
  }

  /** Throws and counts the injected error, if a fault applies to this call. */
  check(call: Call): void {
    for (const fault of this.active) {
      if (fault.kind !== 'error' || !fails(fault, call)) continue;
      if (fault.once) this.#spent.add(fault.id);
      this.#failed += 1;
      throw new ErrnoError(fault.code);
    }
  }

  /** The delay of a sync that begins now. */
  syncDelayMs(): number {
    let sum = 0;
    for (const fault of this.active) if (fault.kind === 'slow') sum += fault.fsyncMs;
    if (sum > 0) this.#delayed += 1;
    return sum;
  }

  /** Whether a sync that completes now is ignored. */
  lies(): boolean {
    const isLying = this.active.some(({ kind }) => kind === 'lying');
    if (isLying) this.#lied += 1;
    return isLying;
  }
}
