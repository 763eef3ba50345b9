/** The request to a process that hunts one mutant, and its response. */

import type { FoundBy } from '#src/run/analyze/verdict';
import type { TestSpec } from '#src/run/spec/spec';

export interface SearchRequest {
  readonly system: string;
  /** If undefined, each seed picks a random workload. */
  readonly workload: string | undefined;
  /** The first seed. */
  readonly seed: number;
  /** The budget: the maximum number of seeds, and the CPU seconds after which none is started. */
  readonly runs: number;
  readonly seconds: number;
  /** The enabled detectors. */
  readonly by: readonly FoundBy[];
  /** A name in searches.ts. Default: `blind`. */
  readonly search?: string;
  /** Run this test instead of searching. */
  readonly spec?: TestSpec | undefined;
  /** The real path of the checkout whose code hunts and is mutated. Default: this one. */
  readonly root?: string;
}

export type Finding =
  | {
      readonly kind: 'caught';
      readonly by: FoundBy;
      readonly name: string;
      readonly explanation: string;
      readonly seed: number;
      /** The failing test, if the seed alone does not generate it. */
      readonly spec?: TestSpec;
      readonly runs: number;
      readonly seconds: number;
    }
  | { readonly kind: 'survived'; readonly runs: number; readonly seconds: number };

/** The size of a failing test after shrinking. */
export interface Size {
  readonly faults: number;
  readonly operations: number;
  /** The time spent shrinking. */
  readonly seconds: number;
}

export interface Answer {
  /** With all detectors: invariants, checkers, liveness and crashes. */
  readonly anyhow: Finding;
  /** With black-box detectors only: checkers and liveness. */
  readonly outside?: Finding;
  /** The shrunk size of the test in `anyhow`. */
  readonly size?: Size;
}
