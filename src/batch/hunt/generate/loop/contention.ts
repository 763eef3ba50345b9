/** The faults of a test in which the proposers of a single-decree Paxos compete. */

import { shuffle } from '#packages/core/random/random';
import { holding } from '../sequence.ts';
import { anchored, type Draft, type Draw, restart, timesOf } from './draft.ts';

/** An acceptor must forget between two messages about a key, so restarts are frequent and short. */
const restarts = (draft: Draft, rates: readonly number[], target: string): ReturnType<Draw> =>
  timesOf(draft, rates).flatMap((at) => anchored(draft, { at }, [restart(draft, target)]));

/**
 * Two sides reach each other only through one acceptor, which keeps restarting. Their quorums
 * intersect nowhere else, so agreement depends on what that acceptor has stored.
 */
const restartingBridge: Draw = (draft) => {
  const [bridge = '', ...others] = shuffle(draft.random, draft.nodes);
  const half = Math.floor(others.length / 2);
  const cuts = others.slice(0, half).flatMap((a) => others.slice(half).map((b) => [a, b]));
  const fault = { ...holding(cuts), direction: 'both', style: 'drop' };
  return [
    ...anchored(draft, { at: 0 }, [{ for: draft.steps * draft.stepMs, fault, target: 'all' }]),
    ...restarts(draft, [0.2, 0.4], bridge),
  ];
};

/** A test without restarts gets the usual random faults instead. */
export const contention: Draw = (draft) =>
  draft.nodes.length > 2 && draft.random.below(2) === 0
    ? restartingBridge(draft)
    : restarts(draft, [0, 0.1, 0.3], 'one');
