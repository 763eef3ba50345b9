/** The rules of a leader's commit index. For the sections, see `election-rules.ts`. */

import type { Sufficiency } from '../elections.ts';
import { type Finding, otherQuorums, outOf, type ProtocolRule, unknownVoters } from '../rule.ts';
import type { Step } from '../step.ts';
import { otherIndex } from './election-rules.ts';
import type { Leadership, RaftState } from './state.ts';

const unmappedResponses = 'Acknowledgements also travel in a message that is not mapped.';

/** The commit index may be that of another leader, which never announced it in a mapped message. */
function justification(
  { from, ballot, commit = 0 }: Step,
  state: RaftState,
  supportIn: (leadership: Leadership) => Sufficiency,
): Finding | 'none' {
  if (commit <= Math.max(state.committed, state.initial)) return undefined;
  if (Number.isNaN(Number(ballot))) return 'terms';
  const entryTerm = state.leadership(from, ballot)?.log.at(commit)?.term ?? 0;
  const possible = state.recent.filter(({ term }) => term >= entryTerm);
  if (possible.some(({ voters }) => state.elections.count(voters) < 2)) return 'voters';
  const support = possible.map(supportIn);
  return support.includes('majority')
    ? 'holds'
    : support.includes('flexible')
      ? 'flexible-quorum'
      : 'none';
}

const byQuorum = (step: Step, state: RaftState): Finding | 'none' =>
  justification(step, state, (one) => state.replication(one, step.commit ?? 0, step.from));

const evidenceFor = ({ log, followers }: Leadership, index: number): (Step | undefined)[] => [
  log.at(index)?.step,
  ...followers.values().map(({ delivered }) => delivered.last?.step),
];

const ofCommits = {
  on: ['appendEntries'],
  needs: ['requestVote', 'appendEntries.entries', 'appendEntries.commit', 'appended'],
  counts: 'appended',
} as const;

export const commitQuorum: ProtocolRule<RaftState> = {
  ...ofCommits,
  name: 'commit-quorum',
  source: 'Raft, 5.3',
  causes: [unmappedResponses, otherIndex, unknownVoters],
  standing: otherQuorums,
  check(step, state) {
    const found = byQuorum(step, state);
    if (found !== 'none') return found;
    const { from, ballot, commit = 0 } = step;
    const own = state.leadership(from, ballot) as Leadership;
    const holders = state.holders(own, commit);
    const voters = state.elections.configurationFor(holders, state.elections.count(own.voters));
    const discounted = [...state.replica(from).outdated.values()].filter(
      ({ step: one, after }) =>
        after >= own.first.number &&
        !holders.includes(one.from) &&
        (one.lastIndex ?? one.request?.lastIndex ?? commit) >= commit,
    );
    const notes = discounted.map(
      ({ step: one }) =>
        `; the acknowledgement of ${one.from} was for term ${one.request?.ballot ?? one.ballot}`,
    );
    return {
      text: `${from} committed index ${commit} in term ${ballot}, but only ${outOf(holders, voters)} had confirmed that entry${notes.join('')}`,
      evidence: evidenceFor(own, commit),
      arrivals: discounted,
      isAlone: holders.length <= 1,
    };
  },
};

export const commitOwnTerm: ProtocolRule<RaftState> = {
  ...ofCommits,
  name: 'commit-own-term',
  source: 'Raft, 5.4.2',
  causes: [unmappedResponses],
  standing: { safeDesign: 'votes may compare the term in which a log was last accepted' },
  check(step, state) {
    const { from, ballot, commit = 0 } = step;
    const found = justification(step, state, (one) => {
      if (commit > one.inherited) return state.replication(one, commit, from);
      // No leader can replace an entry that every voter has.
      const [{ elections }, holders] = [state, state.holders(one, commit, from)];
      const isOnAll =
        holders.length >= elections.configurationFor(holders, elections.count(one.voters));
      return isOnAll ? 'majority' : state.replication(one, one.inherited + 1, from);
    });
    if (found !== 'none') return found;
    if (byQuorum(step, state) === 'none') return undefined;
    const own = state.leadership(from, ballot) as Leadership;
    const term = own.log.at(commit)?.term;
    return {
      text: `${from} committed index ${commit} in term ${ballot}, but that entry is from ${term ? `term ${term}` : 'an earlier term'}, and no quorum had an entry of term ${ballot}`,
      evidence: evidenceFor(own, commit),
    };
  },
};

export const commitWithinMatch: ProtocolRule<RaftState> = {
  name: 'commit-within-match',
  source: 'Raft, Figure 2',
  on: ['appendEntries'],
  needs: ['appendEntries.followerCommit', 'appendEntries.entries', 'appended.index'],
  appliesWith: ['appendEntries.followerCommit'],
  counts: 'appended',
  causes: ['Followers check their log before they commit: map the field as `commit`.'],
  standing: { necessity: 'the follower commits whatever its own log has up to that index' },
  check({ from, to, ballot, followerCommit = 0 }, state) {
    if (followerCommit <= state.initial) return undefined;
    const { first, followers } = state.leadership(from, ballot) as Leadership;
    const progress = followers.get(to);
    if (progress?.mayMatch(followerCommit, state.uncertainty)) return 'holds';
    // The transport may report a snapshot as installed.
    if (followerCommit <= state.replica(to).snapshots.index) return 'holds';
    const last = progress?.delivered.last;
    return {
      text: `${from} told ${to} to commit index ${followerCommit} in term ${ballot}, but ${to} had acknowledged ${last ? `only index ${last.index}` : 'nothing'} in that term`,
      evidence: [last?.step ?? first],
    };
  },
};
