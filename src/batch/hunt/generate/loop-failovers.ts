/**
 * A chain of failovers: each leader serves for a few steps and is then lost. Faults at random times
 * overlap, and leave a cluster without a leader for much of a test; each of these waits for one.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick } from '#packages/core/random/random';
import { upTo } from './deal.ts';
import { type Draft, type Draw, elected, electionsIn } from './loop-draft.ts';
import { concurrentChanges } from './loop-membership.ts';
import { crashKinds, isolate } from './sequence.ts';

/** An entry that starts `steps` after the end of a leader's tenure. */
type Relative = Omit<ScheduleEntry, 'at' | 'on'> & { readonly steps?: number };

/** `absence`: the steps from its successor's election until the leader returns. */
type Failure = (draft: Draft, absence: number) => Relative[];

/** In steps. A leader needs about four to commit, and the first should acknowledge a write. */
const tenures = {
  first: [1, 5, 7, 10],
  short: [0, 0, 1, 2, 4, 6],
  long: [1, 3, 5, 6, 8, 12],
  lag: [15, 25, 40],
};

const untilSucceeded = ({ stepMs, t }: Draft, absence: number) => ({
  for: 4 * t,
  until: { ...elected, delay: stepMs * absence },
  target: 'trigger',
});

const partition: Failure = (draft, absence) => {
  const { random, nodes, hasOperations } = draft;
  // Neither half of an even cluster could elect a successor.
  const mayBeEven = hasOperations ? random.below(2) === 0 : nodes.length % 2 === 0;
  const shape = mayBeEven ? 'isolate' : 'halves';
  const fault = { ...isolate, shape, style: pick(random, ['hold', 'drop', 'drop']) };
  return [{ ...untilSucceeded(draft, absence), fault }];
};

const pause: Failure = (draft, absence) => [
  { ...untilSucceeded(draft, absence), fault: { kind: 'pause' } },
];

const crash: Failure = (draft, absence) => {
  const { random, kinds, stepMs } = draft;
  const allowed = crashKinds.filter(({ kind }) => kinds.includes(kind));
  const fault = pick(random, allowed);
  const brief = (target: string, steps = 0) => ({ for: stepMs / 4, fault, target, steps });
  // A follower then recovers from a node that has just recovered itself.
  const follower = { ...brief('one', 1 + random.below(4)), except: 'trigger' };
  return pick(random, [
    [{ ...untilSucceeded(draft, absence), fault }],
    [brief(pick(random, ['trigger', 'all']))],
    [brief('trigger'), follower],
  ]);
};

/** By kind of fault, with repetitions as weights. */
const failures: Readonly<Record<string, readonly Failure[]>> = {
  partition: Array<Failure>(6).fill(partition),
  kill: [crash],
  'power-loss': [crash],
  pause: [pause],
};

/** While clocks run fast, a timeout lasts this many steps. A round trip takes at least two. */
const fastTimeoutSteps = 6;

/** Spares the wait for a successor. Not every node can win, and voters may hold leases. */
function earlyTimeouts({ random, kinds, t, stepMs }: Draft): Relative[] {
  if (!kinds.includes('clock')) return [];
  // In a slow failover, the deposed leader collects a long log that conflicts.
  const steps = pick(random, [0.5, 0.5, 0.5, 0.5, 6]);
  const others = { target: 'all', except: 'trigger' };
  const jump = { for: 1, fault: { kind: 'clock', mode: 'jump', offsetMs: t } };
  const drift = { kind: 'clock', mode: 'drift', rate: Math.round(t / stepMs / fastTimeoutSteps) };
  return [
    { ...jump, ...others, steps },
    // This ends a timeout unless the node has voted since the first jump.
    { ...jump, target: 'one', withLeader: false, steps: steps + 1.5 },
    { for: 4 * t, until: elected, fault: drift, ...others, steps: steps + 1 },
  ];
}

export const failovers: Draw = (draft) => {
  const { random, kinds, stepMs, hasOperations } = draft;
  const allowed = kinds.flatMap((kind) => failures[kind] ?? []);
  if (allowed.length === 0) return [];
  const later = hasOperations || random.below(3) === 0 ? tenures.long : tenures.short;
  const drawn =
    draft.theme === 'lag'
      ? [pick(random, tenures.lag)]
      : upTo(electionsIn(draft)).map((i) => pick(random, i === 0 ? tenures.first : later));
  return drawn.flatMap((tenure, i) => {
    // A deposed leader that is absent while its successor commits may serve stale reads. One that
    // returns just as the successor is lost brings its conflicting log to the next election.
    const next = drawn[i + 1] ?? 0;
    const absence = pick(random, [0, 0, 3, 6, next, next]);
    // The changes are then appended, replicated or committed, but not every node knows.
    const lead = Math.min(tenure, pick(random, [1, 2, 3, 3, 4]));
    const changes = hasOperations && random.below(2) === 0 ? concurrentChanges(draft, i) : [];
    return [
      ...changes.map((entry) => ({ ...entry, steps: -lead })),
      ...pick(random, allowed)(draft, absence),
      ...earlyTimeouts(draft),
    ].map(({ steps = 0, ...entry }) => ({
      at: 0,
      on: { ...elected, count: i + 1, delay: stepMs * (tenure + steps) },
      ...entry,
    }));
  });
};
