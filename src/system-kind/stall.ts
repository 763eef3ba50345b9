/**
 * Liveness violations, and how long a healthy cluster may go without progress.
 * src/run/rules detects them.
 */

import { z } from 'zod';
import type { Clock } from '#nemesis/schedule/clock';
import type { Connection } from '#packages/core/client/connection';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import type { NodeStatus } from '#packages/core/node-status';
import type { Remark } from './stage.ts';

/** The liveness rules. Stored results and repro files have these names. */
export const livenessRules = [
  'calm-majority-serves',
  'healed-cluster-serves',
  'data-is-readable',
  'nodes-end-alike',
  'requests-are-answered',
  'calm-leader-stays',
  'traffic-is-bounded',
  'state-is-bounded',
  'transfer-completes',
  'membership-change-completes',
  'catch-up-keeps-leader',
  'old-data-is-released',
  'follower-catches-up',
  'majority-serves',
  'returning-node-recovers',
  'leases-expire',
  'calls-return',
] as const;

/** A violated rule, and the interval in which the nodes were observed. */
export interface Stall {
  readonly rule: (typeof livenessRules)[number];
  readonly explanation: string;
  readonly fromNs: number;
  readonly untilNs: number;
  /** Set if only these operations failed. */
  readonly only?: 'reads' | 'writes' | undefined;
  /** What each node was waiting for, if that is known. */
  readonly waiting?: readonly string[] | undefined;
}

/** The surviving quorum: the nodes that must make progress after all faults are healed. */
export interface Core {
  /** Without nodes that are known to have left the cluster. */
  readonly nodes: readonly string[];
  /** Refreshes `nodes`: a membership change may commit late. */
  learnMembers(): Promise<unknown>;
  connect(node: string): Connection<unknown>;
  /** Omits nodes that report no status. */
  statuses(): Promise<readonly NodeStatus[]>;
  /** The nodes that are known to have left client requests without a response. */
  owing(): readonly string[];
  /** The time between two polls of the statuses, if it is not the usual one. */
  readonly pollMs?: number | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** How many election timeouts the core may go without progress. */
export const stallTimeouts = 30;

/** On a busy machine, healthy nodes are slow. */
const minLenientMs = 8000;

/**
 * `strict` limits count only election timeouts. `lenient` ones also allow for a busy machine, a
 * backlog of requests and lost requests.
 */
export type StallLimits = 'strict' | 'lenient';

/** How long the core may go without progress. */
export const stallMsOf = (
  electionTimeoutMs: number | undefined,
  limits: StallLimits,
  electionTimeouts = stallTimeouts,
): number =>
  Math.max(
    electionTimeouts * (electionTimeoutMs ?? Number.POSITIVE_INFINITY),
    limits === 'strict' ? 0 : minLenientMs,
  );

/**
 * Returns a function from the core's commit indices to the time since the lowest of them last grew,
 * in ns.
 */
export function stallTimer(clock: Clock): (commitIndices: readonly number[]) => number {
  let [known, grewNs] = [-1, clock.nowNs()];
  return (commitIndices) => {
    const lowest = Math.min(...commitIndices);
    if (lowest > known) [known, grewNs] = [lowest, clock.nowNs()];
    return clock.nowNs() - grewNs;
  };
}

/** The record of a stall in the history. */
export function stallRemark(stall: Stall, waiting?: readonly string[]): Remark {
  const { rule, explanation: error, fromNs, untilNs: time, only } = stall;
  const isAboutMemory = rule === 'state-is-bounded' || rule === 'old-data-is-released';
  const value = {
    rule,
    fromNs,
    ...(only && { only }),
    ...(waiting && !isAboutMemory && { waiting }),
  };
  return { time, f: 'stall', value, error };
}

const valueSchema = z.looseObject({
  rule: z.enum(livenessRules),
  fromNs: z.number(),
  only: z.enum(['reads', 'writes']).optional(),
  waiting: z.array(z.string()).optional(),
});

/** The stall that a history records, if any. */
export function stallIn(history: History): Stall | undefined {
  const line = remarksIn(history).find(({ f }) => f === 'stall');
  const value = valueSchema.safeParse(line?.value);
  if (line === undefined || !value.success) return undefined;
  return { ...value.data, explanation: line.error ?? '', untilNs: line.time };
}
