/**
 * Flexible quorums, with small replication quorums and large election quorums. The typical bug is
 * the wrong quorum for some other purpose.
 */

import type { Mutant } from '../mutant.ts';

const quorum = 'packages/core/quorum.ts';

const shared = {
  reach: 'real+sim',
  workloads: ['register', 'append'],
  needs: { nodes: [4, 5, 7], options: { quorums: '4/2' } },
} as const;

export const quorumMutants: readonly Mutant[] = [
  {
    ...shared,
    id: 'F01',
    title: 'the election quorum is one node too small: 3/2 of 5',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I23', 'I19', 'I4'],
    edits: [
      {
        file: quorum,
        find: '(members) => sizesOf(members, wanted).elect)',
        replace: '(members) => sizesOf(members, wanted).elect - (wanted && members > 1 ? 1 : 0))',
      },
    ],
    source: 'Flexible Paxos',
    why: 'Three nodes elect a leader that lacks entries committed by the other two.',
  },
  {
    ...shared,
    id: 'F02',
    title: 'uses the replication quorum size for elections',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I1', 'I23'],
    edits: [
      {
        file: quorum,
        find: '(members) => sizesOf(members, wanted).elect)',
        replace: '(members) => sizesOf(members, wanted).commit)',
      },
    ],
    source: 'own',
    why: 'Two disjoint pairs out of five nodes each elect a leader in the same term.',
  },
  {
    ...shared,
    id: 'F03',
    title: 'confirms a read one node short of a replication quorum',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: '  return raft.quorums.commit.isReached(answers);',
        replace:
          '  const isFlexible = raft.quorums.elect !== raft.quorums.commit && raft.peers.length > 0;\n  return raft.quorums.commit.isReached(isFlexible ? answers + 1 : answers);',
      },
    ],
    source: 'own',
    why: 'With 4/2 a leader confirms its leadership alone, after the other four have elected its successor.',
  },
  {
    ...shared,
    id: 'F04',
    title: 'CheckQuorum requires an election quorum, not a replication quorum',
    class: 'L',
    algorithm: 'raft',
    breaks: ['liveness'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: '  return raft.quorums.commit.isReached(heard);',
        replace: '  return raft.quorums.elect.isReached(heard);',
      },
    ],
    source: 'tigerbeetle#2077',
    why: 'With 4/2 of five and three nodes down, the leader steps down although it could still commit, and no successor can be elected.',
  },
  {
    ...shared,
    id: 'F05',
    title: 'a pre-vote needs only a replication quorum',
    class: 'P',
    algorithm: 'raft',
    breaks: ['liveness'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/election.ts',
        find: '  if (raft.quorums.elect.isReachedBy(raft.role.votes)) becomeCandidate(raft);\n}\n\n/**\n * RequestVote: at most',
        replace:
          '  if (raft.quorums.commit.isReachedBy(raft.role.votes)) becomeCandidate(raft);\n}\n\n/**\n * RequestVote: at most',
      },
    ],
    source: 'own',
    why: 'Two nodes that are partitioned from the leader keep raising their term, and depose it when they rejoin.',
  },
  {
    ...shared,
    id: 'F06',
    title: 'a read queries only a replication quorum',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I17'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/reads.ts',
        find: "isQuorumOfAll('elect', answered)",
        replace: "isQuorumOfAll('commit', answered)",
      },
    ],
    source: 'own',
    why: 'Two acceptors of five need not know what two others accepted from another leader: a read quorum must intersect every replication quorum.',
  },
  {
    ...shared,
    id: 'F07',
    title: 'phase 1 needs only a replication quorum',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: "isQuorumOfAll('elect', quorum)",
        replace: "isQuorumOfAll('commit', quorum)",
      },
      {
        file: 'src/builtin/consensus/paxos/change.ts',
        find: 'all.find(({ quorums }) => !quorums.elect.isReachedBy(leader.promised));',
        replace: 'all.find(({ quorums }) => !quorums.commit.isReachedBy(leader.promised));',
      },
    ],
    source: 'Flexible Paxos',
    why: 'A leader proposes new commands for slots that are already decided.',
  },
  {
    ...shared,
    id: 'F08',
    title: 'a leader steps down without an election quorum, although it has a replication quorum',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['liveness'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/leader.ts',
        find: "isQuorumOfAll('commit', heard)",
        replace: "isQuorumOfAll('elect', heard)",
      },
    ],
    source: 'tigerbeetle#2077',
    why: 'With 4/2 of five and three nodes down it could still decide, and no successor can be elected.',
  },
  {
    ...shared,
    id: 'F09',
    title: 'campaigns when connected to only a replication quorum',
    class: 'W',
    algorithm: 'omni-paxos',
    breaks: ['I41'],
    edits: [
      {
        file: 'study/algorithms/omni-paxos/election.ts',
        find: '  if (canElect) elect(omni',
        replace: '  if (heard >= sizes.commit) elect(omni',
      },
    ],
    source: 'own',
    why: 'It gets too few promises. A leader that does so abandons a ballot in which it could still decide.',
  },
  {
    ...shared,
    id: 'F10',
    title: 'skips joint consensus although the old and new quorums need not intersect',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I15'],
    edits: [
      {
        file: quorum,
        find: '  return least > Math.max(from, to);',
        replace: '  return least > 0;',
      },
    ],
    source: 'own',
    why: 'From five nodes with 4/2 to six with 4/4, two nodes can commit in the old configuration while the other four elect a leader in the new one.',
    needs: { faults: ['membership'], nodes: [4, 5], options: { changes: 'single-server' } },
  },
];
