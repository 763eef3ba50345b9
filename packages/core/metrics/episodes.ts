/**
 * Episodes: the effect of one fault injection, relative to the time just before and after it.
 * Systems are compared episode by episode.
 *
 *      ... previous healed |---- before ----|===== during =====|----- after -----| next fault starts, or the workload ends
 *                                         start              healed
 *                                           |<--------- the episode ----------->|
 */

import type { History } from '../history/operation.ts';
import { type Attempts, accesses } from './attempts.ts';
import { availability, downtimeSpans } from './availability.ts';
import { blockedDowntimeMs } from './blocked.ts';
import type { CounterSample } from './cost.ts';
import { betweenSamples, costIn } from './episode-cost.ts';
import { type Latency, latencyIn } from './episode-latency.ts';
import { healingNsOf, injectionsIn } from './fault-windows.ts';
import { type FaultWindow, faultFigures } from './faults.ts';
import { describeTargets, nodesHitBy } from './hits.ts';
import { impactsOf } from './impact.ts';
import { leaderChanges } from './leaderships.ts';
import { faultFreeSpans, measuredAttempts } from './outage-threshold.ts';
import { downtimeByPhase, type Milestones, type Parts } from './phases.ts';
import { isDownUntilEnd } from './service.ts';
import { successesIn, throughputIn } from './throughput.ts';
import type { TrafficBin } from './traffic.ts';
import type { Availability, FaultImpact, Leadership } from './types.ts';
import { resourcesIn, type UsageSample } from './usage.ts';
import type { Span } from './waits.ts';
import { baselineFromNs, measuredSpan, type Workload } from './warm-up.ts';

/** What the nodes used in a whole run, all together and on the busiest one. */
export const resourceMetrics = [
  'cpuMsPerOp',
  'peakMemoryBytes',
  'diskBytesPerOp',
  'busiestCpuMsPerOp',
  'busiestPeakMemoryBytes',
  'busiestDiskBytesPerOp',
  'busiestBytesPerOp',
] as const;

/**
 * The compared metrics, in display order. Times are in ms, `availability` and `success...` are
 * fractions, and `...PerOp` are per successful operation.
 */
export const episodeMetrics = [
  'availability',
  'lostMs',
  'longestOutageMs',
  'readDowntimeMs',
  'writeDowntimeMs',
  'throughput',
  'latencyP50Ms',
  'latencyP99Ms',
  'detectionMs',
  'timeToFirstOkMs',
  'recoveryMs',
  'degradedMs',
  'catchUpMs',
  'successBefore',
  'successDuring',
  'successAfter',
  'latencyBeforeP50Ms',
  'latencyBeforeP99Ms',
  'latencyDuringP50Ms',
  'latencyDuringP99Ms',
  'latencyAfterP50Ms',
  'latencyAfterP99Ms',
  'elections',
  'leaderChanges',
  'messagesPerOp',
  'bytesPerOp',
  'fsyncsPerOp',
  ...resourceMetrics,
] as const;
export type EpisodeMetric = (typeof episodeMetrics)[number];

/**
 * A value is null if there was nothing to measure (no success, no sample) or the awaited event did
 * not occur in time. It is absent if the metric does not apply, such as the recovery time of a
 * whole run.
 */
export type EpisodeFigures = Readonly<Partial<Record<EpisodeMetric, number | null>>>;

export type EpisodeParts = Readonly<Partial<Record<EpisodeMetric, Parts | undefined>>>;

export type FaultParameters = Readonly<Record<string, unknown>>;

export interface Episode {
  /** The kind of fault, or `whole run` for the run as one episode. */
  readonly fault: string;
  /** The affected role if it is known, otherwise the scheduled target. */
  readonly role: string;
  /** The number of affected nodes. Omitted for a whole run. */
  readonly nodesHit?: number;
  /** The fault as it was scheduled, if the schedule is known. */
  readonly parameters?: FaultParameters;
  /** The scheduled target. Omitted for a whole run. */
  readonly target?: string;
  /** Identifies the schedule entry across all runs of the schedule. Omitted for a whole run. */
  readonly firing?: string;
  /** When the fault was in effect. Omitted for a whole run. */
  readonly span?: { readonly startMs: number; readonly endMs: number };
  readonly figures: EpisodeFigures;
  /** Downtimes by phase, and costs by cause, as far as they are known. */
  readonly parts?: EpisodeParts;
  /** A long outage of reads or of writes lasted until the healing began. */
  readonly isDownUntilHealed?: true;
  /** The part of the downtime in which no client was free to notice a recovery, if any. */
  readonly blockedMs?: number;
  /**
   * Lower bounds for the `awaited` metrics that are null: the ms until the next fault or the end of
   * the history.
   */
  readonly atLeast: Awaited;
  /** The metrics that an outage cut off by the end of the workload understates. */
  readonly lowerBounds?: readonly EpisodeMetric[];
  /** The latencies that are only the timeout of the requests. */
  readonly timedOut?: readonly EpisodeMetric[];
}

/**
 * The metrics that the next fault censors, because later observations are not due to this fault
 * alone.
 */
export const awaited = [
  'timeToFirstOkMs',
  'recoveryMs',
  'degradedMs',
  'catchUpMs',
] as const satisfies EpisodeMetric[];
type Awaited = Readonly<Partial<Record<(typeof awaited)[number], number>>>;

export interface TimedCounters extends CounterSample {
  readonly timeNs: number;
  /** The node's commit index, if the system reports it. */
  readonly commitIndex?: number;
  /** The interval of a stepped node's ticks, until it sets a timer of its own. */
  readonly tickMs?: number;
}

export interface EpisodeEvidence extends Workload {
  readonly history: History;
  readonly leaderships: readonly Leadership[];
  /** Start times of elections in ns, ascending. */
  readonly electionsNs: readonly number[];
  /** Start times of elections and pre-votes in ns, ascending. Default: `electionsNs`. */
  readonly campaignsNs?: readonly number[];
  readonly samples: readonly TimedCounters[];
  readonly usage?: readonly UsageSample[];
  readonly milestones?: Milestones;
  readonly isClosedLoop?: boolean;
  readonly opTimeoutMs?: number;
  readonly traffic?: readonly TrafficBin[];
  /** The cluster size. If omitted, roles are named after the scheduled targets. */
  readonly nodes?: number;
}

const within = (timeNs: number, { fromNs, toNs }: Span): boolean =>
  timeNs >= fromNs && timeNs < toNs;

/**
 * One episode for the whole workload, then one per fault that took effect before its end, in
 * chronological order.
 */
export function episodesOf(evidence: EpisodeEvidence): Episode[] {
  const attempts = measuredAttempts(evidence);
  const view = { evidence, attempts };
  const { workloadEndNs: endNs } = evidence;
  const whole = measuredSpan(attempts, evidence);
  const installed = evidence.faults
    .filter(({ outcome, startNs }) => outcome.kind === 'installed' && startNs < endNs)
    .toSorted((a, b) => a.startNs - b.startNs);
  const figures = faultFigures(attempts, installed);
  const traced = evidence.electionsNs.length + evidence.leaderships.length > 0;
  const impacts = impactsOf({
    attempts,
    faults: installed,
    workloadEndNs: endNs,
    campaignsNs: traced ? (evidence.campaignsNs ?? evidence.electionsNs) : undefined,
    looks: evidence.samples,
  });
  const historyEndNs = Math.max(endNs, evidence.history.at(-1)?.time ?? 0);
  const downtimeSpanOf = downtimeSpans(attempts, evidence);
  const healing = untilHealed(view);
  let quietFromNs = whole.fromNs;
  const episodes = installed.map((fault, i): Episode => {
    const healedNs = Math.min(fault.endNs, endNs);
    const span = { fromNs: fault.startNs, toNs: installed[i + 1]?.startNs ?? endNs };
    const phases: Phases = {
      Before: { fromNs: quietFromNs, toNs: fault.startNs },
      During: { fromNs: fault.startNs, toNs: healedNs },
      After: { fromNs: healedNs, toNs: span.toNs },
    };
    quietFromNs = Math.max(quietFromNs, healedNs);
    const latency = latencies(view, { '': span, ...phases });
    const limitNs = installed[i + 1]?.startNs ?? historyEndNs;
    const first = inTime(figures[i]?.timeToFirstOkMs, fault.startNs, limitNs);
    const recovery = inTime(figures[i]?.recoveryMs, fault.endNs, limitNs);
    return {
      ...identityOf(fault, i, evidence),
      figures: {
        ...clientFigures(view, span, impacts[i]?.availability),
        timeToFirstOkMs: first.ms,
        recoveryMs: recovery.ms,
        ...impactFigures(impacts[i]),
        ...latency.figures,
        ...nodeFigures(view, span),
      },
      ...downtimeCauses(view, downtimeSpanOf.get(fault) ?? span),
      ...lowerBoundsOf(impacts[i]?.availability),
      ...healing(fault),
      ...latency.marks,
      atLeast: censored(first, recovery, impacts[i]),
    };
  });
  return [wholeEpisode(view, whole), ...episodes];
}

/** What an episode says about its fault, which is the `i`th of its run. */
const identityOf = (fault: FaultWindow, i: number, { nodes, leaderships }: EpisodeEvidence) => ({
  fault: fault.kind,
  role: nodes === undefined ? fault.target : describeTargets(fault, leaderships, nodes),
  nodesHit: nodesHitBy(fault),
  target: fault.target,
  firing: String(fault.index ?? i),
  span: { startMs: fault.startNs / 1e6, endMs: fault.endNs / 1e6 },
});

/** Returns a function that marks the faults under which the cluster was down until the healing. */
function untilHealed({ evidence, attempts }: View) {
  const injections = injectionsIn(evidence.history);
  return (fault: FaultWindow): Pick<Episode, 'isDownUntilHealed'> => {
    const held = { fromNs: fault.startNs, toNs: healingNsOf(fault, injections) };
    const hadServed = (attempts.answerNs[0] ?? Infinity) < held.fromNs;
    const isDown = accesses.some((access) =>
      isDownUntilEnd([...attempts.outages(access).within(held)], held),
    );
    return hadServed && isDown ? { isDownUntilHealed: true } : {};
  };
}

type Waited = ReturnType<typeof inTime>;

const censored = (first: Waited, recovery: Waited, impact: FaultImpact | undefined): Awaited => ({
  ...(first.ms === null && { timeToFirstOkMs: first.atLeastMs }),
  ...(recovery.ms === null && { recoveryMs: recovery.atLeastMs }),
  ...(impact?.degradedMs === null && { degradedMs: recovery.atLeastMs }),
  ...(impact?.catchUpMs === null && { catchUpMs: recovery.atLeastMs }),
});

function lowerBoundsOf(uptime: Availability | undefined): Pick<Episode, 'lowerBounds'> {
  const lowerBounds: EpisodeMetric[] = [];
  if (uptime?.isLowerBound) lowerBounds.push('lostMs', 'longestOutageMs');
  if (uptime?.reads?.isLowerBound) lowerBounds.push('readDowntimeMs');
  if (uptime?.writes?.isLowerBound) lowerBounds.push('writeDowntimeMs');
  return lowerBounds.length === 0 ? {} : { lowerBounds };
}

/** The metrics that apply to a fault but not to a whole run. */
function impactFigures(impact: FaultImpact | undefined): EpisodeFigures {
  const { detectionMs, degradedMs, catchUpMs, success } = impact ?? {};
  return {
    detectionMs: detectionMs ?? null,
    degradedMs: degradedMs ?? null,
    catchUpMs: catchUpMs ?? null,
    successBefore: success?.before ?? null,
    successDuring: success?.during ?? null,
    successAfter: success?.after ?? null,
  };
}

/** Censors a duration that starts at `fromNs` and ends after the limit. */
function inTime(ms: number | null | undefined, fromNs: number, limitNs: number) {
  const atLeastMs = Math.max(0, limitNs - fromNs) / 1e6;
  const seen = ms !== null && ms !== undefined && fromNs + ms * 1e6 <= limitNs;
  return { ms: seen ? ms : null, atLeastMs };
}

/** The `fault` of the episode that covers the whole run. */
export const wholeRun = 'whole run';

function wholeEpisode(view: View, whole: Span): Episode {
  const uptime = availability(view.attempts, view.evidence);
  const causes = downtimeCauses(view, whole);
  const latency = latencies(view, { During: whole });
  return {
    fault: wholeRun,
    role: 'all',
    figures: {
      ...clientFigures(view, whole, uptime),
      ...latency.figures,
      ...nodeFigures(view, whole),
      ...resourceFigures(view, whole),
    },
    ...causes,
    parts: {
      ...causes.parts,
      ...costIn(view.evidence, [whole], successesIn(view.attempts, whole)).parts,
    },
    atLeast: {},
    ...lowerBoundsOf(uptime),
    ...latency.marks,
  };
}

function downtimeCauses(view: View, span: Span): Pick<Episode, 'parts' | 'blockedMs'> {
  const blockedMs = blockedDowntimeMs(view.attempts, span, view.evidence);
  return { parts: phasesIn(view, span), ...(blockedMs > 0 && { blockedMs }) };
}

function phasesIn({ evidence: { milestones }, attempts }: View, span: Span): EpisodeParts {
  if (milestones === undefined) return {};
  return {
    lostMs: downtimeByPhase(attempts.outages(), span, milestones),
    readDowntimeMs: downtimeByPhase(attempts.outages('reads'), span, milestones),
    writeDowntimeMs: downtimeByPhase(attempts.outages('writes'), span, milestones),
  };
}

/** The `fault` of the episode that covers the time without faults. */
export const faultFree = 'no faults';

/** After a healing, nodes restart, reconnect and catch up. */
const settleNs = 1e9;

/**
 * The warm-up of real processes may take all the time before the first fault. If no other time is
 * left either, their latency counts sooner after a healing. A catch-up weighs on a cost, but hardly
 * on a median.
 */
const latencySettleNs = 0.5e9;

/**
 * The time before the first fault, and from a second after each healing, or after the outage that
 * is in progress then, until the next fault. Undefined for a run without faults.
 */
export function faultFreeEpisode(evidence: EpisodeEvidence): Episode | undefined {
  const attempts = measuredAttempts(evidence);
  const [first, ...later] = faultFreeSpans(evidence);
  if (first === undefined || later.length === 0) return undefined;
  const settled = ({ fromNs, toNs }: Span, waitNs: number): Span => {
    const outages = [...attempts.outages().within({ fromNs, toNs })];
    const last = outages.findLast((one) => one.fromNs < fromNs + settleNs);
    return { fromNs: (last?.toNs ?? fromNs) + waitNs, toNs };
  };
  const spansAfter = (waitNs: number): Span[] =>
    [
      { fromNs: measuredSpan(attempts, evidence).fromNs, toNs: first.toNs },
      ...later.map((span) => settled(span, waitNs)),
    ].filter(({ fromNs, toNs }) => fromNs < toNs);
  const spans = spansAfter(settleNs);
  if (spans.every((span) => successesIn(attempts, span) === 0)) return undefined;
  const warmNs = baselineFromNs(attempts, evidence);
  const warm = (among: Span[]): Span[] =>
    among.map(({ fromNs, toNs }) => ({ fromNs: Math.max(fromNs, warmNs), toNs }));
  const hasWarmTime = warm(spans).some(
    (span) => span.fromNs < span.toNs && successesIn(attempts, span) > 0,
  );
  const quiet = warm(hasWarmTime ? spans : spansAfter(latencySettleNs));
  const { opTimeoutMs } = evidence;
  const latency = latencyFigures([
    ['', latencyIn(attempts, quiet, { isCompleted: true, opTimeoutMs })],
  ]);
  // In short spans, counting operations and costs over different times would bias their ratio.
  const sampled = spans.flatMap((span) => betweenSamples(evidence.samples, span));
  const okCount = sampled.reduce((sum, span) => sum + successesIn(attempts, span), 0);
  const { figures, parts } = costIn(evidence, sampled, okCount);
  return {
    fault: faultFree,
    role: 'all',
    figures: { ...latency.figures, ...figures },
    ...latency.marks,
    parts,
    atLeast: {},
  };
}

interface View {
  readonly evidence: EpisodeEvidence;
  readonly attempts: Attempts;
}

/** A part of a latency's name. The empty one is for the whole episode. */
type PhaseName = '' | 'Before' | 'During' | 'After';
type Phases = Readonly<Partial<Record<PhaseName, Span>>>;

function clientFigures({ attempts }: View, span: Span, own?: Availability): EpisodeFigures {
  return {
    availability: own?.fraction ?? null,
    lostMs: own?.lostMs ?? null,
    longestOutageMs: own?.longestOutageMs ?? 0,
    readDowntimeMs: own?.reads?.lostMs ?? null,
    writeDowntimeMs: own?.writes?.lostMs ?? null,
    throughput: throughputIn(attempts, span),
  };
}

function latencyFigures(byPhase: readonly (readonly [PhaseName, Latency])[]) {
  const figures: Partial<Record<EpisodeMetric, number | null>> = {};
  const timedOut: EpisodeMetric[] = [];
  for (const [phase, latency] of byPhase) {
    const names = { p50: `latency${phase}P50Ms`, p99: `latency${phase}P99Ms` } as const;
    figures[names.p50] = latency.p50;
    figures[names.p99] = latency.p99;
    timedOut.push(...latency.timedOut.map((quantile) => names[quantile]));
  }
  return { figures, marks: timedOut.length === 0 ? {} : { timedOut } };
}

/** Operations in flight at the injection reflect the fault, so `Before` excludes them. */
const latencies = ({ attempts, evidence: { opTimeoutMs } }: View, phases: Phases) =>
  latencyFigures(
    (Object.entries(phases) as [PhaseName, Span][]).map(([phase, span]) => [
      phase,
      latencyIn(attempts, [span], { isCompleted: phase === 'Before', opTimeoutMs }),
    ]),
  );

/** Elections, leader changes and cost per successful operation. */
function nodeFigures({ evidence, attempts }: View, span: Span): EpisodeFigures {
  const { electionsNs, leaderships } = evidence;
  const okCount = successesIn(attempts, span);
  const { total } = resourcesIn(evidence.usage ?? [], span, okCount) ?? {};
  // Without traces, leadership is unknown. A traced run has at least one election or leader.
  const traced = electionsNs.length + leaderships.length > 0;
  const changes = leaderChanges(leaderships).filter(({ startMs }) => within(startMs * 1e6, span));
  return {
    // Every leader was elected, so no elections at all means that the system does not report them.
    elections:
      electionsNs.length > 0 ? electionsNs.filter((timeNs) => within(timeNs, span)).length : null,
    leaderChanges: traced ? changes.length : null,
    ...costIn(evidence, [span], okCount).figures,
    ...(total && { cpuMsPerOp: total.cpuMsPerOp }),
  };
}

function resourceFigures({ evidence, attempts }: View, span: Span): EpisodeFigures {
  const resources = resourcesIn(evidence.usage ?? [], span, successesIn(attempts, span));
  if (resources === undefined) return {};
  const { total, busiest } = resources;
  return {
    peakMemoryBytes: total.peakMemoryBytes,
    diskBytesPerOp: total.diskBytesPerOp,
    busiestCpuMsPerOp: busiest.cpuMsPerOp,
    busiestPeakMemoryBytes: busiest.peakMemoryBytes,
    busiestDiskBytesPerOp: busiest.diskBytesPerOp,
    busiestBytesPerOp: busiest.peerBytesPerOp,
  };
}
