/**
 * The faults of a test in the step loop. It draws a rate for each kind, often zero, and then a
 * Poisson process of that rate. Rates are per step, and durations in steps.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { fraction, pick, type Random } from '#packages/core/random/random';
import { isLeaderless, nodesOf } from '../../../../run/spec/build-spec.ts';
import type { TestSpec } from '../../../../run/spec/spec.ts';
import { eventNamesOf } from '../../../../run/triggers/observable.ts';
import { inTimeOrder } from '../compose.ts';
import { crashKinds, holding, isolate } from '../sequence.ts';
import { bareQuorum } from './bare-quorum.ts';
import { contention } from './contention.ts';
import {
  anchored,
  crashOf,
  type Draft,
  type Draw,
  electionsIn,
  type LoopSpace,
  poisson,
  type Theme,
  timesOf,
  transfer,
} from './draft.ts';
import { failovers, failureOfAnyNode } from './failovers.ts';
import { fastClocks } from './failures.ts';
import { membershipChanges, removedMajority, scaleDown, scaleUp } from './membership.ts';
import { faultsAtRareSteps } from './rare-steps.ts';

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

/** Most end before any timeout, so that the leader stays even if it is among the targets. */
const laggingMinorities = poisson(
  [0.08, 0.15],
  [2, 5, 12],
  ({ random }) => ({
    ...isolate,
    direction: pick(random, ['both', 'in', 'out']),
    style: pick(random, ['hold', 'drop']),
  }),
  ['quorum-safe'],
);

const partitions: Draw = (draft) =>
  draft.nodes.length < 2
    ? []
    : [
        ...randomPartitions(draft),
        ...lostCandidates(draft),
        ...(draft.theme === 'lag' ? laggingMinorities({ ...draft, intensity: 1 }) : []),
      ];

const followerCrashRates: Partial<Record<Theme, readonly number[]>> = {
  restarts: [0.05, 0.15],
  lag: [0, 0.08],
};

/** Both kinds share their rate. */
const crashes: Draw = (draft) => {
  if (!crashKinds.some(({ kind }) => draft.kinds.includes(kind))) return [];
  const targets = ['one', 'one', 'one', 'one', 'majority', 'all'];
  const downtimes = [0.5, 1, 1, 5];
  const rates = followerCrashRates[draft.theme];
  const ofFollowers = rates ? poisson(rates, downtimes, crashOf)({ ...draft, intensity: 1 }) : [];
  return [
    ...poisson([0, 0.01, 0.05], downtimes, crashOf, targets)(draft),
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

/**
 * Even with a pre-vote, the target of a transfer raises its term. If its requests are lost, it ends
 * ahead of a leader that nothing else deposes. It comes late, since any election would repair that.
 */
const lostSuccessor: Draw = ({ random, kinds, steps, stepMs, hasLeader, nodes }) => {
  const isPossible =
    hasLeader && nodes.length > 2 && ['transfer', 'partition'].every((one) => kinds.includes(one));
  if (!isPossible) return [];
  const at = Math.round(stepMs * (steps - pick(random, [4, 8])));
  return [
    { at, for: stepMs, fault: transfer, target: 'one', withLeader: false },
    {
      at,
      on: { event: 'becomeCandidate' },
      for: 3 * stepMs,
      fault: { ...isolate, style: 'drop' },
      target: 'trigger',
    },
  ];
};

const transfers: Draw = (draft) => {
  if (!draft.hasLeader || draft.nodes.length < 2) return [];
  const rates = draft.theme === 'lag' ? [0, 0.04, 0.12] : [0, 0, 0, 0.02, 0.02, 0.1];
  return poisson(rates, [1], () => transfer)({ ...draft, intensity: 1 });
};

const rare = [0.02, ...Array<number>(11).fill(0)];

/** For the kinds that a hunt has only if its user asks for them. */
const requested = [0, 0, 0.03];

const clocksSetBack = poisson(rare, [1], ({ t }) => ({
  kind: 'clock',
  mode: 'jump',
  offsetMs: -3 * t,
}));

const resets = poisson([0, 0, 0.03], [1, 10], () => ({ kind: 'reset' }));

/** Disk errors need the write-ahead log of the other simulator. */
const slowDisk = ({ random, stepMs }: Draft): FaultSpec => ({
  kind: 'disk',
  mode: 'slow',
  fsyncMs: Math.min(60_000, Math.ceil(stepMs * pick(random, [1, 3, 10]))),
});

const draws: Readonly<Record<string, Draw>> = {
  partition: partitions,
  clock: (draft) => [...prematureTimeouts(draft), ...clocksSetBack(draft)],
  pause: poisson([0, 0, 0, 0.03], [3, 10, 30], () => ({ kind: 'pause' }), ['leader', 'one']),
  membership: (draft) => membershipChanges({ ...draft, intensity: 1 }),
  transfer: transfers,
  'client-cut': poisson(rare, [10, 40], () => ({ kind: 'client-cut' })),
  'slow-link': poisson(rare, [10, 40], ({ t }) => ({ kind: 'slow-link', latencyMs: t / 2 })),
  loss: poisson(rare, [10, 40], () => ({ kind: 'loss' })),
  flapping: poisson(rare, [40], () => ({ kind: 'flapping' })),
  reset: (draft) => (draft.hasConnections ? resets(draft) : []),
  bandwidth: poisson(requested, [10, 40], () => ({ kind: 'bandwidth', bytesPerSecond: 2000 })),
  'slow-cpu': poisson(requested, [10, 40], () => ({ kind: 'slow-cpu' }), ['leader', 'one']),
  disk: poisson(requested, [10, 40], slowDisk, ['leader', 'one', 'all']),
};

/** The kinds that these tests can have. */
export const loopKinds: readonly string[] = [...Object.keys(draws), 'kill', 'power-loss'];

const randomFaults: Draw = (draft) => [
  ...draft.kinds.flatMap((kind) => draws[kind]?.(draft) ?? []),
  ...crashes(draft),
  ...(draft.theme !== 'failovers' && draft.random.below(3) === 0 ? lostSuccessor(draft) : []),
];

const ofTheme: Partial<Record<Theme, Draw>> = {
  'bare-quorum': bareQuorum,
  contention,
  'lost-successor': lostSuccessor,
  'removed-majority': removedMajority,
  'scale-up': scaleUp,
  'scale-down': scaleDown,
};

/** Draws the fault schedule of a test of the step loop. */
export function loopFaults(spec: TestSpec, space: LoopSpace, random: Random): ScheduleEntry[] {
  const steps = (1000 * spec.time) / space.stepMs;
  const [nodes, hasLeader] = [nodesOf(spec), !isLeaderless(spec)];
  const hasFailovers = ['failovers', 'lag'].includes(space.theme) && hasLeader && nodes.length > 2;
  // A membership change needs a leader that lasts. A kind that is alone must not be missing.
  const intensities =
    hasFailovers || space.theme === 'restarts'
      ? [0.05, 0.25]
      : space.hasOperations
        ? [0.3, 0.6, 1]
        : [0.6, 1, 1.5];
  const intensity = space.kinds.length > 1 ? pick(random, intensities) : 1;
  const draft: Draft = {
    ...space,
    random,
    steps,
    nodes,
    events: eventNamesOf(spec),
    hasLeader,
    hasConnections: spec.sim?.network.transport !== 'datagram',
    hasFailovers,
    intensity,
  };
  const main = hasFailovers ? failovers(draft) : (ofTheme[space.theme] ?? failureOfAnyNode)(draft);
  // Faults at random times would spoil the situation at which a focus aims.
  const isAimed =
    (space.focus.failure ?? ofTheme[space.theme]) !== undefined &&
    main.some(({ fault }) => fault.kind !== 'clock');
  // After a split vote, much of the test would pass before the first leader.
  const firstElection =
    hasLeader && main.length > 0 ? [{ ...fastClocks(draft), target: 'all' }] : [];
  const planned = [
    ...anchored(draft, { at: 0 }, firstElection),
    ...main,
    ...(isAimed ? [] : randomFaults(draft)),
  ];
  const kinds = new Set(planned.map(({ fault }) => fault.kind));
  return inTimeOrder([...planned, ...faultsAtRareSteps(draft, kinds)]);
}
