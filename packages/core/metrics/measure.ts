/** Computes all metrics of a run. */

import { withoutUndefined } from '../fields.ts';
import type { History, Operation } from '../history/operation.ts';
import { countOutcomes } from './attempts.ts';
import { availability } from './availability.ts';
import { type Cost, type CounterSample, costPerOp } from './cost.ts';
import { type FaultWindow, faultFigures } from './faults.ts';
import { type CommitSample, impactsOf } from './impact.ts';
import { correctedLatencyByF, latencyByF, latencyByRegion, type Pace } from './latency.ts';
import { campaignsOf, leaderFigures, type RoleEvent } from './leaderships.ts';
import { openLoopIn } from './open-loop.ts';
import { measuredAttempts } from './outage-threshold.ts';
import { killsIn, strikesOf } from './strikes.ts';
import { successesIn, throughputIn } from './throughput.ts';
import type { Availability, FaultFigures, Leadership, Load, Quantiles } from './types.ts';
import {
  type HarnessLoad,
  harnessLoadIn,
  peerMessagesIn,
  type Resources,
  resourcesIn,
  type UsageSample,
} from './usage.ts';
import { measuredSpan, type Workload } from './warm-up.ts';

export interface Measured {
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The failed preconditions among `counts.fail`. They count as responses. */
  readonly refused: number;
  readonly latency: Readonly<Record<string, Quantiles>>;
  /** Corrected for coordinated omission. Omitted without a target rate. */
  readonly latencyCorrected?: Readonly<Record<string, Quantiles>>;
  /** By the region of the client, then by `f`. Omitted without regions. */
  readonly latencyByRegion?: Readonly<Record<string, Readonly<Record<string, Quantiles>>>>;
  readonly availability: Availability;
  readonly load: Load;
  readonly faults: readonly FaultFigures[];
  /** Null if the nodes left no traces. */
  readonly leader: { readonly changes: number | null; readonly elections: number | null };
  readonly cost: Cost;
  readonly resources?: Resources;
  readonly harness?: HarnessLoad;
  readonly leaderships: readonly Leadership[];
}

export interface Evidence extends Workload {
  readonly history: History;
  /** From the nodes' traces; empty if there are none. */
  readonly roleEvents?: Iterable<RoleEvent>;
  readonly samples?: Iterable<CounterSample & Partial<CommitSample>>;
  readonly usage?: readonly UsageSample[];
  /** The region of an operation's client, if the test has regions. */
  readonly regionOf?: (invocation: Operation) => string;
  /** Omitted if clients ran in a closed loop, without a target rate. */
  readonly pace?: Pace;
}

/** Omitted for faults that do not affect whole nodes. */
function struck(
  fault: FaultWindow | undefined,
  leaderships: readonly Leadership[],
): Pick<FaultFigures, 'strikes'> {
  const strikes = fault === undefined ? [] : strikesOf(fault, leaderships);
  return strikes.length === 0 ? {} : { strikes };
}

/** Pure, and linear in the length of the history. */
export function measure(evidence: Evidence): Measured {
  const attempts = measuredAttempts(evidence);
  const { counts, refused } = countOutcomes(attempts);
  const endNs = evidence.history.at(-1)?.time ?? 0;
  const span = measuredSpan(attempts, evidence);
  const roleEvents = [...(evidence.roleEvents ?? [])];
  const samples = [...(evidence.samples ?? [])];
  const { leaderships, ...leader } = leaderFigures(
    roleEvents,
    killsIn(evidence.faults),
    Math.max(endNs, evidence.workloadEndNs),
  );
  const impacts = impactsOf({
    attempts,
    faults: evidence.faults,
    workloadEndNs: evidence.workloadEndNs,
    campaignsNs: roleEvents.length === 0 ? undefined : campaignsOf(roleEvents),
    looks: samples.flatMap(({ timeNs, node, commitIndex }) =>
      timeNs === undefined || commitIndex === undefined ? [] : [{ timeNs, node, commitIndex }],
    ),
  });
  const { usage = [] } = evidence;
  const [successes, messages] = [successesIn(attempts, span), peerMessagesIn(usage, span)];
  const resources = resourcesIn(usage, span, successes);
  const cost = costPerOp(samples, counts.ok);
  return {
    counts,
    refused,
    latency: latencyByF(attempts, span.fromNs),
    ...(evidence.pace === undefined
      ? {}
      : { latencyCorrected: correctedLatencyByF(attempts, evidence.pace, span.fromNs) }),
    ...(evidence.regionOf && {
      latencyByRegion: latencyByRegion(attempts, span.fromNs, evidence.regionOf),
    }),
    availability: availability(attempts, evidence),
    load: {
      throughput: throughputIn(attempts, span) ?? 0,
      ...(evidence.pace && { offered: Number((1000 / evidence.pace.intervalMs).toPrecision(12)) }),
      warmUpMs: Math.max(0, span.fromNs - (attempts.invokeNs[0] ?? span.fromNs)) / 1e6,
      ...openLoopIn(evidence.history, evidence.usage),
    },
    faults: faultFigures(attempts, evidence.faults, evidence.workloadEndNs).map((figures, i) => ({
      ...figures,
      ...struck(evidence.faults[i], leaderships),
      ...impacts[i],
    })),
    leader: roleEvents.length === 0 ? { changes: null, elections: null } : leader,
    cost: {
      ...cost,
      ...(messages !== null && successes > 0 && { messagesPerOp: messages / successes }),
      bytesPerOp: resources?.total.peerBytesPerOp ?? cost.bytesPerOp,
    },
    ...withoutUndefined({ resources, harness: harnessLoadIn(usage, span) }),
    leaderships,
  };
}
