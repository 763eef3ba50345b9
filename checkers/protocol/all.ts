/** The registry of protocol rules. */

import { completePromise, decisionQuorum, highestValue, proposalQuorum } from './paxos/rules.ts';
import type { PaxosState } from './paxos/state.ts';
import { contiguousEntries } from './raft/append-rules.ts';
import { commitOwnTerm, commitQuorum, commitWithinMatch } from './raft/commit-rules.ts';
import { candidateLog, electionQuorum, upToDateVote } from './raft/election-rules.ts';
import { acknowledgedDurable, acknowledgedMatch } from './raft/follower-rules.ts';
import type { RaftState } from './raft/state.ts';
import type { ProtocolRule, RuleDescription } from './rule.ts';

export const raftRules: readonly ProtocolRule<RaftState>[] = [
  electionQuorum,
  upToDateVote,
  candidateLog,
  contiguousEntries,
  acknowledgedMatch,
  acknowledgedDurable,
  commitQuorum,
  commitOwnTerm,
  commitWithinMatch,
];

export const paxosRules: readonly ProtocolRule<PaxosState>[] = [
  completePromise,
  proposalQuorum,
  highestValue,
  decisionQuorum,
];

export const protocolRules: ReadonlyMap<string, RuleDescription> = new Map(
  [...raftRules, ...paxosRules].map((rule) => [rule.name, rule]),
);
