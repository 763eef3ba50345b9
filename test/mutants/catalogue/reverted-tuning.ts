/** Reverted fixes: the tuning half of the hunt benchmark (bench/hunts/README.md). */

import type { Mutant } from '../mutant.ts';

export const revertedTuning: readonly Mutant[] = [
  {
    id: 'RV01',
    title: 'a follower sends no heartbeat responses while it writes an installed snapshot',
    class: 'L',
    algorithm: 'raft',
    breaks: ['progress'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/snapshots.ts',
        find: "  raft.out.supersede('installed',",
        replace: "  raft.hardStateSequence = raft.out.supersede('installed',",
      },
    ],
    reach: 'sim',
    source: 'fixed in 293c00e5',
    workloads: ['register'],
    why: 'If the write takes longer than an election timeout, a leader that needs the follower steps down, and a new member is rejected.',
  },
  {
    id: 'RV02',
    title: 'a leader keeps an old snapshot for an unresponsive follower',
    class: 'P',
    algorithm: 'raft',
    breaks: ['bounded state'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/snapshots.ts',
        find: "  if (raft.role.kind === 'leader') forgetSilent(raft, raft.role);\n",
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in 293c00e5',
    workloads: ['register'],
    why: 'The old snapshot stays in memory while the follower is unreachable, and the follower then receives it before the newest one.',
  },
  {
    id: 'RV04',
    title: 'lease rounds accumulate after a leadership transfer was started',
    class: 'L',
    algorithm: 'raft',
    breaks: ['bounded state'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: '    leader.begun.shift();\n    if (leader.hasSentTimeoutNow) return;\n',
        replace: '    if (leader.hasSentTimeoutNow) return;\n    leader.begun.shift();\n',
      },
    ],
    reach: 'sim',
    source: 'fixed in 8f978768',
    workloads: ['register'],
    why: 'A leader with lease reads whose transfer fails keeps every later round of its term, so memory grows with each read.',
  },
  {
    id: 'RV07',
    title: 'a node that does not yet know that it is a member accepts a leadership transfer',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['unique ballots'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/hand-over.ts',
        find: '  if (paxos.learner.configurations.numberOf(paxos.self) < 0) return;\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in a98e2db3',
    workloads: ['register'],
    why: 'It has no rounds of its own and uses those of the last initial member, so two leaders can have the same round.',
  },
  {
    id: 'RV11',
    title: 'a decided-slot record is written together with a compacted log',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['durability'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/paxos.ts',
        find: "if (input.kind !== 'compact') persistDecided(paxos);",
        replace: 'persistDecided(paxos);',
      },
    ],
    reach: 'sim',
    source: 'fixed in 01254de6',
    workloads: ['register'],
    why: 'A crash can restore the old log without the record, after the node reported it as durable and old members were shut down.',
  },
  {
    id: 'RV14',
    title: 'a delayed membership request undoes later changes',
    class: 'B',
    algorithm: 'raft',
    breaks: ['membership'],
    edits: [
      {
        file: 'src/builtin/consensus/logged-replica.ts',
        find: "body.kind === 'change-members' && isOutdated(replica, body.members, members)",
        replace: 'false',
      },
    ],
    reach: 'sim',
    source: 'fixed in 402e58ec',
    workloads: ['register'],
    why: 'A request names all members. If it is delayed on its way to the leader, it removes a node that has joined since.',
  },
  {
    id: 'RV16',
    title: 'a stop-sign is persisted together with a compacted log',
    class: 'W',
    algorithm: 'omni-paxos',
    breaks: ['durability'],
    edits: [
      {
        file: 'study/algorithms/omni-paxos/omni-paxos.ts',
        find: "  if (input.kind === 'compact') return omni.out.take();\n",
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in 66afe0b9',
    workloads: ['register'],
    why: 'A crash can restore the old log. The node then forgets the configuration whose ballots it has promised.',
  },
  {
    id: 'RV17',
    title: 'a restarted primary does not restore the pre-prepares of its new-view message',
    class: 'W',
    algorithm: 'pbft',
    breaks: ['one order per number'],
    edits: [
      {
        file: 'study/algorithms/pbft/recovery.ts',
        find: '  if (pbft.newView !== undefined) takeOverAll(pbft, pbft.newView);\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in cf2177ab',
    workloads: ['register'],
    why: 'If it restarts before their batches arrive, it assigns their sequence numbers to other requests, as a Byzantine node would.',
  },
  {
    id: 'RV18',
    title: 'a backup does not respond to the primary while it writes a snapshot',
    class: 'L',
    algorithm: 'viewstamped',
    breaks: ['progress'],
    edits: [
      {
        file: 'study/algorithms/viewstamped/state-transfer.ts',
        find: "  vr.normalSequence = out.supersede('installed', generation(vr, snapshot));\n",
        replace:
          "  vr.viewSequence = out.supersede('installed', generation(vr, snapshot));\n  vr.normalSequence = vr.viewSequence;\n",
      },
    ],
    reach: 'sim',
    source: 'fixed in 42d1b1d5',
    workloads: ['register'],
    why: 'If the write is slow, a primary that needs the backup abandons its view and serves no reads.',
  },
  {
    id: 'RV20',
    title: 'a proposer backs off from the ballot that it requested itself',
    class: 'L',
    algorithm: 'caspaxos',
    breaks: ['progress'],
    edits: [
      {
        file: 'study/algorithms/caspaxos/proposer.ts',
        find: '  if (next !== undefined && sameBallot(next, promised)) return;\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in 5d61f762',
    workloads: ['register'],
    why: 'A proposal also prepares the next ballot. A late duplicate of the previous prepare is rejected with that ballot, and the proposer backs off for up to 256 pauses.',
  },
];
