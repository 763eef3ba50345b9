/** What an entry of `table.ts` can have. */

import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import type { Remedies } from '../../../system-kind/system.ts';
import type { FinalCheck } from '../../../system-kind/tolerance.ts';
import type { Generate } from '../generate/sequence.ts';
import type { SequenceName } from '../generate/sequences.ts';
import type { Condition } from './evidence.ts';
import type { Need } from './needs.ts';

/** A circumstance that a hunt tries to reach: its needs, its tests and how a run shows it. */
export interface Situation {
  /** For the summary. Without it, the counts of fault sequences or final checks report it. */
  readonly title?: string;
  /** Bugs in `bench/catalogue` that it reveals. */
  readonly bugs?: readonly string[];
  readonly needs?: readonly Need[];
  /** It gets tests of its own. */
  readonly test?: TestSettings;
  /** The only faults of those tests, from time 0, and their name if it is not the situation's. */
  readonly faults?: Generate;
  readonly sequence?: string;
  /**
   * How many tests in each round; by default one. In simulation a user's protocol gets most, and a
   * shipped server's storage, where its known bugs are. `ownReal` and `real` tell them apart on
   * real clusters.
   */
  readonly turns?: Partial<Record<'own' | 'shipped' | 'ownReal' | 'real', number>>;
  /**
   * It is added to one in so many tests of other situations. `long` excludes those that are brief
   * or have their own `faults`, and `swarm` the latter and election tests.
   */
  readonly oneIn?: readonly [number, 'all' | 'long' | 'swarm'];
  /** Whether a run had the situation, and also the request that would have revealed its bugs. */
  readonly isReached?: Condition;
  /** What else may help if more tests do not, and the system's own remedy that replaces it. */
  readonly remedy?: string;
  readonly ownRemedy?: keyof Remedies;
}

/** The parts of a test that are fixed to reach one situation. Whatever it omits is random. */
export interface TestSettings {
  /** With `faults`: the requests of a simulated test, or the bytes of all values. */
  readonly operations?: number;
  readonly bytes?: number;
  /** Unless the user has chosen one. */
  readonly diskProfile?: DiskProfile;
  /** Most sequences of the test are one of these. An empty list means few faults. */
  readonly sequences?: readonly SequenceName[];
  /** `replicated`: the smallest that survives the loss of a node, if there is one. */
  readonly size?: 'smallest' | 'replicated' | 'any-replicated' | 'even' | 'largest';
  readonly load?: 'low' | 'steady' | 'closed';
  readonly hasShortKeys?: true;
  /** `default`: the server's own thresholds. `lowest`: even a few writes cross them. */
  readonly limits?: 'default' | 'lowest' | undefined;
  /** `default`: the system's, whose final reads show a loss. `sensitive`: reveals most bugs. */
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

/** Whether the tests of this situation have the layout of election tests. */
export const isElectionLayout = (name: string | undefined): name is 'elections' | 'operations' =>
  name === 'elections' || name === 'operations';
