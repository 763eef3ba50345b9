/**
 * The faults of a test in the step loop. It draws a rate for each kind, often zero, and then a
 * Poisson process of that rate. Rates are per step, and durations in steps.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { needsLeader } from '#nemesis/schedule/targets';
import { fraction, pick, type Random } from '#packages/core/random/random';
import { isLeaderless, nodesOf } from '../../../run/spec/build-spec.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { inTimeOrder } from './compose.ts';
import { type Draft, type Draw, elected, electionsIn, type LoopSpace } from './loop-draft.ts';
import { failovers } from './loop-failovers.ts';
import { crashKinds, holding, isolate } from './sequence.ts';

/** In ms. A kind that is alone in a hunt never has the rate zero. */
function timesOf(draft: Draft, rates: readonly number[]): number[] {
  const { random, steps, stepMs, kinds, intensity } = draft;
  const rate = intensity * pick(random, kinds.length > 1 ? rates : rates.filter(Boolean));
  const times: number[] = [];
  for (let step = 0; rate > 0; times.push(Math.round(step * stepMs))) {
    step -= Math.log(1 - fraction(random)) / rate;
    if (step >= steps) break;
  }
  return times;
}

const poisson =
  (
    rates: readonly number[],
    durations: readonly number[],
    faultOf: (draft: Draft) => FaultSpec,
    targets: readonly string[] = ['one'],
  ): Draw =>
  (draft) =>
    timesOf(draft, rates).map((at) => ({
      at,
      for: draft.stepMs * pick(draft.random, durations),
      fault: faultOf(draft),
      target: pick(
        draft.random,
        targets.filter((one) => draft.hasLeader || !needsLeader(one)),
      ),
    }));

function cutsOf({ random, nodes }: Draft): string[][] {
  const sides = nodes.map(() => random.below(2));
  const isSplit = random.below(5) < 3;
  return nodes.flatMap((from, i) =>
    nodes.flatMap((to, j) =>
      i !== j && (isSplit ? sides[i] !== sides[j] : random.below(10) < 3) ? [[from, to]] : [],
    ),
  );
}

/** Each replaces the one before it, so that a majority is often connected. */
function randomPartitions(draft: Draft): ScheduleEntry[] {
  const { random, stepMs } = draft;
  return timesOf(draft, [0.02, 0.04, 0.08]).flatMap((at, i, times) => {
    const cuts = cutsOf(draft);
    const ms = Math.min(stepMs * (1 + random.below(30)), (times[i + 1] ?? Infinity) - at);
    const fault = { ...holding(cuts), style: pick(random, ['hold', 'drop']) };
    return cuts.length > 0 && ms > 0 ? [{ at, for: ms, fault, target: 'all' }] : [];
  });
}

/** A candidate is cut off before its requests arrive. */
function lostCandidates(draft: Draft): ScheduleEntry[] {
  const { random, stepMs, hasLeader, intensity } = draft;
  const entries: ScheduleEntry[] = [];
  if (!hasLeader || fraction(random) > intensity / 2) return entries;
  for (let count = 1; count <= electionsIn(draft); count += 1) {
    const entry = { at: 0, on: { event: 'becomeCandidate', count }, fault: isolate };
    if (random.below(5) < 2)
      entries.push({ ...entry, for: stepMs * pick(random, [3, 10, 40]), target: 'trigger' });
  }
  return entries;
}

const partitions: Draw = (draft) =>
  draft.nodes.length < 2 ? [] : [...randomPartitions(draft), ...lostCandidates(draft)];

/** Both kinds share their rate. */
const crashes: Draw = (draft) => {
  const faults = crashKinds.filter(({ kind }) => draft.kinds.includes(kind));
  if (faults.length === 0) return [];
  const targets = ['one', 'one', 'one', 'one', 'majority', 'all'];
  const crash = (): FaultSpec => pick(draft.random, faults);
  const downtimes = [0.5, 1, 1, 5];
  const ofFollowers =
    draft.theme === 'restarts'
      ? poisson([0.05, 0.1], downtimes, crash)({ ...draft, intensity: 1 })
      : [];
  return [
    // A brief crash costs a cluster little time, so no theme makes it rare.
    ...poisson(
      [0, 0.01, 0.05],
      downtimes,
      crash,
      targets,
    )({ ...draft, intensity: Math.max(0.5, draft.intensity) }),
    ...ofFollowers.map((entry) => ({ ...entry, ...(draft.hasLeader && { withLeader: false }) })),
  ];
};

/** A jump makes a node time out at once. The target `follower` would wait for a leader. */
const prematureTimeouts: Draw = (draft) =>
  timesOf(draft, [0.06, 0.12, 0.2]).map((at) => ({
    at,
    for: 1,
    fault: { kind: 'clock', mode: 'jump', offsetMs: 2 * draft.t },
    target: 'one',
    withLeader: false,
  }));

/** The removal of one of two voters can stall a correct cluster. */
const change = (name: string, once = false): FaultSpec => ({
  kind: 'membership',
  change: name,
  overlap: true,
  ...((name === 'remove' || name === 'demote') && { minMembers: 2, ...(once && { once }) }),
});

/**
 * A new leader is asked for two changes at once. It may not know yet whether its predecessor's
 * change has committed, and few other moments have a leader at all.
 */
function changesAtElections(draft: Draft, names: readonly string[]): ScheduleEntry[] {
  const { random, stepMs } = draft;
  const entries: ScheduleEntry[] = [];
  for (let count = 1; count <= (2 * electionsIn(draft)) / 3; count += 1) {
    if (random.below(2) === 0) continue;
    const on = { ...elected, count, delay: stepMs * pick(random, [0, 1, 2, 4]) };
    // A retry at the next leader would hide a node that keeps a truncated configuration.
    const isAbandoned = random.below(2) === 0;
    for (const name of [pick(random, names), pick(random, names)])
      entries.push({ at: 0, on, for: stepMs, fault: change(name, isAbandoned), target: 'one' });
  }
  return entries;
}

const membershipChanges: Draw = (draft) => {
  const { random, returns, steps, stepMs, hasOperations } = draft;
  if (!hasOperations) return [];
  const changes = [
    ...(returns.removed ? ['remove', 'restore'] : []),
    ...(returns.demoted ? ['demote', 'restore'] : []),
  ];
  const at = Math.round((steps * stepMs * fraction(random)) / 2);
  const joins = changes.length === 0 || random.below(10) < 7;
  const [rates, names] =
    changes.length > 0
      ? [[0.01, 0.05], changes]
      : [
          [0.01, 0.02],
          ['remove', 'add'],
        ];
  return [
    ...(joins ? [{ at, for: stepMs, fault: change('add'), target: 'one' }] : []),
    ...poisson(rates, [1], () => change(pick(random, names)))(draft),
    ...(draft.hasLeader ? changesAtElections(draft, names) : []),
  ];
};

const transfers = poisson([0, 0, 0, 0.02, 0.02, 0.1], [1], () => ({
  kind: 'transfer',
  overlap: true,
  once: true,
}));

const rare = [0.02, ...Array<number>(11).fill(0)];

const clocksSetBack = poisson(rare, [1], ({ t }) => ({
  kind: 'clock',
  mode: 'jump',
  offsetMs: -3 * t,
}));

const draws: Readonly<Record<string, Draw>> = {
  partition: partitions,
  clock: (draft) => [...prematureTimeouts(draft), ...clocksSetBack(draft)],
  pause: poisson([0, 0, 0, 0.03], [3, 10, 30], () => ({ kind: 'pause' }), ['leader', 'one']),
  membership: (draft) => membershipChanges({ ...draft, intensity: 1 }),
  transfer: (draft) =>
    draft.hasLeader && draft.nodes.length > 1 ? transfers({ ...draft, intensity: 1 }) : [],
  'client-cut': poisson(rare, [10, 40], () => ({ kind: 'client-cut' })),
  'slow-link': poisson(rare, [10, 40], ({ t }) => ({ kind: 'slow-link', latencyMs: t / 2 })),
  loss: poisson(rare, [10, 40], () => ({ kind: 'loss' })),
  flapping: poisson(rare, [40], () => ({ kind: 'flapping' })),
};

/** The kinds that these tests can have. */
export const loopKinds: readonly string[] = [...Object.keys(draws), 'kill', 'power-loss'];

export function loopFaults(spec: TestSpec, space: LoopSpace, random: Random): ScheduleEntry[] {
  const steps = (1000 * spec.time) / space.stepMs;
  const [nodes, hasLeader] = [nodesOf(spec), !isLeaderless(spec)];
  const hasFailovers = space.theme === 'failovers' && hasLeader && nodes.length > 2;
  // A membership change needs a leader that lasts. A kind that is alone must not be missing.
  const intensities =
    hasFailovers || space.theme === 'restarts'
      ? [0.05, 0.25]
      : space.hasOperations
        ? [0.3, 0.6, 1]
        : [0.6, 1, 1.5];
  const intensity = space.kinds.length > 1 ? pick(random, intensities) : 1;
  const draft = { ...space, random, steps, nodes, hasLeader, intensity };
  return inTimeOrder([
    ...(hasFailovers ? failovers(draft) : []),
    ...space.kinds.flatMap((kind) => draws[kind]?.(draft) ?? []),
    ...crashes(draft),
  ]);
}
