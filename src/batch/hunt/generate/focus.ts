/** The focus of a swarm test: features that reveal one class of bugs only together. */

import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import type { FinalCheck } from '../../../system-kind/tolerance.ts';
import type { Limits } from './declared.ts';
import type { SequenceName } from './sequences.ts';

/** The parts of a test that are fixed to reach one situation. Whatever it omits is random. */
export interface Focus {
  /** The test has this sequence, once, and no other fault. */
  readonly script?: SequenceName;
  /** With a script: the requests of a simulated test, or the bytes of all values. */
  readonly operations?: number;
  readonly bytes?: number;
  /** Unless the user has chosen one. */
  readonly diskProfile?: DiskProfile;
  /** Most sequences of the test are one of these. An empty list means few faults. */
  readonly sequences?: readonly SequenceName[];
  /** `replicated`: the smallest that survives the loss of a node, if there is one. */
  readonly size?: 'smallest' | 'replicated' | 'any-replicated' | 'even';
  readonly pace?: 'low' | 'steady' | 'closed';
  readonly hasShortKeys?: true;
  readonly limits?: Limits;
  /**
   * `default`: the system's own default, whose final reads show a loss. `sensitive`: one that
   * reveals most bugs.
   */
  readonly workload?: 'default' | 'sensitive';
  readonly workloadName?: string;
  /** Of the workload `register`. */
  readonly workloadOptions?: Readonly<Record<string, unknown>>;
  /**
   * `faulty`: the test may have disk faults. `errors`: it ends with some. `plain`: it runs without
   * the slower file system that injects them.
   */
  readonly disks?: 'faulty' | 'errors' | 'plain';
  /** One in so many of its tests has each check, which reveals what its faults have left stuck. */
  readonly finalChecks?: Readonly<Partial<Record<FinalCheck, number>>>;
  /** A final check would cost more than the test itself, so it gets only `failover`. */
  readonly isBrief?: true;
}

/** Whether tests with this focus have the layout of election tests. */
export const isElectionLayout = (focus: string | undefined): focus is 'elections' | 'operations' =>
  focus === 'elections' || focus === 'operations';
