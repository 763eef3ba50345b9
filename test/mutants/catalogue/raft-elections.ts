/** Raft: leader election. */

import type { Mutant } from '../mutant.ts';

const election = 'src/builtin/consensus/raft/election.ts';
const core = 'src/builtin/consensus/raft/core.ts';
const log = 'src/builtin/consensus/raft/log.ts';
const raft = 'src/builtin/consensus/raft/raft.ts';
const recovery = 'src/builtin/consensus/raft/recovery.ts';

const upToDate = `    if (other.term !== this.lastTerm) return other.term > this.lastTerm;
    return other.index >= this.lastIndex;`;

export const raftElections: readonly Mutant[] = [
  {
    id: 'R01',
    title: 'votes for candidates whose log is behind',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I4', 'I30'],
    edits: [{ file: log, find: upToDate, replace: '    return other.index >= 0;' }],
    reach: 'real+sim',
    source: 'Raft 5.4.1',
    workloads: ['register', 'append'],
    why: 'Neither the vote nor the pre-vote compares logs, so a follower that missed committed entries can be elected and overwrite them. Isolate one follower, commit, then kill the leader.',
  },
  {
    id: 'R02',
    title: 'the up-to-date check compares term and index independently',
    class: 'L',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: log,
        find: upToDate,
        replace: '    return other.term >= this.lastTerm && other.index >= this.lastIndex;',
      },
    ],
    reach: 'real+sim',
    source: 'openraft a48a3282',
    workloads: ['register'],
    why: 'Nodes whose logs end at (term 2, index 1) and (term 1, index 2) reject each other: with the third node permanently down, no leader is elected. Needs an isolated leader with an uncommitted suffix, then the permanent failure of its successor.',
  },
  {
    id: 'R04',
    title: 'votes for every candidate of a term',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I1', 'I9'],
    edits: [
      {
        file: election,
        find: '  raft.votedFor === undefined || raft.votedFor === candidate;',
        replace: "  raft.votedFor === undefined || candidate !== '';",
      },
    ],
    reach: 'real+sim',
    source: 'Raft 5.2',
    workloads: ['register', 'append'],
    why: 'A second candidate of the same term gets the same vote: two leaders in one term as soon as two nodes campaign at once.',
  },
  {
    id: 'R05',
    title: 'responds to RequestVote before its vote is durable',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I9', 'I1'],
    edits: [
      {
        file: election,
        find: '  raft.out.send(from, reply, raft.out.lastSequence);',
        replace: '  raft.out.send(from, reply, 0);',
      },
    ],
    reach: 'real+sim',
    source: 'PySyncObj#167, nodedb#161, databend#1051',
    workloads: ['register', 'append'],
    why: 'A voter that loses power between its response and its fsync votes again in the same term. Needs slow disks, two candidates and a power loss between their requests.',
  },
  {
    id: 'R05m',
    title: 'does not persist its vote',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I9', 'I1'],
    edits: [
      {
        file: election,
        find: '  if (raft.votedFor === undefined) saveHardState(raft, raft.term, candidate);',
        replace: '  raft.votedFor = candidate;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Only the term is persisted, so a node that restarts within a term may vote in it again.',
  },
  {
    id: 'R05r',
    title: 'does not restore its vote on recovery',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I9', 'I1'],
    edits: [
      {
        file: recovery,
        find: '      votedFor = record.vote ?? undefined;',
        replace: '      votedFor = undefined;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Recovery reads the record but ignores its vote: a quick restart during an election gives the node a second vote.',
  },
  {
    id: 'R07t',
    title: 'adopts a higher term without persisting it',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I8', 'I9'],
    edits: [
      {
        file: core,
        find: '  if (term > raft.term) saveHardState(raft, term, undefined);',
        replace: `  if (term > raft.term) {
    raft.term = term;
    raft.votedFor = undefined;
  }`,
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'A follower that adopts a term from AppendEntries reverts to the old term after a restart. Its log then holds entries above its current term, or it votes in a term that it had left.',
  },
  {
    id: 'R08',
    title: 'counts votes of an older term',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I1'],
    edits: [
      {
        file: raft,
        find: `  } else if (message.kind === 'vote') {
    onVote(raft, from, message);
  }`,
        replace: `  } else if (message.kind === 'vote') {
    onVote(raft, from, message);
  } else if (message.kind === 'voteReply') {
    onVoteReply(raft, from, message);
  }`,
      },
    ],
    reach: 'real+sim',
    source: 'Xraft#33',
    workloads: ['register', 'append'],
    why: 'A candidate counts votes from its previous election: two leaders in one term if the voter has since voted for another node. Needs vote responses that are delayed into the next election.',
  },
  {
    id: 'R09',
    title: 'counts votes per message instead of per voter',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I1'],
    edits: [
      {
        file: election,
        find: '  raft.role.votes.add(voter);',
        replace: '  raft.role.votes.add(raft.role.votes.has(voter) ? voter + "#" : voter);',
      },
      {
        file: election,
        find: '  if (raft.quorums.elect.isReachedBy(raft.role.votes)) startLeading(raft);',
        replace: '  if (2 * raft.role.votes.size > raft.peers.length + 1) startLeading(raft);',
      },
    ],
    reach: 'sim',
    source: 'DEMi raft-45',
    workloads: ['register', 'append'],
    why: 'A duplicated vote reply counts twice, so two voters elect a leader of five. Needs duplication and two candidates in one term.',
    needs: { nodes: [4, 5] },
  },
  {
    id: 'R10',
    title: 'treats half of an even-sized cluster as a majority',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I1', 'I30'],
    edits: [
      {
        file: 'packages/core/quorum.ts',
        find: '    this.#members = needed(members.length);',
        replace: '    this.#members = Math.ceil(members.length / 2);',
      },
    ],
    reach: 'real+sim',
    source: 'hashicorp/raft 163a55f, openraft d60f1e85',
    workloads: ['register', 'append'],
    why: 'With four nodes partitioned into pairs, each pair elects a leader and commits. Odd-sized clusters are not affected.',
    needs: { nodes: [4, 2, 6], faults: ['partition'] },
  },
  {
    id: 'R11',
    title: 'a leader ignores higher terms in responses',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I12', 'I31'],
    edits: [
      {
        file: raft,
        find: '    if (carriesActualTerm(message)) adoptTerm(raft, from, message);',
        replace: `    const answer = message.kind === 'heartbeatReply' || message.kind === 'appendRejected';
    if (carriesActualTerm(message) && !(answer && raft.role.kind === 'leader')) {
      adoptTerm(raft, from, message);
    }`,
      },
    ],
    reach: 'real+sim',
    source: 'Raft 5.1',
    workloads: ['register'],
    why: 'A deposed leader does not step down when its followers reject it, and counts the rejections for CheckQuorum. It steps down only when the new leader reaches it, so partition that direction.',
    needs: { faults: ['partition'] },
  },
  {
    id: 'R12',
    title: 'election timeouts are not random',
    class: 'L',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: core,
        find: 'raft.nowMs + electionTimeoutMs + raft.random.below(electionSpreadMs);',
        replace: 'raft.nowMs + electionTimeoutMs;',
      },
    ],
    reach: 'real+sim',
    source: 'dissertation 9',
    workloads: ['register'],
    why: 'Followers time out together and split the vote repeatedly, as long as clock rates and network delays are uniform.',
  },
  {
    id: 'R12a',
    title: 'every message resets the election timer',
    class: 'P',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: raft,
        find: "  if (message.kind === 'vote' && isDisruptiveVote(raft, from, message)) return;",
        replace: `  if (message.kind === 'vote' && isDisruptiveVote(raft, from, message)) return;
  resetElectionTimer(raft);`,
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A candidate that cannot win (its log is behind, or it receives no messages) delays the node that could with each of its requests. Elections take several times as long.',
  },
  {
    id: 'R13',
    title: 'a candidate accepts AppendEntries from an older term',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I8', 'I12'],
    edits: [
      {
        file: raft,
        find: '  if (message.term < raft.term) onOldTerm(raft, from, message);',
        replace: `  const mine = raft.role.kind === 'candidate' && message.kind === 'append';
  if (message.term < raft.term && !mine) onOldTerm(raft, from, message);`,
      },
    ],
    reach: 'real+sim',
    source: 'nebula#685',
    workloads: ['register', 'append'],
    why: 'AppendEntries from the deposed leader makes the candidate follow it in the new term, so the elected leader of that term appears as a second one.',
  },
  {
    id: 'R15',
    title: 'does not respond to pre-votes of an older term',
    class: 'L',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: raft,
        find: `  } else if (message.kind === 'preVote') {
    onPreVote(raft, from, message);
  } else if (message.kind === 'vote') {`,
        replace: `  } else if (message.kind === 'vote') {`,
      },
    ],
    reach: 'real+sim',
    source: 'etcd d4471b2, 3c7359d',
    workloads: ['register'],
    why: 'The node with the more up-to-date log never learns the higher term, and the node with the higher term cannot win. With the third node permanently down, no leader is elected.',
  },
  {
    id: 'R17',
    title: 'becomes leader after a restart if it last voted for itself',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I1', 'I5'],
    edits: [
      {
        file: raft,
        find: "import { becomeFollower, emitCommits, type Leader, type Raft, resetElectionTimer } from './core.ts';",
        replace:
          "import { becomeFollower, emitCommits, type Leader, type Raft, resetElectionTimer } from './core.ts';\nimport { startLeading } from './replication.ts';",
      },
      {
        file: raft,
        find: '  if (raft.trace !== undefined) out.witness = raftWitness(raft.trace, recovered);',
        replace: `  if (raft.trace !== undefined) out.witness = raftWitness(raft.trace, recovered);
  if (raft.votedFor === raft.self) {
    raft.role = { kind: 'candidate', votes: new Set() };
    startLeading(raft);
  }`,
      },
    ],
    reach: 'real+sim',
    source: 'openraft ff9a9335',
    workloads: ['register', 'append'],
    why: 'Its own vote does not prove that it won: a defeated candidate restarts as a second leader of the term. A winner that lost its log suffix in the crash writes different entries with the same index and term.',
  },
  {
    id: 'R20i',
    title: 'the up-to-date check compares only log lengths',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I4', 'I30'],
    edits: [{ file: log, find: upToDate, replace: '    return other.index >= this.lastIndex;' }],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'A deposed leader with a long uncommitted suffix is elected, and overwrites fewer but newer committed entries. Isolate a leader under write load, commit a few entries, then kill the new leader.',
  },
  {
    id: 'R20v',
    title: 'compares logs in the pre-vote only',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I4', 'I30'],
    edits: [
      {
        file: election,
        find: '    message.term === raft.term && votesFor(raft, from) && raft.log.isUpToDate(position);',
        replace: '    message.term === raft.term && votesFor(raft, from) && position.index >= 0;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'A log that was up to date at the pre-vote may be behind at the vote: entries committed in between are lost. Needs delays, or preVote disabled.',
    needs: { options: { preVote: false } },
  },
  {
    id: 'R22q',
    title: 'CheckQuorum passes one node short of a quorum',
    class: 'P',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: raft,
        find: '  return raft.quorums.commit.isReached(heard);',
        replace: '  return raft.quorums.commit.isReached(heard + 1);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A leader that is one node short of a majority never steps down. This is safe, since it commits and confirms nothing, but its clients block and its remaining followers never campaign.',
  },
  {
    id: 'R23p',
    title: 'grants pre-votes despite recent contact with a leader',
    class: 'P',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: election,
        find: '  const granted = free && raft.log.isUpToDate(position) && !hasFreshLeader(raft);',
        replace: '  const granted = free && raft.log.isUpToDate(position);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A node that misses heartbeats raises its term although the leader is healthy. If checkQuorum also guards votes, its elections fail and the terms diverge. Needs one-way partitions.',
  },
  {
    id: 'R57q',
    title: 'CheckQuorum does not count the leader itself',
    class: 'L',
    algorithm: 'raft',
    breaks: ['calm-leader-stays'],
    edits: [
      {
        file: raft,
        find: '  let heard = raft.weight;',
        replace: '  let heard = 0;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'With one of three nodes down, every leader steps down after one election timeout, but serves requests until then. Needs a node that stays down, and no further faults.',
    needs: { nodes: [3, 2], faults: ['kill'] },
  },
  {
    id: 'R12h',
    title: 'a leader sends heartbeats only once per election timeout',
    class: 'L',
    algorithm: 'raft',
    breaks: ['calm-leader-stays'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: 'leader.nextHeartbeatMs = raft.nowMs + raft.config.timing.heartbeatMs;',
        replace: 'leader.nextHeartbeatMs = raft.nowMs + raft.config.timing.electionTimeoutMs;',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register'],
    why: 'While clients write, AppendEntries and its responses mask the bug. An idle cluster changes leader constantly.',
  },
];
