/** Raft: linearizable reads without the log. */

import type { Mutant } from '../mutant.ts';

const reads = 'src/builtin/consensus/raft/reads.ts';

export const raftReads: readonly Mutant[] = [
  {
    id: 'R40',
    title: 'a leader serves reads without confirming its leadership',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: "  if (raft.options.reads === 'local-leader') {",
        replace: "  if (raft.role.kind === 'leader') {",
      },
    ],
    reach: 'real+sim',
    source: 'etcd#741, consul#54',
    workloads: ['register'],
    why: 'A leader that is partitioned together with a client serves stale reads for up to an election timeout after its successor is elected.',
    needs: { faults: ['partition', 'pause'] },
  },
  {
    id: 'R41',
    title: 'a new leader uses its inherited commit index as the read index',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '  const readIndex = Math.max(raft.commitIndex, role.termStartIndex);',
        replace: '  const readIndex = raft.commitIndex;',
      },
    ],
    reach: 'real+sim',
    source: 'etcd f9382a4; redisraft#18, #22',
    workloads: ['register'],
    why: 'Until its no-op is committed, a leader does not know the latest acknowledged entry. Kill the leader right after a response, and immediately read from its successor.',
  },
  {
    id: 'R42o',
    title: 'confirms a read with a heartbeat round that started before it',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '  const round = role.round + 1;',
        replace: '  const round = role.round;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'Responses to the previous heartbeat prove only past leadership. A leader that is isolated right after a round serves reads until it steps down.',
    needs: { faults: ['partition', 'pause'] },
  },
  {
    id: 'R42q',
    title: 'confirms a read one node short of a quorum',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '  return raft.quorums.commit.isReached(answers);',
        replace:
          '  return raft.quorums.commit.isReached(Math.min(1, raft.peers.length) + answers);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'With three nodes the leader confirms its leadership alone; with five, a minority partition of two is enough.',
    needs: { faults: ['partition', 'pause'] },
  },
  {
    id: 'R43',
    title: 'serves a confirmed read before applying up to the read index',
    class: 'B',
    algorithm: 'raft',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '    if (oldest === undefined || oldest.readIndex > raft.emittedIndex) return;',
        replace: '    if (oldest === undefined) return;',
      },
    ],
    reach: 'real+sim',
    source: 'etcd#3879',
    workloads: ['register'],
    why: 'A new leader whose leadership is confirmed before its no-op is committed reads from a stale state machine, which is empty after a restart.',
  },
];
