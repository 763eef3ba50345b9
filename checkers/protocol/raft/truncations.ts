/**
 * Infers from acknowledgements when a Raft node has replaced entries, so that faults can follow.
 */

import type { LeaderLog } from '../leader-log.ts';
import type { Step } from '../step.ts';
import type { RaftState } from './state.ts';

/** A node has this leader's log up to `index`. */
interface Prefix {
  readonly log: LeaderLog;
  readonly index: number;
}

function conflicts(a: Prefix, b: Prefix): boolean {
  const index = Math.min(a.index, b.index);
  const [first, second] = [a.log.at(index)?.term, b.log.at(index)?.term];
  return first !== undefined && second !== undefined && first !== second;
}

export class Truncations {
  /** By node: the longest prefix that it has sent as a leader, or acknowledged as a follower. */
  readonly #prefixes = new Map<string, Prefix>();

  /** Records a message, and returns whether it is the first to show a truncation at its sender. */
  record(step: Step, state: RaftState): boolean {
    const { kind, from, ballot, lastIndex } = step;
    if (kind !== 'appendEntries' && kind !== 'appended') return false;
    const isLeader = kind === 'appendEntries';
    const leadership = isLeader ? state.leadership(from, ballot) : state.leadershipFor(step);
    const index = isLeader ? lastIndex : state.acknowledgedBy(step);
    if (leadership === undefined || index === undefined) return false;
    const [before, now] = [this.#prefixes.get(from), { log: leadership.log, index }];
    const hasConflict = before !== undefined && conflicts(before, now);
    if (hasConflict || index >= (before?.index ?? 0)) this.#prefixes.set(from, now);
    return hasConflict && !isLeader;
  }
}
