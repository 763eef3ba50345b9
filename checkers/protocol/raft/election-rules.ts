/**
 * The rules of Raft's elections. Sections are those of Ongaro and Ousterhout, "In Search of an
 * Understandable Consensus Algorithm (Extended Version)".
 */

import { otherQuorums, outOf, type ProtocolRule, unknownVoters } from '../rule.ts';
import type { Step } from '../step.ts';
import type { RaftState } from './state.ts';

export const entryText = (index?: number, term?: number): string =>
  `index ${index}${term ? ` of term ${term}` : ''}`;

/** Whether the log that a candidate states is less up to date than this entry. */
export const endsBefore = (
  { lastIndex = Infinity, lastTerm = Infinity }: Step,
  entry: { readonly index: number; readonly term: number },
): boolean => (lastTerm - entry.term || lastIndex - entry.index) < 0;

export const statesLog = ({ lastIndex, lastTerm }: Step): boolean =>
  lastIndex !== undefined && lastTerm !== undefined;

export const candidacyText = ({ kind, ballot }: Step): string =>
  kind === 'preVote' ? 'asked for pre-votes' : `campaigned in term ${ballot}`;

export const otherIndex =
  'A mapped index is a length or a next index: subtract one, as in `log_length - 1`.';

export const electionQuorum: ProtocolRule<RaftState> = {
  name: 'election-quorum',
  source: 'Raft, 5.2',
  on: ['appendEntries', 'installSnapshot'],
  needs: ['requestVote', 'vote', 'appendEntries'],
  counts: 'vote',
  causes: ['Votes also travel in a message that is not mapped.', unknownVoters],
  standing: otherQuorums,
  check(step, state) {
    const { from, ballot } = step;
    const { elections } = state;
    const leadership = state.leadership(from, ballot);
    if (leadership?.first !== step) return undefined;
    const unchanged = elections.count(leadership.voters);
    if (unchanged < 2) return 'voters';
    const election = elections.of(from, ballot);
    // The configuration may name the first leader.
    if (election === undefined && leadership.term === 1) return 'configured-leader';
    const supporters = elections.supporters(from, election);
    const voters = elections.configurationFor(supporters, unchanged);
    if (2 * supporters.length > voters) return 'holds';
    const last = elections.lastVotes.get(from);
    const isLate = (last?.arrivedAfter ?? 0) >= (election?.first.number ?? 1);
    // The candidate may also have kept it, or handled it long after its arrival.
    const isUnused = last && !state.leadership(from, last.ballot);
    const late = last?.ballot !== ballot && (isLate || isUnused) ? last : undefined;
    const text = election
      ? `${from} led term ${ballot} with the votes of only ${outOf(supporters, voters)}`
      : `${from} led term ${ballot} without requesting votes in it`;
    return {
      text: late ? `${text}; its last vote was for term ${late.ballot}` : text,
      evidence: [election?.first, ...(election?.grants.values() ?? []), late],
      isAlone: supporters.length === 1,
    };
  },
};

export const upToDateVote: ProtocolRule<RaftState> = {
  name: 'up-to-date-vote',
  source: 'Raft, 5.4.1',
  on: ['vote'],
  needs: ['requestVote.lastIndex', 'vote', 'appendEntries.entries', 'appended.when'],
  causes: [otherIndex],
  standing: { safeDesign: 'a new leader may fetch the entries that it lacks from its voters' },
  check({ from, to, ballot }, state) {
    const held = state.mustHave(from, Number(ballot));
    const requests = state.elections.of(to, ballot)?.requests.get(from) ?? [];
    const request = requests.at(-1);
    if (!held || !request || !statesLog(request)) return undefined;
    if (!requests.every((one) => endsBefore(one, held))) return 'holds';
    const stated = entryText(request.lastIndex, request.lastTerm);
    return {
      text: `${from} voted in term ${ballot} for ${to}, whose log ends at ${stated}, although ${from} had acknowledged ${entryText(held.index, held.term)}`,
      evidence: [held.step, request],
    };
  },
};

export const candidateLog: ProtocolRule<RaftState> = {
  name: 'candidate-log',
  source: 'Raft, 5.4.1',
  on: ['requestVote', 'preVote'],
  needs: ['requestVote.lastIndex', 'appendEntries.entries'],
  causes: [otherIndex, 'Entries also travel in a message that is not mapped.'],
  standing: { necessity: 'voters compare their logs with the one that the candidate states' },
  check(step, state) {
    const { kind, from, ballot, lastIndex = 0, lastTerm = 0 } = step;
    if (!state.hasShownLog || lastIndex <= state.initial || lastTerm <= 0) return undefined;
    // Only a request that is composed after the election can have an entry of its own term.
    const isPremature =
      kind === 'requestVote' &&
      lastTerm >= Number(ballot) &&
      state.replica(from).term < Number(ballot);
    if (!isPremature && state.mayHave(from, lastIndex, lastTerm)) return 'holds';
    const received = state.replica(from).leadership?.followers.get(from)?.received.last;
    return {
      text: `${from} ${candidacyText(step)} with a log that ends at ${entryText(lastIndex, lastTerm)}, but never received that entry`,
      evidence: [received?.step],
    };
  },
};
