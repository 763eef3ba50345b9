/** Raft: snapshots, and restarts from them. */

import type { Mutant } from '../mutant.ts';

const snapshots = 'src/builtin/consensus/raft/snapshots.ts';
const recovery = 'src/builtin/consensus/raft/recovery.ts';
const sessions = 'src/builtin/consensus/state-machine/sessions.ts';

const common = {
  algorithm: 'raft',
  reach: 'real+sim',
  workloads: ['append', 'register'],
  needs: { faults: ['membership'] },
} as const;

export const raftSnapshots: readonly Mutant[] = [
  {
    ...common,
    id: 'R60',
    title: 'installing a snapshot discards a matching log that extends beyond it',
    class: 'B',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: snapshots,
        find: '  if (raft.log.termAt(index) === lastTerm) {',
        replace: '  if (raft.log.termAt(index) === lastTerm && index === raft.log.lastIndex) {',
      },
    ],
    source: 'etcd#1837',
    why: 'The entries after the snapshot were acknowledged and count towards commits. Needs a delayed snapshot for a follower that has since caught up.',
  },
  {
    ...common,
    id: 'R61',
    title: 'a snapshot is acknowledged before it is durable',
    class: 'W',
    breaks: ['I9'],
    edits: [
      {
        file: snapshots,
        find: `  install(raft, { index, term: lastTerm, configuration, state: gathered.value });
  accept(raft, from, index);`,
        replace: `  install(raft, { index, term: lastTerm, configuration, state: gathered.value });
  raft.out.send(from, { kind: 'appendAccepted', term: raft.term, match: index }, 0);`,
      },
    ],
    source: 'redisraft#43',
    why: 'The leader commits by counting a copy that a crash can erase. Needs a crash between the last chunk and the rename.',
  },
  {
    ...common,
    id: 'R62b',
    title: 'installs a snapshot at or below its commit index',
    class: 'B',
    breaks: ['I21', 'I7'],
    edits: [
      {
        file: snapshots,
        find: '  if (index <= raft.commitIndex) {',
        replace: '  if (index < 0) {',
      },
    ],
    source: 'openraft 2eccb9e1',
    why: 'The state machine is rolled back. Needs a delayed or duplicated chunk.',
  },
  {
    ...common,
    id: 'R54n',
    title: 'a snapshot stores the latest configuration, even if it is uncommitted',
    class: 'W',
    breaks: ['I36', 'I23', 'I10'],
    edits: [
      {
        file: snapshots,
        find: 'configuration: configurations.at(index), state };',
        replace: 'configuration: configurations.newest.configuration, state };',
      },
    ],
    source: 'canonical/raft#250',
    why: 'If that configuration entry is truncated, the previous configuration cannot be restored. Needs a compaction while a membership change that later fails is uncommitted.',
  },
  {
    ...common,
    id: 'R54k',
    title: 'installing a snapshot keeps the old configuration',
    class: 'B',
    breaks: ['I36', 'I23', 'I10'],
    edits: [
      {
        file: snapshots,
        find: '  raft.configurations.restart({ index, configuration });\n',
        replace: '',
      },
    ],
    source: 'openraft#1808',
    why: 'A follower that missed a membership change receives it only in the snapshot, and later leads with a quorum that need not intersect those of the current configuration.',
  },
  {
    ...common,
    id: 'R54r',
    title: 'recovery ignores the configuration in the snapshot',
    class: 'B',
    breaks: ['I36', 'I23', 'I10'],
    edits: [{ file: recovery, find: '      configurations.restart(found);\n', replace: '' }],
    source: 'etcd e515a67',
    why: 'A restart reverts to the initial configuration.',
  },
  {
    ...common,
    id: 'R54l',
    title: 'recovery ignores configuration entries in the log',
    class: 'B',
    breaks: ['I36', 'I23', 'I10'],
    edits: [
      {
        file: recovery,
        find: '      configurations.write(record.from, record.entries);\n',
        replace: '',
      },
    ],
    source: 'camunda#57389',
    why: "A restart reverts to the snapshot's configuration, or to the initial one.",
  },
  {
    ...common,
    id: 'R63c',
    title: 'compaction drops the entries after the snapshot',
    class: 'B',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: snapshots,
        find: "  if (entries.length > 0) records.push({ kind: 'entries', from, entries });\n",
        replace: '',
      },
    ],
    source: 'canonical/raft#199',
    why: 'Acknowledged entries are lost after a restart. Needs a compaction with unapplied entries, then a crash.',
  },
  {
    ...common,
    id: 'R63v',
    title: 'compaction drops the vote',
    class: 'B',
    breaks: ['I9', 'I26', 'I1'],
    edits: [
      {
        file: snapshots,
        find: "    { kind: 'hardState', term, vote: votedFor ?? null },",
        replace:
          "    { kind: 'hardState', term, vote: votedFor === undefined ? votedFor ?? null : null },",
      },
    ],
    source: 'own',
    why: 'After a restart the node votes again in the same term.',
  },
  {
    ...common,
    id: 'R64t',
    title: "the log does not know the snapshot's last included term",
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/log.ts',
        find: '    if (index === this.offset) return this.offsetTerm;',
        replace: '    if (index === 0) return 0;',
      },
    ],
    source: 'dissertation 5.1',
    why: 'The first AppendEntries after a compaction fails the consistency check.',
  },
  {
    ...common,
    id: 'R64c',
    title: 'never retransmits a lost snapshot chunk',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/replication.ts',
        find: '    if (mode.sentMs <= overdueMs) sendChunk(raft, progress);',
        replace: '    if (mode.sentMs < 0) sendChunk(raft, progress);',
      },
    ],
    source: 'RedisLabs/raft#162',
    why: 'The follower waits forever for the rest of the snapshot.',
  },
  {
    ...common,
    id: 'R64l',
    title: "chunks carry the snapshot's term, not the leader's",
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: snapshots,
        find: "const message = { kind: 'snapshot', term: raft.term, lastTerm, configuration, chunk } as const;",
        replace:
          "const message = { kind: 'snapshot', term: lastTerm, lastTerm, configuration, chunk } as const;",
      },
    ],
    source: 'd-engine#442',
    why: 'After a leader change, the follower rejects every chunk as stale.',
  },
  {
    ...common,
    id: 'R64d',
    title: 'responds immediately to stale and duplicate chunk requests',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: snapshots,
        find: '  if (wanted === mode.sent + 1) sendChunk(raft, progress);',
        replace: '  if (wanted !== mode.sent) sendChunk(raft, progress);',
      },
    ],
    source: 'RFC 1123 4.2.3.1',
    why: 'Each duplicate request triggers a chunk, which triggers another request: one lost response floods the network.',
  },
  {
    ...common,
    id: 'R64b',
    title: 'a restarted snapshot transfer cannot seek to the requested chunk',
    class: 'L',
    algorithm: 'both',
    breaks: ['I31'],
    edits: [
      {
        file: 'src/builtin/consensus/snapshot-transfer.ts',
        find: '    while (this.sent < number) {',
        replace: '    while (this.sent === number - 1) {',
      },
    ],
    source: 'own',
    why: 'A re-elected or restarted leader keeps sending the first chunk, while the follower keeps requesting a later one.',
  },
  {
    ...common,
    id: 'C11',
    title: 'a snapshot omits the session table',
    class: 'B',
    algorithm: 'both',
    breaks: ['I20'],
    edits: [
      {
        file: sessions,
        find: '      sessions: [...table.sessions],',
        replace: '      sessions: [],',
      },
    ],
    source: 'atomix#1101',
    why: 'A client that retries after the restore gets an unknown-session error, or its command is applied twice.',
  },
  {
    ...common,
    id: 'C11m',
    title: 'restoring a snapshot merges its sessions with the existing ones',
    class: 'W',
    algorithm: 'both',
    breaks: ['I16', 'I6'],
    edits: [
      {
        file: sessions,
        find: '      table.sessions = new Map(decoded.sessions);',
        replace: '      table.sessions = new Map([...table.sessions, ...decoded.sessions]);',
      },
    ],
    source: 'jgroups-raft#301',
    why: 'Expired sessions survive, and the rest expire in a different order than on other replicas.',
  },
];
