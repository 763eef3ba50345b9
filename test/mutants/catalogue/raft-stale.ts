/** Raft: stale, delayed and duplicated messages. */

import type { Mutant } from '../mutant.ts';

export const raftStale: readonly Mutant[] = [
  {
    id: 'R03f',
    title: 'following a leader clears the vote of the current term',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I26', 'I1'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/core.ts',
        find: '  if (term > raft.term) saveHardState(raft, term, undefined);\n',
        replace:
          '  if (term > raft.term) saveHardState(raft, term, undefined);\n  else if (leader !== undefined) raft.votedFor = undefined;\n',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'The nodes that elected the first leader can then elect a second candidate in the same term. Needs a delayed RequestVote, or a slow candidate.',
  },
  {
    id: 'R07p',
    title: 'a late pre-vote counts as a vote',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I23', 'I1'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/election.ts',
        find: "  if (raft.role.kind !== 'preCandidate' || !message.granted) return;",
        replace:
          "  if (raft.role.kind === 'candidate' && message.granted && message.term === raft.term) return countVote(raft, from);\n  if (raft.role.kind !== 'preCandidate' || !message.granted) return;",
      },
    ],
    reach: 'real+sim',
    source: 'own; etcd has message types of their own for this reason',
    workloads: ['register', 'append'],
    why: 'A pre-vote is not binding and may be granted to several nodes. A candidate counts a delayed one for its current term as a vote.',
  },
  {
    id: 'R05a',
    title: 'responds to a duplicate RequestVote before the vote is durable',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I9'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/election.ts',
        find: '  if (granted) grantVote(raft, from, message);',
        replace:
          '  const again = raft.votedFor === from;\n  if (granted) grantVote(raft, from, message);',
      },
      {
        file: 'src/builtin/consensus/raft/election.ts',
        find: '  raft.out.send(from, reply, raft.out.lastSequence);',
        replace: '  raft.out.send(from, reply, again ? 0 : raft.out.lastSequence);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'The duplicate causes no write, so its response does not wait, but the original write may still be in flight. Needs a duplicate request, a slow disk and a power loss.',
  },
  {
    id: 'R26a',
    title: 'acknowledges a duplicate AppendEntries before its entries are durable',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/follower.ts',
        find: '  accept(raft, from, match);\n',
        replace:
          "  if (present === entries.length) raft.out.send(from, { kind: 'appendAccepted', term: raft.term, match }, raft.hardStateSequence);\n  else accept(raft, from, match);\n",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'The duplicate has no new entries, so its response waits only for the hard state, while the original entries are still being written.',
  },
  {
    id: 'R38o',
    title: 'counts AppendEntries responses from an older term',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I13', 'I10'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: "  } else if (message.kind === 'vote') {\n    onVote(raft, from, message);\n  }\n}",
        replace:
          "  } else if (message.kind === 'vote') {\n    onVote(raft, from, message);\n  } else if (message.kind === 'appendAccepted' && message.match <= raft.log.lastIndex) {\n    onFollowerReply(raft, from, message);\n  }\n}",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Entries that matched in an earlier term of the same leader may since have been overwritten. Needs responses that are delayed until that node leads again.',
  },
  {
    id: 'R42t',
    title: 'counts heartbeat responses from an older term',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: "  } else if (message.kind === 'vote') {\n    onVote(raft, from, message);\n  }\n}",
        replace:
          "  } else if (message.kind === 'vote') {\n    onVote(raft, from, message);\n  } else if (message.kind === 'heartbeatReply') {\n    onFollowerReply(raft, from, message);\n  }\n}",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Rounds restart at 1 in every term: a delayed response to round 57 of an earlier term confirms the first 57 rounds of this one in advance.',
  },
  {
    id: 'R42d',
    title: 'a duplicate heartbeat response is credited to a second follower',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: '  progress.ackedRound = Math.max(progress.ackedRound, message.round);',
        replace:
          '  if (progress.ackedRound === message.round) {\n    for (const other of leader.progress.values()) {\n      if (other.ackedRound >= message.round) continue;\n      other.ackedRound = message.round;\n      break;\n    }\n  }\n  progress.ackedRound = Math.max(progress.ackedRound, message.round);',
      },
    ],
    reach: 'real+sim',
    source: 'own; read confirmations counted per message',
    workloads: ['register', 'append'],
    why: 'As R09, for reads: with five nodes, two responses from one follower complete a majority. Needs duplication.',
    needs: { nodes: [5, 4] },
  },
  {
    id: 'R42h',
    title: 'acknowledges heartbeats from an older term',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/follower.ts',
        find: "  const reply = { kind: 'heartbeatReply', term: raft.term, round: 0 } as const;",
        replace:
          "  const reply = { kind: 'heartbeatReply', term: message.term, round: message.kind === 'heartbeat' ? message.round : 0 } as const;",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'A follower echoes the stale term instead of reporting its own, so the deposed leader keeps serving reads and does not step down.',
  },
  {
    id: 'R32w',
    title: 'the in-flight window never drains',
    class: 'L',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/progress.ts',
        find: '    while ((inflight[0]?.lastIndex ?? Number.POSITIVE_INFINITY) <= match) inflight.shift();',
        replace:
          '    if ((inflight[0]?.lastIndex ?? Number.POSITIVE_INFINITY) < match) inflight.shift();',
      },
    ],
    reach: 'real+sim',
    source: 'etcd: leaked inflight windows',
    workloads: ['register', 'append'],
    why: 'Acknowledged messages still count as in flight. Once they fill the window, replication stops.',
  },
  {
    id: 'R18p',
    title: 'a follower that lacks the previous entry ignores AppendEntries instead of rejecting it',
    class: 'L',
    algorithm: 'raft',
    breaks: ['I31'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/follower.ts',
        find: '    reject(raft, from, prevIndex, prevTerm);\n    return;',
        replace:
          '    if (raft.log.termAt(prevIndex) !== undefined) reject(raft, from, prevIndex, prevTerm);\n    return;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Without a rejection, the leader keeps probing at the same index. Needs a lagging follower.',
  },
];
