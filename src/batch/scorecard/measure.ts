/** Measures one played scenario from the history, and checks that it was what it claims to be. */

import { attemptsSince } from '#nemesis/scenario/cluster-watch';
import { type PlayedScenario, successorsIn } from '#nemesis/scenario/record';
import type { Attempts } from '#packages/core/metrics/attempts';
import { faultWindowsOf, injectionsIn } from '#packages/core/metrics/fault-windows';
import { type FaultWindow, hitBy } from '#packages/core/metrics/faults';
import { firstAtLeast } from '#packages/core/metrics/gaps';
import { quantileOf } from '#packages/core/metrics/quantile-bounds';
import {
  isDownUntilEnd,
  lengthMs,
  serviceIn,
  totalMs,
  writeLatenciesIn,
} from '#packages/core/metrics/service';
import type { Span } from '#packages/core/metrics/waits';
import { faultInWords } from '#reports/kit/fault-sentence';
import { duration, listed } from '#reports/kit/text';
import type { Interval, ScenarioOutcome, Timeline, Trial } from '#reports/scorecard/types';
import { lagIn } from '../../run/analyze/starvation.ts';
import { isLeaderless } from '../../run/spec/build-spec.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { MeasuredRun } from '../measured-run.ts';
import { causeOf } from './cause.ts';

export type Measured = Omit<Trial, 'round'>;

export const notTested = (scenario: string, why: string): Measured => ({
  scenario,
  outcome: 'not-tested',
  reason: `Not tested: ${why}.`,
  downtimeMs: null,
  faultDowntimeMs: null,
  healDowntimeMs: null,
  leaderChanges: null,
  latencyMs: null,
  usualLatencyMs: null,
});

/** Why the faults prove nothing about the scenario; undefined if they all hit as planned. */
function whyMissed(faults: readonly FaultWindow[], played: PlayedScenario, spec: TestSpec) {
  const leader = isLeaderless(spec) ? undefined : played.roles['leader'];
  for (const [at, fault] of faults.entries()) {
    const { kind, outcome, observation, target } = fault;
    if (outcome.kind !== 'installed')
      return `the fault ${kind} had no effect: ${'reason' in outcome ? outcome.reason : outcome.error}`;
    if (observation?.kind === 'missed')
      return `the fault ${kind} had no effect: ${observation.cause}`;
    // The roles must hold when the measurement begins, and whenever the leader is the target.
    const isFirst = faults.findIndex(({ startNs }) => startNs >= played.faultNs) === at;
    if (leader !== undefined && (isFirst || target === leader) && fault.leader !== leader)
      return `${leader} had lost the leadership before the fault ${kind}`;
  }
  return undefined;
}

/** A stall of the harness of this share of an outage explains it. */
const explainedShare = 0.75;

/** Why the host may have caused the outages; undefined if the system did, or there are none. */
function whyOverloaded(
  outages: readonly Span[],
  { faultNs, endNs }: PlayedScenario,
  run: Pick<MeasuredRun, 'harnessLag'>,
): string | undefined {
  const whole = lagIn([faultNs, endNs], run);
  const isExplained = (outage: Span): boolean =>
    lagIn([outage.fromNs, outage.toNs], run).lostMs >= explainedShare * lengthMs(outage);
  if (outages.length === 0 || !(whole.isStarved || outages.every(isExplained))) return undefined;
  return `the cluster was down for ${duration(totalMs(outages))}, but ${whole.text}`;
}

function outcomeOf(during: readonly Span[], after: readonly Span[], played: PlayedScenario) {
  const { faultNs, healNs, endNs, isSettled } = played;
  const isDown = isDownUntilEnd(during, { fromNs: faultNs, toNs: healNs });
  const staysDown = !isSettled && isDownUntilEnd(after, { fromNs: healNs, toNs: endNs });
  const outcome: ScenarioOutcome = during.length + after.length > 0 ? 'recovers' : 'unaffected';
  return { outcome: isDown || staysDown ? 'down-until-healed' : outcome, staysDown } as const;
}

const rounded = (ms: number): number => Math.round(ms * 100) / 100;

function medianLatencyMs(attempts: Attempts, span: Span): number | null {
  const sorted = writeLatenciesIn(attempts, span).sort((a, b) => a - b);
  return sorted.length === 0 ? null : rounded(quantileOf(sorted, 0.5));
}

const rateIn = ({ answerNs }: Attempts, span: Span): number =>
  Math.round(
    (1000 * (firstAtLeast(answerNs, span.toNs) - firstAtLeast(answerNs, span.fromNs))) /
      lengthMs(span),
  );

const timelineBins = 48;

function timelineOf(
  { faultNs, healNs, endNs, sightings }: PlayedScenario,
  attempts: Attempts,
  faults: readonly FaultWindow[],
  outages: readonly Span[],
): Timeline {
  const msOf = (ns: number): number => Math.round((ns - faultNs) / 1e6);
  const interval = (fromNs: number, toNs: number): Interval => [msOf(fromNs), msOf(toNs)];
  const fromNs = faultNs - Math.min(0.6e9, (endNs - faultNs) / 8);
  const stepNs = (endNs - fromNs) / timelineBins;
  const leaders: { node: string; during: [number, number] }[] = [];
  for (const [at, sighting] of sightings.entries()) {
    const [from, to] = interval(
      at === 0 ? fromNs : sighting.timeNs,
      sightings[at + 1]?.timeNs ?? endNs,
    );
    for (const node of sighting.leaders) {
      const open = leaders.find((one) => one.node === node && one.during[1] === from);
      if (open === undefined) leaders.push({ node, during: [from, to] });
      else open.during[1] = to;
    }
  }
  return {
    fromMs: msOf(fromNs),
    healMs: msOf(healNs),
    toMs: msOf(endNs),
    outages: outages.map((one) => interval(one.fromNs, one.toNs)),
    faults: faults.map((fault) => {
      const nodes = hitBy(fault);
      const subject = { who: listed(nodes), isOne: nodes.length === 1 };
      const text = faultInWords(fault.kind, subject, Object(fault.parameters));
      return { text, during: interval(fault.startNs, fault.endNs) };
    }),
    leaders,
    served: Array.from({ length: timelineBins }, (_, i) =>
      rateIn(attempts, { fromNs: fromNs + i * stepNs, toNs: fromNs + (i + 1) * stepNs }),
    ),
  };
}

/** Returns the outcome and the figures that the history shows, whatever the run's verdict is. */
export function measureScenario(
  { history, harnessLag }: Pick<MeasuredRun, 'history' | 'harnessLag'>,
  played: PlayedScenario,
  spec: TestSpec,
): Measured {
  const { name, readyNs, faultNs, healNs, endNs, thresholdMs, roles } = played;
  const faults = faultWindowsOf(history).filter(
    ({ index = -1 }) => spec.schedule[index]?.sequence === name,
  );
  const why = whyMissed(faults, played, spec);
  if (why !== undefined) return notTested(name, why);
  const attempts = attemptsSince(history, readyNs);
  const limits = { thresholdMs, rate: spec.rate };
  const isInferred = spec.scenarios?.some((one) => one.name === name && one.rolesFromTraffic);
  // Nothing but an outage shows that such a leader was replaced while a follower fell behind.
  const lagging = { fromNs: faults[0]?.startNs ?? faultNs, toNs: faultNs };
  if (isInferred && lagging.fromNs < faultNs && serviceIn(attempts, lagging, limits).outages[0])
    return notTested(name, `${roles['leader']} may have lost the leadership in an earlier outage`);
  const held = { fromNs: faultNs, toNs: healNs };
  const { outages: during, unserved } = serviceIn(attempts, held, limits);
  const after =
    faults.length === 0 ? [] : serviceIn(attempts, { fromNs: healNs, toNs: endNs }, limits).outages;
  const overload = whyOverloaded([...during, ...after], played, { harnessLag });
  if (overload !== undefined) return notTested(name, overload);
  const { outcome, staysDown } = outcomeOf(during, after, played);
  const successors = successorsIn(played.sightings);
  const [faultDowntimeMs, healDowntimeMs] = [
    Math.round(totalMs(during)),
    Math.round(totalMs(after)),
  ];
  const before = { fromNs: readyNs, toNs: Math.min(faultNs, faults[0]?.startNs ?? faultNs) };
  const injections = injectionsIn(history);
  const lasting = faults.filter(({ index }) => (injections.get(index)?.healingNs ?? 0) >= healNs);
  const upsets = Math.max(during.length, successors.filter(({ timeNs }) => timeNs < healNs).length);
  const seen = { isInferred, outcome, staysDown, during, after, unserved, successors };
  return {
    scenario: name,
    outcome,
    reason: causeOf({ ...seen, played, spec, history, lasting }),
    downtimeMs: faultDowntimeMs + healDowntimeMs,
    faultDowntimeMs,
    healDowntimeMs,
    leaderChanges: played.sightings.some(({ leaders }) => leaders.length > 0)
      ? successors.length
      : null,
    latencyMs: medianLatencyMs(attempts, held),
    usualLatencyMs: medianLatencyMs(attempts, before),
    usualRate: rateIn(attempts, before),
    thresholdMs,
    ...(outcome !== 'down-until-healed' && !played.isCalm && upsets > 2 && { isUnstable: true }),
    roles,
    timeline: timelineOf(played, attempts, faults, [...during, ...after]),
  };
}
