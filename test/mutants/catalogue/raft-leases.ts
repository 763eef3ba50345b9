/** Raft: lease reads. */

import type { Mutant } from '../mutant.ts';

export const raftLeases: readonly Mutant[] = [
  {
    id: 'R44',
    title: 'a lease starts when the heartbeat is acknowledged, not when it is sent',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I18', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: '    leader.leaseUntilMs = oldest.atMs + lengthMs;',
        replace: '    leader.leaseUntilMs = raft.nowMs + lengthMs;',
      },
    ],
    reach: 'real+sim',
    source: 'openraft leader-lease.md; dissertation 6.4.1',
    workloads: ['register', 'append'],
    why: 'Followers withhold votes from their receipt of the heartbeat, so delayed responses make the lease outlast that period. Needs delayed messages and an isolated leader.',
    needs: { options: { reads: 'lease' }, faults: ['partition'] },
  },
  {
    id: 'R44d',
    title: 'a lease lasts a full election timeout, with no margin for clock drift',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I18', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: '  const lengthMs = timing.electionTimeoutMs * (1 - raft.options.maxClockDrift);',
        replace: '  const lengthMs = timing.electionTimeoutMs;',
      },
    ],
    reach: 'real+sim',
    source: 'dissertation 6.4.1',
    workloads: ['register', 'append'],
    why: 'A leader whose clock is slow, but within the drift bound, still serves reads after its successor is elected. Needs a slow clock and a partition.',
    needs: { options: { reads: 'lease', maxClockDrift: 0.7 }, faults: ['clock', 'partition'] },
  },
  {
    id: 'R46',
    title: 'a follower votes during a lease that it granted',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I18', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: "  if (message.kind === 'vote' && isDisruptiveVote(raft, from, message)) return;\n",
        replace: '',
      },
    ],
    reach: 'real+sim',
    source: 'etcd config guard; raft-rs #141',
    workloads: ['register', 'append'],
    why: 'A candidate that misses heartbeats, or has just restarted, is elected before the lease expires. Needs one-way partitions, with preVote disabled.',
    needs: { options: { reads: 'lease', preVote: false }, faults: ['partition'] },
  },
  {
    id: 'R46t',
    title: 'adopting a higher term cancels the lease granted to the previous leader',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I18', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/election.ts',
        find: '  if (message.term === raft.term) return isVoteLeased(raft);',
        replace: '  if (message.term === raft.term) return false;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'A node that learns the higher term from a failed candidate immediately votes for the next one, while the old leader still serves lease reads.',
    needs: { options: { reads: 'lease', preVote: false } },
  },
  {
    id: 'R46r',
    title: 'a restarted node does not wait for a lease that it may have granted to expire',
    class: 'W',
    algorithm: 'raft',
    breaks: ['I18', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: '    leaderContactMs: nowMs,',
        replace: '    leaderContactMs: Number.NEGATIVE_INFINITY,',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'It grants a lease, restarts, and votes for a candidate that has timed out, while the leader still serves reads. Needs two nodes that are connected only through it, and no writes meanwhile.',
    needs: { options: { reads: 'lease' }, faults: ['partition', 'kill'] },
  },
];
