/**
 * Reverted fixes: the held-out half of the hunt benchmark (bench/hunts/README.md). Do not read or
 * hunt these while tuning a search.
 */

import type { Mutant } from '../mutant.ts';

export const revertedHeldOut: readonly Mutant[] = [
  {
    id: 'RV03',
    title: 'the configuration retains the snapshot state loaded at a restart',
    class: 'P',
    algorithm: 'raft',
    breaks: ['bounded state'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/configurations.ts',
        find: 'restart({ index, configuration }: Since): void {',
        replace: 'restart(since: Since): void {',
      },
      {
        file: 'src/builtin/consensus/raft/configurations.ts',
        find: '    this.#all = [{ index, configuration }];\n  }\n\n  /** Drops the configurations',
        replace: '    this.#all = [since];\n  }\n\n  /** Drops the configurations',
      },
    ],
    reach: 'sim',
    source: 'fixed in 8329355d',
    workloads: ['register'],
    why: 'After a restart from a snapshot, a second copy of the state stays in memory until the membership changes.',
  },
  {
    id: 'RV05',
    title: 'a membership change that is decided behind a gap does not block the next one',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['one change at a time'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/change.ts',
        find: 'paxos.acceptor.acceptedFrom(slotOut).some(({ members }) => members)',
        replace: '[...role.commanders.values()].some(({ proposal }) => proposal.members)',
      },
    ],
    reach: 'sim',
    source: 'fixed in 4e3dcc80',
    workloads: ['register'],
    why: 'A new leader re-proposes a change, which is decided while an earlier slot is open, and then accepts a second change.',
  },
  {
    id: 'RV06',
    title: 'a new leader keeps decisions behind a gap from its earlier ballot',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['progress'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: '  paxos.learner.forgetAhead();\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in 3ad53e64',
    workloads: ['register'],
    why: 'The slot closes together with the gap and is never retransmitted. Its commander stays open, and every leadership transfer waits for it.',
  },
  {
    id: 'RV08',
    title: 'the acceptor iterates over every slot that a snapshot covers',
    class: 'P',
    algorithm: 'paxos',
    breaks: ['progress'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/acceptor.ts',
        find: 'if (slot - this.#gcSlot > this.#accepted.size) {',
        replace: 'if (false) {',
      },
    ],
    reach: 'sim',
    source: 'fixed in 4521b0b0',
    workloads: ['register'],
    why: 'With a billion slots, a new member and each restart stall for seconds of CPU time.',
  },
  {
    id: 'RV09',
    title: 'an isolated leader keeps every lease round',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['bounded state'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/leases.ts',
        find: '  if (oldest !== undefined && paxos.nowMs - oldest.atMs >= electionTimeoutMs) lease.begun.shift();\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in 1959357e',
    workloads: ['register'],
    why: 'With lease reads and without CheckQuorum, memory grows for as long as the leader is isolated.',
  },
  {
    id: 'RV10',
    title: 'a new leader confirms a membership before it has learnt all decisions',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['membership'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/change.ts',
        find: 'isOpen || !knowsAll || !isFree',
        replace: 'isOpen || !(knowsAll || isDecided) || !isFree',
      },
    ],
    reach: 'sim',
    source: 'fixed in 4f2d0337',
    workloads: ['register'],
    why: 'A leader that has yet to learn a change reports the previous configuration to the operator as current.',
  },
  {
    id: 'RV12',
    title: 'a node keeps requesting chunks of a snapshot that it no longer needs',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['progress'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/snapshots.ts',
        find: 'chunk !== undefined && chunk.index >= fromSlot',
        replace: 'chunk !== undefined',
      },
      {
        file: 'src/builtin/consensus/snapshot-transfer.ts',
        find: 'latest !== undefined && latest.sender.index > known ? latest : undefined',
        replace: 'latest',
      },
    ],
    reach: 'sim',
    source: 'fixed in 77e3f945',
    workloads: ['register'],
    why: 'A node that learns the slots of an arriving snapshot in another way requests its next chunk, rejects that as stale, and never catches up.',
  },
  {
    id: 'RV13',
    title: 'the higher term of a removed node deposes the leader',
    class: 'L',
    algorithm: 'raft',
    breaks: ['stable leader'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: '  if (isReplyFromRemoved(raft, from, message)) return;\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'fixed in fe68449c',
    workloads: ['register'],
    why: 'A node raises its term while isolated and is removed. Its response to the last heartbeat makes the leader step down.',
  },
  {
    id: 'RV15',
    title: 'the leader appends after entries that a follower has learnt but not persisted',
    class: 'B',
    algorithm: 'omni-paxos',
    breaks: ['agreement'],
    edits: [
      {
        file: 'study/algorithms/omni-paxos/catch-up.ts',
        find: 'if (isFar(omni, decided)) follower.promise =',
        replace: 'follower.promise =',
      },
    ],
    reach: 'sim',
    source: 'fixed in 3d977fd9',
    workloads: ['register'],
    why: 'After the follower crashes, the leader sends only the later entries, and the follower treats the end of its old log as decided.',
  },
  {
    id: 'RV19',
    title: 'a processor waits forever for a snapshot that a disk has lost',
    class: 'L',
    algorithm: 'disk-paxos',
    breaks: ['progress'],
    edits: [
      {
        file: 'study/algorithms/disk-paxos/follower.ts',
        find: '    processor.loading = undefined;\n    turnTo(processor, role);\n',
        replace: '    processor.loading = undefined;\n',
      },
    ],
    reach: 'sim',
    source: 'fixed in 0c34b917',
    workloads: ['register'],
    why: 'A disk that loses a snapshot before it is durable never responds and gets no other request. Without another majority, no processor can lead.',
  },
];
