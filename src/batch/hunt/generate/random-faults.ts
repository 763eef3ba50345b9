/**
 * Faults without a plan. Each kind is a Poisson process, whose rate a test draws or sets to zero.
 * They reach the overlaps that no other sequence was written for.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { elected, seesElections } from './election-sequences.ts';
import { departures } from './operation-sequences.ts';
import {
  between,
  crash,
  type Generate,
  holding,
  isolate,
  type Placement,
  type Slot,
} from './sequence.ts';

interface Process {
  /** The mean intervals to choose from, in election timeouts. */
  readonly intervals: readonly number[];
  /** `ms`: the time until the next one. */
  readonly draw: (random: Random, space: Placement, at: number, ms: number) => readonly Slot[];
}

const never = Infinity;

const instant = (at: number, fault: FaultSpec, target = 'one'): Slot => ({
  at,
  for: 1,
  fault,
  target,
});

function someLinks(random: Random, { nodes }: Placement): FaultSpec {
  const links = nodes.flatMap((from) => nodes.flatMap((to) => (to === from ? [] : [[from, to]])));
  return holding(shuffle(random, links).slice(0, between(random, 1, links.length / 2)));
}

const partitions: Process = {
  intervals: [never, 1, 3],
  draw(random, space, at, ms) {
    const cut = pick(random, [someLinks(random, space), { ...isolate, shape: 'random-halves' }]);
    const style = pick(random, ['hold', 'hold', 'drop']);
    return [{ at, for: ms, fault: { ...cut, style }, target: 'all' }];
  },
};

/** Connections break, and lose the messages that are in flight. */
const resets: Process = {
  intervals: [0.7, 2, 4],
  draw: (random, space, at) => [instant(at, { ...someLinks(random, space), style: 'drop' }, 'all')],
};

const restarts: Process = {
  intervals: [never, 1, 3],
  draw: (random, { nodes }, at) => [instant(at, crash(random), pick(random, nodes))],
};

const depositions: Process = {
  intervals: [never, 3],
  draw(random, space, at) {
    if (!seesElections(space)) return [];
    const on = { ...elected, delay: (space.hopMs ?? 1) * pick(random, [0, 0, 1, 2, 3, 5]) };
    const fault = { ...isolate, shape: 'halves', style: pick(random, ['hold', 'drop']) };
    return [{ at, on, for: 4 * space.t, until: elected, fault, target: triggerTarget }];
  },
};

const transfers: Process = {
  intervals: [never, never, 3],
  draw: (_, __, at) => [instant(at, { kind: 'transfer', overlap: true, once: true })],
};

/** A voter leaves, and is soon replaced or returns. */
const changes: Process = {
  intervals: [1, 1, 2],
  draw(random, space, at) {
    const { fault, undo } = pick(random, departures(space));
    return [
      instant(at, { ...fault, overlap: true }, pick(random, ['one', 'one', 'leader'])),
      instant(at + between(random, space.t / 4, 3 * space.t), { ...undo, overlap: true }),
    ];
  },
};

/** In election timeouts, if the test has no end yet. */
const defaultDuration = 6;

const exponential = (random: Random, mean: number): number =>
  Math.ceil(-mean * Math.log((1 + random.below(999)) / 1000));

const superposed =
  (processes: readonly Process[]): Generate =>
  (random, placement) => {
    const { anchor, t, endMs = anchor.at + defaultDuration * t } = placement;
    return processes.flatMap(({ intervals, draw }) => {
      const meanMs = t * pick(random, intervals);
      if (meanMs === never) return [];
      const slots: Slot[] = [];
      let at = anchor.at + between(random, 0, Math.min(meanMs, endMs - anchor.at) / 2);
      while (at < endMs) {
        const ms = exponential(random, meanMs);
        slots.push(...draw(random, placement, at, ms));
        at += ms;
      }
      return slots;
    });
  };

const failures = [partitions, resets, restarts, depositions];

/** Draws independent failures of several kinds, which may overlap. */
export const randomFaults = superposed(failures);

/**
 * Draws membership changes and leadership transfers among random failures. Operations need a
 * leader, so each kind of failure is omitted more often.
 */
export const randomOperations: Generate = (random, placement) => [
  // With a fourth voter, two can leave at once, and the quorums of their changes can be disjoint.
  ...(placement.nodes.length === 3 && random.below(3) > 0
    ? [instant(placement.anchor.at, { kind: 'membership', change: 'add' })]
    : []),
  ...superposed([changes, transfers, ...failures.filter(() => random.below(3) > 0)])(
    random,
    placement,
  ),
];
