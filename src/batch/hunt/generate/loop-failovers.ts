/**
 * A chain of failovers: each leader serves for a few steps and is then lost. Faults at random times
 * overlap, and leave a cluster without a leader for much of a test; each of these waits for one.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick } from '#packages/core/random/random';
import { upTo } from './deal.ts';
import { type Draft, type Draw, elected, electionsIn } from './loop-draft.ts';
import { crashKinds, isolate } from './sequence.ts';

/** The entries that start when the leader's time is up. */
type Failure = (draft: Draft) => Omit<ScheduleEntry, 'at' | 'on'>[];

/** In steps. A leader needs about three to commit, and the first should acknowledge a write. */
const tenures = { first: [1, 6, 9, 12], short: [0, 0, 1, 2, 3, 5], long: [0, 1, 3, 5, 8, 13] };

/** A deposed leader that is still absent while its successor commits may serve stale reads. */
const untilSucceeded = ({ random, stepMs, t }: Draft) => ({
  for: 4 * t,
  until: { ...elected, delay: stepMs * pick(random, [0, 0, 0, 3, 6]) },
  target: 'trigger',
});

const partition: Failure = (draft) => {
  const { random, nodes, hasOperations } = draft;
  // Neither half of an even cluster could elect a successor.
  const shape = nodes.length % 2 === 0 || hasOperations ? 'isolate' : 'halves';
  const fault = { ...isolate, shape, style: pick(random, ['hold', 'drop', 'drop']) };
  return [{ ...untilSucceeded(draft), fault }];
};

const pause: Failure = (draft) => [{ ...untilSucceeded(draft), fault: { kind: 'pause' } }];

const crash: Failure = (draft) => {
  const { random, kinds, stepMs } = draft;
  const allowed = crashKinds.filter(({ kind }) => kinds.includes(kind));
  const brief = { for: stepMs / 4, target: pick(random, ['trigger', 'all']) };
  return [{ ...pick(random, [brief, untilSucceeded(draft)]), fault: pick(random, allowed) }];
};

/** By kind of fault, with repetitions as weights. */
const failures: Readonly<Record<string, readonly Failure[]>> = {
  partition: Array<Failure>(8).fill(partition),
  kill: [crash],
  'power-loss': [crash],
  pause: [pause],
};

/** While clocks run fast, a timeout lasts this many steps. A round trip takes at least two. */
const fastTimeoutSteps = 6;

/** Spares the wait for a successor. Not every node can win, and voters may hold leases. */
function earlyTimeouts({ random, kinds, t, stepMs }: Draft): ReturnType<Failure> {
  // In a slow failover, the deposed leader collects a long log that conflicts.
  if (!kinds.includes('clock') || random.below(6) === 0) return [];
  const others = { target: 'all', except: 'trigger' };
  const jump = (offsetMs: number) => ({ for: 1, fault: { kind: 'clock', mode: 'jump', offsetMs } });
  const drift = { kind: 'clock', mode: 'drift', rate: Math.round(t / stepMs / fastTimeoutSteps) };
  return [
    random.below(2) === 0
      ? { ...jump(t), ...others }
      : { ...jump(2 * t), target: 'one', withLeader: false },
    { for: 4 * t, until: elected, fault: drift, ...others },
  ];
}

export const failovers: Draw = (draft) => {
  const { random, kinds, stepMs, hasOperations } = draft;
  const allowed = kinds.flatMap((kind) => failures[kind] ?? []);
  if (allowed.length === 0) return [];
  const later = hasOperations || random.below(3) === 0 ? tenures.long : tenures.short;
  return upTo(electionsIn(draft)).flatMap((i) => {
    const tenure = pick(random, i === 0 ? tenures.first : later);
    const after = (steps: number) => ({
      at: 0,
      on: { ...elected, count: i + 1, delay: stepMs * (tenure + steps) },
    });
    return [
      ...pick(random, allowed)(draft).map((entry) => ({ ...after(0), ...entry })),
      ...earlyTimeouts(draft).map((entry) => ({ ...after(1), ...entry })),
    ];
  });
};
