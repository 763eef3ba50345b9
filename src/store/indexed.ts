/** An entry of a store's index: enough for its row, for trends and for findings. */

import type { FoundBy } from '#reports/run/results';
import type { StoredRow } from '#reports/store/types';

export interface Failure {
  /** `budget`: a failover objective was missed. */
  readonly by: FoundBy | 'budget';
  /** The violated rule. */
  readonly name: string;
  readonly explanation: string;
  /** Omitted for a missed objective, and in results of older versions. */
  readonly signature?: string | undefined;
  /** Its page, if any, relative to the store. */
  readonly page?: string;
  /** The repro file of a hunt, relative to the store. */
  readonly repro?: string;
}

/** A run, or the seeds of a hunt. */
export interface Tested {
  /** With its non-default options. */
  readonly system: string;
  /** Identifies the test: `register, simulated, kill, partition`. */
  readonly test: string;
  /** The tests with a conclusive verdict, and how many of them passed. */
  readonly ended: number;
  readonly passed: number;
  readonly failures: readonly Failure[];
  /** The duration of the workload, and the downtime within it. Omitted if not measured. */
  readonly service?: { readonly ofMs: number; readonly lostMs: number };
}

export interface Indexed extends StoredRow {
  readonly startedMs: number;
  readonly tested: readonly Tested[];
}

/** What one kind of result knows of an entry. `readEntry` fills in the rest. */
export type EntryFields = Partial<Indexed> & Pick<Indexed, 'verdict'>;
