/** The rule of an append's own form. For the section, see `election-rules.ts`. */

import type { ProtocolRule } from '../rule.ts';
import { otherIndex } from './election-rules.ts';
import type { RaftState } from './state.ts';

const indexes = ['appendEntries.prevIndex', 'appendEntries.entryIndex'];

export const contiguousEntries: ProtocolRule<RaftState> = {
  name: 'contiguous-entries',
  source: 'Raft, 5.3',
  on: ['appendEntries'],
  needs: indexes,
  appliesWith: indexes,
  causes: [otherIndex],
  standing: {
    necessity: 'the check of the previous entry proves nothing about the log after a gap',
  },
  check({ from, to, ballot, prevIndex, lastIndex, gap }, state) {
    if (gap === undefined) return lastIndex === prevIndex ? undefined : 'holds';
    const [previous, next] = gap;
    // Some designs always repeat the previous entry, and 0 may stand for none.
    if (next === prevIndex && (next === 0 || !state.hasContiguousAppend)) return undefined;
    return {
      text: `${from} sent ${to} an append in term ${ballot} in which index ${next} follows index ${previous}`,
      evidence: [],
    };
  },
};
