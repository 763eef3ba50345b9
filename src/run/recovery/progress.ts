/**
 * Probes whether the running and connected nodes (the core) serve every kind of request, and
 * converge. Each function records what it saw, and resolves with whether to go on.
 *
 * A limit counts from the core's last progress, a commit or a completed probe: catching up may take
 * long, but a stall may not.
 */

import type { Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { NodeStatus } from '#packages/core/node-status';
import type { Stage } from '../../system-kind/stage.ts';
import { type Core, stallMsOf, stallTimeouts, stallTimer } from '../../system-kind/stall.ts';
import { laggingNodes } from '../rules/replication.ts';
import type { OnStatuses } from './new-leader.ts';
import type { FinalPlan } from './plan.ts';
import { type Probe, type Prober, plainProbe, type Result, retryEach, send } from './retry.ts';

/** In election timeouts: without progress, for the second round of probes, and in total. */
const progressLimits = { stall: stallTimeouts, again: 10, total: 600 } as const;

/**
 * Returns the probes' view of the nodes that must make progress: those of `nodes` that are still
 * members.
 */
export const coreOf = (
  { system, clock, sampleEveryMs }: Pick<Stage, 'system' | 'clock' | 'sampleEveryMs'>,
  nodes: readonly string[],
  signal: AbortSignal,
  connect: Core['connect'] = (node) => system.connect(node),
): Core => ({
  get nodes() {
    return nodes.filter((node) => system.world.nodes.includes(node));
  },
  async learnMembers() {
    await system.world.leaders();
    await system.world.operator?.memberViews?.();
  },
  connect,
  statuses: async () => (await system.statuses()).filter(({ node }) => nodes.includes(node)),
  owing: () => nodes.filter((node) => system.owing?.has(node)),
  pollMs: sampleEveryMs,
  clock,
  signal,
});

export interface ProgressProber extends Prober {
  readonly electionTimeoutMs: number;
  readonly plan: Pick<FinalPlan, 'requests' | 'limits' | 'wakesOnResponse'>;
  /** As in `WorkloadRequests`. */
  substitutesFor(request: Invocation): readonly Probe[] | undefined;
}

interface Sent {
  readonly node: string;
  readonly call: Invocation;
}

const subjectOf = ({ node, call }: Sent) => ({ node, f: call.f, isRead: isReadOnly(call) });

/** Sends all probes to all nodes at once. The outcome is undefined if there was no response. */
async function firstAttempts(
  { core, plan }: ProgressProber,
  limit: Limit,
): Promise<readonly (Sent & { readonly outcome: Outcome | undefined })[]> {
  const sent = core.nodes.flatMap((node) => plan.requests.map((call) => ({ node, call })));
  const outcomes = new Map<Sent, Outcome>();
  const answered = new AbortController();
  const connections = sent.map((probe) => {
    const connection = core.connect(probe.node);
    void connection.call(probe.call, 2 * limit.totalMs).then((outcome) => {
      if (outcomes.set(probe, outcome).size === sent.length) answered.abort();
    });
    return connection;
  });
  const ofMembers = (): Sent[] => sent.filter(({ node }) => core.nodes.includes(node));
  const pending = (): number => ofMembers().filter((probe) => !outcomes.has(probe)).length;
  const wake = plan.wakesOnResponse ? answered.signal : undefined;
  if (!(await untilStall(core, limit, pending, wake))) await core.learnMembers();
  const attempts = ofMembers().map((probe) => ({ ...probe, outcome: outcomes.get(probe) }));
  for (const connection of connections) connection.close();
  return attempts;
}

/**
 * Sends each request of the plan to every node, records the outcomes, and resolves with whether to
 * go on. An error is not service, but may be temporary.
 */
export async function probeService(prober: ProgressProber, isRepeat = false): Promise<boolean> {
  const { clock, signal } = prober.core;
  const fromNs = clock.nowNs();
  const limit = limitOf(prober, isRepeat ? progressLimits.again : progressLimits.stall);
  const attempts = await firstAttempts(prober, limit);
  const round = { kind: 'request', attempts: 1, fromNs, untilNs: clock.nowNs() } as const;
  for (const { outcome, ...sent } of attempts) {
    prober.record({
      ...round,
      step: 'first',
      ...subjectOf(sent),
      ...(outcome?.kind === 'ok'
        ? { outcome: 'served', redirectedTo: outcome.node }
        : { outcome: outcome ? 'failed' : 'silent', error: outcome?.error }),
    });
  }
  const silent = attempts.filter(({ outcome }) => outcome === undefined);
  if (signal.aborted || !(await retrySilent(prober, silent, fromNs))) return false;
  const rejected = attempts.flatMap(({ outcome, ...sent }) => {
    const others = outcome && outcome.kind !== 'ok' && prober.substitutesFor(sent.call);
    return others ? { ...subjectOf(sent), probes: [plainProbe(sent.call), ...others] } : [];
  });
  return retryEach(prober, 'healed', rejected);
}

/**
 * A leader change after the heal may lose a request, so each probe is sent again, for the rest of
 * the recovery timeout. Its usual timeout also reveals endless refusals, which look like silence.
 */
async function retrySilent(
  prober: ProgressProber,
  silent: readonly Sent[],
  fromNs: number,
): Promise<boolean> {
  const errorOf: Probe['errorOf'] = (outcome) => {
    if (outcome.kind === 'ok') return undefined;
    return outcome.kind === 'fail' ? outcome.error : '';
  };
  const { core, patience } = prober;
  const recoveryTimeoutMs = Math.max(
    0,
    patience.recoveryTimeoutMs - (core.clock.nowNs() - fromNs) / 1e6,
  );
  const rest = { core, patience: { opTimeoutMs: patience.opTimeoutMs, recoveryTimeoutMs } };
  let isServed = true;
  for (const sent of silent) {
    const result: Result =
      isServed && prober.plan.limits === 'lenient'
        ? await send(rest, sent.node, [{ request: sent.call, errorOf }])
        : { outcome: 'failed', attempts: 0 };
    isServed &&= result.outcome !== 'failed';
    prober.record({
      kind: 'request',
      step: 'healed',
      ...subjectOf(sent),
      ...result,
      outcome: isServed ? result.outcome : 'silent',
      fromNs,
      untilNs: prober.core.clock.nowNs(),
    });
  }
  return isServed;
}

/** -1 for nodes that report none. */
const commitIndicesOf = (
  { nodes }: Core,
  statuses: readonly NodeStatus[],
): readonly (readonly [node: string, commitIndex: number])[] =>
  nodes.map((name) => [name, statuses.find(({ node }) => node === name)?.commitIndex ?? -1]);

/** Defects that clients do not notice while a majority serves. */
export interface Unsettled {
  /** Nodes whose commit index lags, or that report none. */
  readonly behind: readonly string[];
  /** Nodes that left requests without any response, even an indeterminate one. */
  readonly owing: readonly string[];
}

/** Waits until no node is behind or owes a response, or until the core stalls. */
export async function settle(
  core: Core,
  limit: Limit,
): Promise<Unsettled & { readonly statuses: readonly NodeStatus[] }> {
  let left: Unsettled = { behind: [], owing: [] };
  let last: readonly NodeStatus[] = [];
  await untilStall(core, limit, (statuses) => {
    last = statuses;
    left = { behind: laggingNodes(commitIndicesOf(core, statuses)), owing: core.owing() };
    return left.behind.length + left.owing.length;
  });
  return { ...left, statuses: last };
}

/**
 * Waits until the nodes have one commit index and owe no response, and records their state.
 * Resolves with whether they got there.
 */
export async function probeConvergence(
  prober: ProgressProber,
  onStatuses?: OnStatuses,
): Promise<boolean> {
  const { core, patience, plan } = prober;
  const usual = limitOf(prober, progressLimits.stall);
  const stallMs = plan.limits === 'strict' ? usual.stallMs : patience.recoveryTimeoutMs;
  const totalMs = Math.max(usual.totalMs, 2 * stallMs);
  const fromNs = core.clock.nowNs();
  const found = await settle(core, { stallMs, totalMs, onStatuses });
  const time = { fromNs, untilNs: core.clock.nowNs() };
  if (found.behind.length + found.owing.length > 0) await core.learnMembers();
  const indices = commitIndicesOf(core, found.statuses);
  const owing = found.owing.filter((node) => core.nodes.includes(node));
  prober.record({ kind: 'commits', indices: Object.fromEntries(indices), owing, ...time });
  return laggingNodes(indices).length + owing.length === 0;
}

const usualPollMs = 20;

/** Polls of a program are costly, and the recovery limit may be minutes. */
const slowPolls = { afterMs: 8000, ms: 500 };

interface Limit {
  /** The limit without progress. */
  readonly stallMs: number;
  readonly totalMs: number;
  /** Called after each poll that does not end the wait. */
  readonly onStatuses?: OnStatuses | undefined;
}

const limitOf = ({ electionTimeoutMs, plan }: ProgressProber, stall: number): Limit => ({
  stallMs: stallMsOf(electionTimeoutMs, plan.limits, stall),
  totalMs: progressLimits.total * electionTimeoutMs,
});

/**
 * Polls until `countLeft` is 0 or a signal is aborted (true), or until the core has stalled for too
 * long (false).
 */
async function untilStall(
  core: Core,
  { stallMs, totalMs, onStatuses }: Limit,
  countLeft: (statuses: readonly NodeStatus[]) => number,
  done?: AbortSignal,
): Promise<boolean> {
  const { clock, pollMs = usualPollMs } = core;
  const signal = done ? AbortSignal.any([core.signal, done]) : core.signal;
  const fromNs = clock.nowNs();
  const stalledNs = stallTimer(clock);
  let fewest = { left: Number.POSITIVE_INFINITY, sinceNs: fromNs };
  for (;;) {
    const now = await core.statuses();
    const left = countLeft(now);
    if (signal.aborted || left === 0) return true;
    const nowNs = clock.nowNs();
    if (left < fewest.left) fewest = { left, sinceNs: nowNs };
    const indices = commitIndicesOf(core, now).map(([, index]) => index);
    const idleNs = Math.min(stalledNs(indices), nowNs - fewest.sinceNs);
    if (idleNs >= stallMs * 1e6 || nowNs - fromNs >= totalMs * 1e6) return false;
    if (onStatuses) await onStatuses(now, Math.max(...indices));
    const isSlow = onStatuses !== undefined && idleNs > slowPolls.afterMs * 1e6;
    await clock.sleepUntil(nowNs + Math.max(pollMs, isSlow ? slowPolls.ms : 0) * 1e6, signal);
    if (done?.aborted) return true;
  }
}
