/** The type of a situation, which is an entry of `table.ts`. */

import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import type { Remedies } from '../../../system-kind/system.ts';
import type { FinalCheck } from '../../../system-kind/tolerance.ts';
import type { Generate } from '../generate/sequence.ts';
import type { SequenceName } from '../generate/sequences.ts';
import type { Condition } from './evidence.ts';
import type { Need } from './needs.ts';

/** A circumstance that a hunt tries to reach: its needs, its tests and how a run shows it. */
export interface Situation {
  /**
   * The situation's name in the summary. One without a title appears only in the counts of fault
   * sequences or final checks.
   */
  readonly title?: string;
  /** The bugs in `bench/catalogue` that the situation reveals. */
  readonly bugs?: readonly string[];
  /** What the system and the hunt must support for the situation to apply. */
  readonly needs?: readonly Need[];
  /** The settings of the situation's own tests, if it gets any. */
  readonly test?: TestSettings;
  /**
   * Generates the only faults of the situation's tests, from time 0. They are labelled with
   * `sequence`, or else with the situation's name.
   */
  readonly faults?: Generate;
  readonly sequence?: string;
  /**
   * How many tests the situation gets in each round of seeds; by default one. The number depends on
   * the system, which is a user's or one that Dissent ships, and on the world. A user's system gets
   * mostly tests of its protocol, and a shipped server mostly tests of its storage, where its known
   * bugs are.
   */
  readonly testsPerRound?: Partial<
    Record<'userSim' | 'shippedSim' | 'userReal' | 'shippedReal', number>
  >;
  /**
   * `[n, among]` adds the situation to one in n tests of other situations. `among` selects those
   * tests: `all`; `long`, which excludes tests that are brief or have their own `faults`; or
   * `swarm`, which excludes election tests and those with their own `faults`.
   */
  readonly oneIn?: readonly [number, 'all' | 'long' | 'swarm'];
  /** Whether a run had the situation, and also the request that would have revealed its bugs. */
  readonly isReached?: Condition;
  /**
   * The advice if more tests do not reach the situation. `ownRemedy` names a remedy of the system
   * that replaces it.
   */
  readonly remedy?: string;
  readonly ownRemedy?: keyof Remedies;
}

/**
 * What the faults of a server's episode aim at. `empty-log` is a protocol episode that deposes its
 * first leader before any request has succeeded.
 */
export type EpisodeKind =
  | 'protocol'
  | 'empty-log'
  | 'conflict'
  | 'quorum'
  | 'catch-up'
  | 'operation'
  | 'membership'
  | 'storage'
  | 'disk-error'
  | 'reorder'
  | 'io';

/** The parts of a test that are fixed to reach one situation. Whatever it omits is random. */
export interface TestSettings {
  /**
   * The size of a test with `faults`: `operations` is the number of requests in simulation, and
   * `bytes` the total size of all values.
   */
  readonly operations?: number;
  readonly bytes?: number;
  /** Set if the test is an episode of a server's search. */
  readonly episode?: EpisodeKind | undefined;
  /** The disk profile, unless the user has chosen one. */
  readonly diskProfile?: DiskProfile;
  /**
   * The fault sequences from which most of the test's are chosen. An empty list means few faults.
   */
  readonly sequences?: readonly SequenceName[];
  /**
   * The cluster size. `replicated` is the smallest that survives the loss of a node, if there is
   * one, and `any-replicated` is any such size.
   */
  readonly size?: 'smallest' | 'replicated' | 'any-replicated' | 'even' | 'largest';
  /** The request rate. `closed` is a closed loop: clients do not pause between requests. */
  readonly load?: 'low' | 'steady' | 'closed';
  /** Makes keys short-lived: each is retired after a few operations. */
  readonly hasShortKeys?: true;
  /**
   * The server's thresholds, as for compaction. `default` keeps its own, and with `lowest` even a
   * few writes cross them.
   */
  readonly limits?: 'default' | 'lowest' | undefined;
  /**
   * How the workload is chosen. `default` is the system's own, whose final reads show a loss, and
   * `sensitive` is one that reveals most bugs.
   */
  readonly workload?: 'default' | 'sensitive';
  readonly workloadName?: string;
  /** Options that apply if the workload is `register`. */
  readonly workloadOptions?: Readonly<Record<string, unknown>>;
  /**
   * The test's disks. With `faulty` it may have disk faults, with `errors` it ends with some, and
   * with `plain` it runs without the slower file system that injects them.
   */
  readonly disks?: 'faulty' | 'errors' | 'plain';
  /**
   * Adds each final check to one in so many of the situation's tests, to reveal what their faults
   * have left stuck.
   */
  readonly finalChecks?: Readonly<Partial<Record<FinalCheck, number>>>;
  /**
   * Marks a test so short that a final check would cost more than the test itself. It can get only
   * `failover`.
   */
  readonly isBrief?: true;
}

/** Whether the tests of this situation have the layout of election tests. */
export const isElectionLayout = (name: string | undefined): name is 'elections' | 'operations' =>
  name === 'elections' || name === 'operations';
