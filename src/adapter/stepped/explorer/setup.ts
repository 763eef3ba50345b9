/**
 * The set-up holds everything that an episode depends on. It is plain data, because it is also sent
 * to a module's process.
 */

import type { Episode } from '../../../system-kind/episode.ts';
import type { TestSpec } from '../../../system-kind/spec.ts';
import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import type { Schedule } from '../contract.ts';
import type { DeclaredEvents } from '../sources.ts';

type WorkloadFields = 'workload' | 'workloadOptions' | 'oddValues' | 'clients' | 'rate';

export interface Setup extends Pick<TestSpec, WorkloadFields | 'inferred'> {
  readonly episode: Episode;
  /** The initial members. */
  readonly nodes: readonly string[];
  /** How many of the initial members, counted from the end, never vote. */
  readonly fixedLearners?: number | undefined;
  /** The nodes that may join. */
  readonly spares: readonly string[];
  readonly options: object;
  /** The options of an upgraded node, if the adapter's `upgrade` changes any in this test. */
  readonly upgraded?: object | undefined;
  readonly electionTimeoutMs: number;
  readonly tickMs: number;
  readonly opTimeoutMs: number;
  /** The operations that the adapter declares. */
  readonly operations: readonly string[];
  /**
   * The network between clients and nodes. It is defined only if the program has its own clients.
   */
  readonly clientNetwork?: ClientNetwork | undefined;
  readonly isLeaderless: boolean;
  /**
   * The adapter's event declarations, which may map messages to roles. They are included only if
   * the nodes report no roles themselves.
   */
  readonly sentRoles?: DeclaredEvents | undefined;
  /** Whether the nodes may have a single register, and ignore keys. */
  readonly hasOneKey: boolean;
  /** The adapter's log patterns, each as the source and the flags of a regular expression. */
  readonly logs: Readonly<Record<'fatal' | 'ignore', readonly (readonly [string, string])[]>>;
  /** The settings for delaying goroutines, if the program's glue supports that. */
  readonly schedule?: Schedule | undefined;
}

/**
 * A beat is the adversary's unit of time: a tenth of an election timeout, which is one tick of most
 * nodes.
 */
export const beatsPerTimeout = 10;

export const beatMsOf = ({ electionTimeoutMs }: Setup): number =>
  electionTimeoutMs / beatsPerTimeout;
