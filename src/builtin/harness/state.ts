/** What a trace event shows of a built-in node's state, for the report of a failure. */

import type { TraceEvent } from '#packages/core/trace';
import type { Observation } from '#reports/state/types';
import type { ConsensusTrace } from '../consensus/trace.ts';

const checksumOf = (hash = 0): string => `#${(hash >>> 0).toString(16).padStart(8, '0')}`;

type Observers = {
  readonly [Event in ConsensusTrace as Event['ev']]?: (event: Event) => Observation;
};

const becomes =
  (role: string) =>
  ({ term }: { readonly term: number }): Observation => ({ role, term: String(term) });

const observers: Observers = {
  becomeFollower: becomes('follower'),
  becomePreCandidate: () => ({ role: 'pre-candidate' }),
  becomeCandidate: becomes('candidate'),
  becomeLeader: becomes('leader'),
  stepDown: () => ({ role: 'follower' }),
  voteGranted: ({ term, candidate }) => ({ term: String(term), vote: candidate }),
  promised: ({ term }) => ({ term: String(term) }),
  logRecovered: ({ term, vote, lastIndex }) => ({
    term: String(term),
    vote: vote ?? undefined,
    endsAt: lastIndex,
  }),
  append: ({ index, terms, hashes }) => ({
    entries: terms.map((term, i) => ({ index: index + i, term, checksum: checksumOf(hashes[i]) })),
    rejected: '',
  }),
  appendRejected: ({ leader, prevIndex }) => ({
    rejected: `an append of ${leader} at index ${prevIndex}`,
  }),
  conflictTruncated: ({ index }) => ({ endsAt: index - 1 }),
  snapshotInstalled: ({ index }) => ({ snapshot: index, endsAt: index, rejected: '' }),
  accepted: ({ term, slots, hashes }) => ({
    entries: slots.map((index, i) => ({
      index,
      ballot: String(term),
      checksum: checksumOf(hashes[i]),
    })),
  }),
  commit: ({ index }) => ({ commit: index }),
  apply: ({ index, hash }) => ({
    applied: index,
    entries: [{ index, checksum: checksumOf(hash), isDecided: true }],
  }),
  restored: ({ index }) => ({ applied: index }),
  persist: ({ sequence }) => ({ written: sequence }),
  durable: ({ sequence }) => ({ synced: sequence }),
};

export function stateOf(event: TraceEvent): Observation | undefined {
  const ev = event.ev as keyof Observers;
  return Object.hasOwn(observers, ev) ? observers[ev]?.(event as never) : undefined;
}
