/**
 * A chain of failovers: each leader serves for a while and is then lost. Faults at random times
 * overlap, and leave a cluster without a leader for much of a test; each of these waits for one.
 */

import type { Trigger } from '#nemesis/schedule/trigger';
import { pick } from '#packages/core/random/random';
import { upTo } from '../deal.ts';
import {
  anchored,
  type Draft,
  type Draw,
  elected,
  electionsIn,
  type Relative,
  served,
} from './draft.ts';
import { earlyTimeouts, type FailureName, failures } from './failures.ts';
import { concurrentChanges } from './membership.ts';

/** Times are in steps. A leader needs about four to commit. */
interface Timing {
  /** The event of each leader from which its tenure, and its predecessor's absence, count. */
  readonly from: Trigger;
  /** One for each leader. */
  readonly tenures: readonly number[];
  /**
   * `tenure`: the predecessor returns just as this leader is lost, and brings its conflicting log
   * to the next election.
   */
  readonly absences: readonly (number | 'tenure')[];
}

function timingOf(draft: Draft): Timing {
  const { random, theme, tempo, hasOperations, focus } = draft;
  const chain = (first: number[], later: number[], length = electionsIn(draft)): number[] =>
    upTo(length).map((i) => pick(random, i === 0 ? first : later));
  const absences = [0, 0, 3, 6, 'tenure', 'tenure'] as const;
  if (theme === 'lag') return { from: elected, tenures: [pick(random, [15, 25, 40])], absences };
  switch (tempo) {
    case 'instant':
      return { from: elected, tenures: chain([10], [0]), absences: [0] };
    case 'fast': {
      const isLong = hasOperations || random.below(3) === 0;
      const later = isLong ? [1, 3, 5, 6, 8, 12] : [0, 0, 1, 2, 4, 6];
      return { from: elected, tenures: chain([1, 5, 7, 10], later), absences };
    }
    case 'first-write': {
      const tenures = chain([0.25, 2], [0.25, 0.25, 1, 2]);
      return { from: served, tenures, absences: [0, 'tenure', 'tenure', 'tenure'] };
    }
    case 'slow': {
      // A restart can lose only what was written before it.
      const first = focus.failure === 'double-restart' ? [18, 24] : [1, 3, 6];
      return { from: served, tenures: chain(first, [15, 25, 40], 2), absences: ['tenure'] };
    }
  }
}

/** By kind of fault, with repetitions as weights. */
const failuresByKind: Readonly<Record<string, readonly FailureName[]>> = {
  partition: Array<FailureName>(6).fill('partition'),
  kill: ['crash'],
  'power-loss': ['crash'],
  pause: ['pause'],
};

/** Draws the loss of one leader after another. Empty if the hunt allows no way to lose one. */
export const failovers: Draw = (draft) => {
  const { random, kinds, stepMs, t, hasOperations, focus } = draft;
  const allowed = kinds.flatMap((kind) => failuresByKind[kind] ?? []);
  if (allowed.length === 0 && focus.failure === undefined) return [];
  const { from, tenures, absences } = timingOf(draft);
  return tenures.flatMap((tenure, i) => {
    const drawn = pick(random, absences);
    const delay = stepMs * (drawn === 'tenure' ? (tenures[i + 1] ?? 0) : drawn);
    const absence = { for: 4 * t + delay, until: { ...from, delay }, target: 'trigger' };
    // The changes are then appended, replicated or committed, but not every node knows.
    const lead = Math.min(tenure, pick(random, [1, 2, 3, 3, 4]));
    const changes = hasOperations && random.below(2) === 0 ? concurrentChanges(draft, i) : [];
    const failure: Relative[] = failures[focus.failure ?? pick(random, allowed)](draft, absence);
    // In a slow failover, the deposed leader collects a long log that conflicts.
    const timeoutSteps =
      (failure.findLast(({ until }) => until)?.steps ?? 0) + pick(random, [0.5, 0.5, 0.5, 0.5, 6]);
    const isTransfer = failure.some(({ fault }) => fault.kind === 'transfer');
    return anchored(draft, { at: 0, on: { ...from, count: i + 1, delay: stepMs * tenure } }, [
      ...changes.map((entry) => ({ ...entry, steps: -lead })),
      ...failure,
      ...(isTransfer
        ? []
        : earlyTimeouts(draft, timeoutSteps, { target: 'all', except: 'trigger' })),
    ]);
  });
};

/**
 * Where there is no leader to lose, the failure of a focus hits any node after a third of the test.
 */
export const failureOfAnyNode: Draw = (draft) => {
  const { random, nodes, steps, stepMs, focus } = draft;
  if (focus.failure === undefined) return [];
  const [node, ms] = [pick(random, nodes), steps * stepMs];
  const entries = failures[focus.failure](draft, { for: ms, target: node }).map((entry) =>
    entry.target === 'trigger' ? { ...entry, target: node } : entry,
  );
  return anchored(draft, { at: ms / 3 }, entries);
};
