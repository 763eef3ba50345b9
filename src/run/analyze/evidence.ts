/**
 * The evidence of a run: its events and, if it failed, the harm, the headline and the steps that
 * led to it.
 */

import { deliveryText, rejectionIn } from '#checkers/invariants/deliveries';
import type { LogEvent } from '#checkers/invariants/log-event';
import { withoutUndefined } from '#packages/core/fields';
import { remarksIn } from '#packages/core/history/long';
import type { Measured } from '#packages/core/metrics/measure';
import { duration, plain } from '#reports/kit/text';
import type { Focus } from '#reports/run/event-window';
import { causeSteps } from '#reports/run/lead-cause';
import type { EvidenceStep, Harm, LivenessEvidence, Results } from '#reports/run/results';
import type { RunEvents } from '#reports/run/types';
import { isPeerMessage } from '#reports/sequence/steps';
import { threadSteps } from '#reports/threads/steps';
import { missingVoteSteps } from '#reports/verdict/elections/missing-votes';
import { risingBallotSteps } from '#reports/verdict/elections/rising-ballots';
import { harmOf, harmOfStall, shownAtMs, worstChecker } from '#reports/verdict/harm';
import { headlineText } from '#reports/verdict/headline';
import { livenessSteps } from '#reports/verdict/liveness-steps';
import { logText } from '#reports/verdict/log-text';
import { lostInCrash } from '#reports/verdict/lost-in-crash';
import { lostMessageAdvice, lostMessageStep } from '#reports/verdict/stall-messages';
import { stepsOf } from '#reports/verdict/steps';
import { verdictOf } from '#reports/verdict/verdict';
import { hasOwnIo, systems } from '../../systems/index.ts';
import { membersAt } from '../execute/member-marks.ts';
import type { Recorded } from '../folder/recorded.ts';
import { clientEvidence } from '../loop/client-evidence.ts';
import { wasNeverWritable } from '../rules/activity.ts';
import { oldDataSurvives } from '../rules/old-data.ts';
import { recordsOf } from '../rules/probes.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { nodesIn } from '../spec/spares.ts';
import { readBallots } from '../states/ballots.ts';
import { exclusionAdvice } from '../storage/exclusion-advice.ts';
import { neverStoredAdvice } from '../storage/never-stored.ts';
import { readThreads } from '../threads/file.ts';
import { withBackgroundFaults } from './background-faults.ts';
import { crashIn } from './crash.ts';
import { type Finding, findings } from './findings.ts';
import { livenessEvidence, outliersIn } from './liveness.ts';
import { readRunEvents } from './node-events.ts';

export interface Explained extends Pick<Measured, 'leaderships'> {
  /** With `evidence` if the run failed. */
  readonly results: Results;
  readonly events: RunEvents;
}

/** Old data may have been lost at any time since it was last read. */
function sinceLastRead(harm: Harm, { probes = [] }: Recorded): Harm {
  const [, toMs = 0] = harm.betweenMs ?? [];
  const read = recordsOf(probes, 'sentinel').findLast(({ fromNs }) => fromNs / 1e6 < toMs);
  return { ...harm, betweenMs: [(read?.fromNs ?? 0) / 1e6, toMs] };
}

async function harmIn(
  recorded: Recorded,
  { valid, checkers, failure, faults }: Results,
  stall: Finding | undefined,
): Promise<Harm | undefined> {
  if (valid !== false) return undefined;
  const { history } = recorded;
  const found = harmOf(checkers, history);
  const [worst] = worstChecker(checkers) ?? [];
  if (found !== undefined && worst === oldDataSurvives.name) return sinceLastRead(found, recorded);
  if (found !== undefined && worst !== 'log-pattern') {
    const nodes = membersAt(history, nodesOf(recorded.spec), (found.observed?.startMs ?? 0) * 1e6);
    return lostInCrash(found, { history, faults, nodes }) ?? found;
  }
  if (failure?.by === 'liveness') {
    const harm = harmOfStall({ ...stall, name: failure.name }, checkers, history);
    const isFromStart = failure.name === 'healed-cluster-serves' && wasNeverWritable(recorded);
    return isFromStart ? { ...harm, wasNeverWritable: true } : harm;
  }
  const crash = await crashIn(recorded, { checkers, ...(failure && { failure }) });
  const atMs = crash?.timeMs;
  return {
    kind: 'other',
    ...(crash && { crash }),
    ...(atMs !== undefined && { betweenMs: [atMs, atMs] }),
  };
}

function harmTimeMs({ betweenMs }: Harm, { checkers }: Results, { history }: Recorded) {
  const anomaly = worstChecker(checkers)?.[1].anomalies?.[0];
  return betweenMs?.[1] ?? (anomaly && shownAtMs(anomaly, history));
}

/**
 * The fault-free part ends when the first fault begins to be injected, and at the latest where the
 * harm begins.
 */
function focusOf({ betweenMs }: Harm, { history }: Recorded, endMs: number): Focus {
  const [fromMs, atMs] = betweenMs ?? [endMs, endMs];
  const injection = remarksIn(history).find(({ type }) => type === 'invoke');
  return { atMs, calmUntilMs: Math.min(fromMs, (injection?.time ?? Infinity) / 1e6) };
}

/**
 * Adds the log lines or messages that violate an invariant to a run's events, marked as witnesses.
 * A message marks its own arrow, if it has one.
 */
export function withLoggedWitness(events: RunEvents, witness: readonly LogEvent[]): RunEvents {
  const list = [...events.list];
  const isRejection = witness.some(({ line = '' }) => rejectionIn(line));
  for (const event of witness) {
    const { timeNs, node, ev, message, transitNs } = event;
    const told = isRejection ? deliveryText(event) : undefined;
    const line = event.line ?? told;
    if (line === undefined) continue;
    if (message && transitNs !== undefined) {
      const text = plain(
        `received from ${node}, ${duration(transitNs / 1e6)} after it was sent: ${line}`,
      );
      const arrival = { timeMs: (timeNs + transitNs) / 1e6, node: plain(message.to) };
      list.push({ ...arrival, kind: 'protocol', label: plain(ev), text, isWitness: true });
      continue;
    }
    const at = { timeMs: timeNs / 1e6, node: plain(node), isWitness: true } as const;
    const sent = list.filter(
      (one) =>
        message &&
        isPeerMessage(one) &&
        one.timeMs === at.timeMs &&
        one.node === at.node &&
        one.to === message.to,
    );
    const alike =
      sent.length > 1 ? sent.filter(({ label, type = label }) => type === message?.label) : sent;
    const arrow = alike.length > 1 ? alike.find(({ text }) => text === line) : alike[0];
    if (arrow === undefined) {
      const text = message ? `sent to ${message.to}: ${line}` : `logged “${logText(line)}”`;
      list.push({ ...at, kind: 'protocol', label: plain(ev), text: plain(told ?? text) });
    } else {
      const { isHeartbeat: _, isRoutine: __, ...unfolded } = arrow;
      list[list.indexOf(arrow)] = { ...unfolded, ...at };
    }
  }
  return { ...events, list: list.sort((a, b) => a.timeMs - b.timeMs) };
}

/** Adds the protocol events around the harm and around the first violation of an invariant. */
async function withProtocol(
  events: RunEvents,
  recorded: Recorded,
  { checkers }: Results,
  timesMs: readonly number[],
): Promise<RunEvents> {
  const cited = checkers['invariants']?.anomalies?.[0]?.events ?? [];
  const witness = cited.slice(-2);
  const traced = await systems
    .get(recorded.spec.system)
    ?.protocol?.timeline(
      { ...recorded, nodes: nodesIn(recorded) },
      { timesMs: [...timesMs, ...witness.map(({ timeNs }) => timeNs / 1e6)], witness },
    );
  if (traced === undefined) return withLoggedWitness(events, cited);
  const list = [...events.list, ...traced.list].sort((a, b) => a.timeMs - b.timeMs);
  return { ...events, ...traced, list, isPartial: events.isPartial || traced.isPartial };
}

/** Leaderships are measured to the end of the history, which may precede a node's last message. */
const ledUntil = ({ betweenMs }: Harm, leaderships: Measured['leaderships'], endMs: number) =>
  leaderships.map((one) => {
    const isOpen = one.endMs === Math.max(endMs, one.startMs);
    return isOpen ? { ...one, endMs: Math.max(one.endMs, betweenMs?.[1] ?? 0) } : one;
  });

/** For a node without I/O of its own, Dissent logs each applied entry, which is no evidence. */
function withoutOwnLines(list: RunEvents['list'], spec: Recorded['spec']): RunEvents['list'] {
  if (hasOwnIo(spec.system)) return list;
  const { ignore = [] } = systems.get(spec.system)?.logRules?.(spec.systemOptions) ?? {};
  return list.filter(({ kind, text }) => kind !== 'log' || !ignore.some((one) => one.test(text)));
}

/** Messages would distract from the steps that follow a request. */
const isOfNodes = ({ kind, stage }: RunEvents['list'][number]): boolean =>
  kind !== 'message' && stage === undefined;

function stallEvidence(
  recorded: Recorded,
  liveness: LivenessEvidence | undefined,
  events: RunEvents,
  leaderships: Measured['leaderships'],
): { readonly steps: readonly EvidenceStep[]; readonly advice?: string } {
  if (liveness === undefined) return { steps: [] };
  const steps = [
    ...livenessSteps(liveness, events),
    ...missingVoteSteps(liveness, events, leaderships),
    ...risingBallotSteps(readBallots(recorded, liveness), liveness),
  ];
  const lost = lostMessageStep(liveness, events, leaderships);
  return lost ? { steps: [...steps, lost], advice: lostMessageAdvice } : { steps };
}

/** Returns the likely cause, and how to give up a fault unless that cause already says so. */
function adviceFor(recorded: Recorded, results: Results, harm: Harm, cause: string | undefined) {
  const failedAtMs = harm.betweenMs?.[1];
  const advice = neverStoredAdvice(recorded, failedAtMs) ?? cause;
  if (advice?.includes('excludeFaults')) return { advice };
  return { advice, exclusion: exclusionAdvice(results, failedAtMs) };
}

/** Reads the events of a run and, if it failed, adds the evidence for that to its results. */
export async function explainRun(
  recorded: Recorded,
  results: Results,
  measured: Pick<Measured, 'leaderships'>,
): Promise<Explained> {
  const { failure } = results;
  const stall =
    failure?.by === 'liveness'
      ? findings(recorded).find(({ rule }) => rule === failure.name)
      : undefined;
  const harm = await harmIn(recorded, results, stall);
  const endMs = (recorded.history.at(-1)?.time ?? 0) / 1e6;
  const logged = await readRunEvents(recorded, results, harm && focusOf(harm, recorded, endMs));
  // Reading the traces again is worth its time only for a failure, or for a repro that no longer
  // fails.
  const events =
    harm === undefined && recorded.spec.operations === undefined
      ? logged
      : await withProtocol(logged, recorded, results, harm?.betweenMs ?? [endMs]);
  if (harm === undefined) return { results, events, leaderships: measured.leaderships };
  const leaderships = ledUntil(harm, measured.leaderships, endMs);
  const { history, spec } = recorded;
  const list = withoutOwnLines(events.list, spec);
  const liveness =
    stall &&
    livenessEvidence(stall, {
      history,
      nodes: membersAt(history, nodesOf(spec)),
      events: list,
    });
  const threads =
    stall?.kind === 'standstill'
      ? readThreads(recorded.folder, 'workload', stall.duringNs)
      : stall && readThreads(recorded.folder, 'recovery');
  const own = clientEvidence(recorded, results, harm, list);
  const ofStall = stallEvidence(recorded, liveness, events, leaderships);
  const observed = [
    ...(own?.steps ?? []),
    ...stepsOf(harm, {
      faults: results.faults,
      leaderships,
      era: systems.get(results.system)?.protocol?.era,
      events: own?.steps.length
        ? { ...events, list: list.filter(isOfNodes), hasEveryMessage: false }
        : { ...events, list },
      endMs,
      outliers: stall?.rule === 'nodes-end-alike' ? outliersIn(recorded) : [],
    }),
    ...ofStall.steps,
    ...causeSteps(results, harmTimeMs(harm, results, recorded)),
    ...(threads ? threadSteps(threads) : []),
  ].sort((a, b) => a.timeMs - b.timeMs);
  const steps = withBackgroundFaults(observed, spec, { ...events, list });
  const headline = headlineText(verdictOf({ ...results, evidence: { headline: '', harm, steps } }));
  const advice = adviceFor(recorded, results, harm, own?.advice ?? ofStall.advice);
  const evidence = { headline, harm, steps, ...withoutUndefined({ ...advice, liveness }) };
  return {
    results: { ...results, evidence },
    events: { ...events, ...(threads && { threads }) },
    leaderships,
  };
}
