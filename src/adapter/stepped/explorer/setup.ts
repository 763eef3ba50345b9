/** All that an episode depends on. It is plain data, because a module's process gets it too. */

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
  /** How many of them, the last, never vote. */
  readonly fixedLearners?: number | undefined;
  /** The nodes that may join. */
  readonly spares: readonly string[];
  readonly options: object;
  /** The options of an upgraded node, if the adapter's `upgrade` changes any in this test. */
  readonly upgraded?: object | undefined;
  readonly electionTimeoutMs: number;
  readonly tickMs: number;
  readonly opTimeoutMs: number;
  /** As the adapter declares them. */
  readonly operations: readonly string[];
  /** Defined if the program has its own clients. */
  readonly clientNetwork?: ClientNetwork | undefined;
  readonly isLeaderless: boolean;
  /** Only if the nodes report no roles: the adapter's events, which may map their messages. */
  readonly sentRoles?: DeclaredEvents | undefined;
  /** Whether the nodes may have a single register, and ignore keys. */
  readonly hasOneKey: boolean;
  /** The sources and flags of the adapter's patterns. */
  readonly logs: Readonly<Record<'fatal' | 'ignore', readonly (readonly [string, string])[]>>;
  /** For a glue that can stall its goroutines. */
  readonly schedule?: Schedule | undefined;
}

/** The adversary's unit of time, which is one tick of most nodes. */
export const beatsPerTimeout = 10;

export const beatMsOf = ({ electionTimeoutMs }: Setup): number =>
  electionTimeoutMs / beatsPerTimeout;
