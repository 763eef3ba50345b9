/** A parsed and validated scenario. */

import type { QuorumSizes } from '../../packages/core/quorum.ts';
import type { Action } from './actions.ts';
import type { Expectation } from './expectation.ts';
import type { ScenarioSystem } from './systems.ts';

export interface Step {
  readonly line: number;
  readonly text: string;
  readonly say: string;
  /** Undefined for a step with only narration or expectations. */
  readonly action: Action | undefined;
  readonly expect: readonly Expectation[];
}

export interface Scenario {
  /** As named in errors. */
  readonly file: string;
  readonly title: string;
  readonly about: string;
  readonly system: ScenarioSystem;
  readonly nodes: readonly string[];
  /** The initial members. Other nodes are spares. */
  readonly members: readonly string[];
  /** The nodes that count towards a quorum. */
  readonly voters: readonly string[];
  readonly sizes: QuorumSizes;
  readonly options: Readonly<Record<string, unknown>>;
  readonly maxBatchEntries: number;
  readonly seed: number;
  /** The value of each proposer in single-decree Paxos. */
  readonly values: ReadonlyMap<string, string>;
  /** Records on the disks at the start. */
  readonly disks: ReadonlyMap<string, readonly unknown[]>;
  readonly steps: readonly Step[];
}
