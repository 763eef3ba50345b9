/**
 * Sequences of random faults. They reach the overlaps of faults that no handwritten sequence
 * covers.
 *
 * A sequence generates related entries of a fault schedule. Its `anchor` is the time or event at
 * which it starts, and the node that it aims at. `t` is the election timeout in ms, and `hopMs` the
 * latency between nodes.
 */

import type { Fault } from '#nemesis/index';
import type { FaultSpec, Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { elected, seesElections } from './election-sequences.ts';
import { crash, holding, instant, isolate, membership } from './faults.ts';
import { departures } from './operation-sequences.ts';
import { between, logUniform } from './sampling.ts';
import { afterwards, type Generate, type Placement, sequence } from './sequence.ts';
import { canIsolate, has } from './space.ts';

/**
 * A Poisson process of one kind of fault, whose mean interval each test draws. The interval `never`
 * turns it off.
 */
interface FaultProcess {
  /** The mean intervals to choose from, in election timeouts. */
  readonly intervals: readonly number[];
  /** Draws one fault at the time `at`. `ms` is the time until the next one. */
  readonly draw: (random: Random, space: Placement, at: number, ms: number) => Schedule;
}

const never = Infinity;

function someLinks(random: Random, { nodes }: Placement): FaultSpec {
  const links = nodes.flatMap((from) => nodes.flatMap((to) => (to === from ? [] : [[from, to]])));
  return holding(shuffle(random, links).slice(0, between(random, 1, links.length / 2)));
}

const partitions: FaultProcess = {
  intervals: [never, 1, 3],
  draw(random, space, at, ms) {
    const cut = pick(random, [someLinks(random, space), { ...isolate, shape: 'random-halves' }]);
    const style = pick(random, ['hold', 'hold', 'drop']);
    return [{ at, for: ms, fault: { ...cut, style }, target: 'all' }];
  },
};

/** Connections break, and lose the messages that are in flight. */
const resets: FaultProcess = {
  intervals: [0.7, 2, 4],
  draw: (random, space, at) => [instant(at, { ...someLinks(random, space), style: 'drop' }, 'all')],
};

const restarts: FaultProcess = {
  intervals: [never, 1, 3],
  draw: (random, { nodes }, at) => [instant(at, crash(random), pick(random, nodes))],
};

const depositions: FaultProcess = {
  intervals: [never, 3],
  draw(random, space, at) {
    if (!seesElections(space)) return [];
    const on = { ...elected, delay: (space.hopMs ?? 1) * pick(random, [0, 0, 1, 2, 3, 5]) };
    const fault = { ...isolate, shape: 'halves', style: pick(random, ['hold', 'drop']) };
    return [{ at, on, for: 4 * space.t, until: elected, fault, target: triggerTarget }];
  },
};

const transfers: FaultProcess = {
  intervals: [never, never, 3],
  draw: (_, __, at) => [instant(at, { kind: 'transfer', overlap: true, once: true })],
};

/** A voter leaves, and is soon replaced or returns. */
const changes: FaultProcess = {
  intervals: [1, 1, 2],
  draw(random, space, at) {
    const { fault, undo } = pick(random, departures(space));
    return [
      instant(at, { ...fault, overlap: true }, pick(random, ['one', 'one', 'leader'])),
      instant(at + between(random, space.t / 4, 3 * space.t), { ...undo, overlap: true }),
    ];
  },
};

/** The duration of a sequence in election timeouts, if the test has no end yet. */
const defaultDuration = 6;

const exponential = (random: Random, mean: number): number =>
  Math.ceil(-mean * Math.log((1 + random.below(999)) / 1000));

/** Returns a generator that runs these processes independently, each at a rate that it draws. */
const combined =
  (processes: readonly FaultProcess[]): Generate =>
  (random, placement) => {
    const { anchor, t, endMs = anchor.at + defaultDuration * t } = placement;
    return processes.flatMap(({ intervals, draw }) => {
      const meanMs = t * pick(random, intervals);
      if (meanMs === never) return [];
      const entries: ScheduleEntry[] = [];
      let at = anchor.at + between(random, 0, Math.min(meanMs, endMs - anchor.at) / 2);
      while (at < endMs) {
        const ms = exponential(random, meanMs);
        entries.push(...draw(random, placement, at, ms));
        at += ms;
      }
      return entries;
    });
  };

const failures = [partitions, resets, restarts, depositions];

/** Independent failures of several kinds, which may overlap. */
export const randomFaults = sequence(
  { bug: 'last-promise-adopted', weight: 0 },
  combined(failures),
);

/**
 * Administrative operations among random failures. Operations need a leader, so each kind of
 * failure is omitted from a further third of the tests.
 */
export const randomOperations = sequence(
  { bug: 'change-outlives-term', needs: [has('membership'), canIsolate], weight: 0 },
  (random, placement) => {
    // With a fourth voter, two can leave at once, and the quorums of their changes can be disjoint.
    const grows = placement.nodes.length === 3 && random.below(3) > 0;
    const processes = [changes, transfers, ...failures.filter(() => random.below(3) > 0)];
    const entries = combined(processes)(random, placement);
    return grows ? [instant(placement.anchor.at, membership('add')), ...entries] : entries;
  },
);

/**
 * Returns the weight of a fault kind. Faults that stop a node or change the cluster weigh more,
 * because they gain most from a precise moment.
 */
function weightOf({ isGrave, onRequest, group }: Fault): number {
  if (isGrave) return 8;
  return onRequest || group === 'disks' ? 4 : 1;
}

const singleNodes: readonly string[] = ['leader', 'follower', 'one'];

function singleFault(random: Random, { anchor, faults, nodes, t }: Placement): ScheduleEntry[] {
  const fault = weighted(
    random,
    faults.map((one) => [one, weightOf(one)] as const),
  );
  const plans = fault.plans(nodes, random).map((plan) => [plan, plan.weight] as const);
  if (plans.length === 0) return [];
  const { parameters, target } = weighted(random, plans);
  // Corruption is never aimed at the anchor's node: that node may be about to join, and only
  // members count towards the damage that a cluster can survive.
  const targetsAnchorNode =
    singleNodes.includes(target) && !fault.onlyByName && random.below(4) > 0;
  return [
    {
      ...(random.below(3) === 0 ? afterwards(anchor, logUniform(random, 1, 10 * t) / 10) : anchor),
      // The fault either ends before a failure detector notices it, or lasts long enough for an
      // election.
      for: random.below(2) === 0 ? logUniform(random, 1, t) : between(random, t, 6 * t),
      fault: parameters as FaultSpec,
      ...(targetsAnchorNode ? {} : { target }),
    },
  ];
}

export const singleFaultSequences = {
  /** One fault, mostly at the anchor's node and at once. */
  'single-fault': sequence({ bug: 'gap-ignored' }, singleFault),
  /** One fault of each kind. Corruption and membership changes have tests of their own. */
  'several-kinds': sequence({ bug: 'snapshot-drops-tail', weight: 0 }, (random, placement) => {
    const { anchor, faults, t } = placement;
    const kinds = faults.filter((fault) => !fault.onlyByName && fault.spares === undefined);
    return shuffle(random, kinds.length > 0 ? kinds : faults).flatMap((fault, i) =>
      singleFault(random, { ...placement, faults: [fault], anchor: afterwards(anchor, i * t) }),
    );
  }),
};
