/**
 * State that grows or is never released, and transfers that never complete. Clients notice neither.
 */

import type { Mutant } from '../mutant.ts';

const common = { class: 'L', reach: 'sim', source: 'own', workloads: ['register'] } as const;

export const boundsMutants: readonly Mutant[] = [
  {
    ...common,
    id: 'BD01',
    title: 'sessions are never evicted',
    algorithm: 'both',
    breaks: ['state-is-bounded'],
    edits: [
      {
        file: 'src/builtin/consensus/state-machine/sessions.ts',
        find: 'if (table.sessions.size <= maxSessions) break;',
        replace: 'if (table.sessions.size > 0) break;',
      },
    ],
    why: 'Every client that ever connected stays in memory and in every snapshot.',
  },
  {
    ...common,
    id: 'BD02',
    title: 'the duplicate filter keeps every forwarded request',
    algorithm: 'both',
    breaks: ['state-is-bounded'],
    edits: [
      {
        file: 'src/builtin/consensus/router.ts',
        find: 'const place = request % handedWindow;',
        replace: 'const place = request;',
      },
    ],
    why: 'A private field of the leader grows with every request that a follower forwards.',
  },
  {
    ...common,
    id: 'BD03',
    title: 'batches outlive the stable checkpoint',
    algorithm: 'pbft',
    breaks: ['state-is-bounded'],
    edits: [
      {
        file: 'study/algorithms/pbft/execution.ts',
        find: 'if (!used.has(digest)) batches.delete(digest);',
        replace: 'if (used.size < 0) batches.delete(digest);',
      },
    ],
    why: 'Every request that was ever ordered stays in memory.',
  },
  {
    ...common,
    id: 'BD04',
    title: 'requests forwarded to a former leader are never released',
    algorithm: 'both',
    breaks: ['state-is-bounded'],
    edits: [
      {
        file: 'src/builtin/consensus/router.ts',
        find: '  #last = 0;',
        replace: '  #last = 0;\n  readonly #abandoned: RequestId[] = [];',
      },
      {
        file: 'src/builtin/consensus/router.ts',
        find: '    this.#forwards.clear();',
        replace: '    this.#abandoned.push(...out);\n    this.#forwards.clear();',
      },
      {
        file: 'src/builtin/consensus/router.ts',
        find: '      out.push(request);',
        replace: '      out.push(request);\n      this.#abandoned.push(request);',
      },
    ],
    why: 'The list grows only when the leader changes.',
  },
  {
    ...common,
    id: 'BD05',
    title: 'the target of a leadership transfer is never sent TimeoutNow',
    algorithm: 'raft',
    breaks: ['transfer-completes'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/transfer.ts',
        find: 'if (transfer.isSent || leader.progress',
        replace: 'if (!transfer.isSent || leader.progress',
      },
    ],
    why: 'The transfer times out and the leader continues, so every request is served.',
  },
  {
    ...common,
    id: 'BD06',
    title: 'a new member counts as caught up only beyond its target index',
    algorithm: 'raft',
    breaks: ['membership-change-completes'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/membership.ts',
        find: 'progress.match < newcomer.targetIndex',
        replace: 'progress.match <= newcomer.targetIndex',
      },
    ],
    why: 'Under load the next entry masks the bug. In an idle cluster the membership change never completes.',
  },
  {
    ...common,
    id: 'BD07',
    title: 'a snapshot transfer starts over at every compaction',
    algorithm: 'raft',
    breaks: ['follower-catches-up'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/snapshots.ts',
        find: "progress.mode.kind === 'snapshot' && progress.contactMs <= sinceMs",
        replace: "progress.mode.kind === 'snapshot'",
      },
    ],
    why: 'While clients write, the leader compacts again before the last chunk is sent, so the follower never catches up.',
  },
  {
    ...common,
    id: 'BD08',
    title: 'a deposed leader keeps the snapshot that it was saving',
    class: 'P',
    algorithm: 'disk-paxos',
    breaks: ['old-data-is-released'],
    edits: [
      {
        file: 'study/algorithms/disk-paxos/core.ts',
        find: '    for (const disk of processor.disks) disk.saving = undefined;\n',
        replace: '',
      },
    ],
    why: 'An old copy of the state stays in memory for as long as the processor is a follower.',
  },
  {
    ...common,
    id: 'BD09',
    title: 'a node keeps the chunks of a snapshot that it no longer needs',
    class: 'P',
    algorithm: 'paxos',
    breaks: ['old-data-is-released'],
    edits: [
      {
        file: 'src/builtin/consensus/snapshot-transfer.ts',
        find: 'if (this.#index <= index) this.#joiner = undefined;',
        replace: '',
      },
    ],
    why: 'It caught up from another node, and most of an old state stays in memory until the next transfer.',
  },
  {
    ...common,
    id: 'BD10',
    title: 'a leader keeps an old snapshot for an unresponsive disk',
    class: 'P',
    algorithm: 'disk-paxos',
    breaks: ['old-data-is-released'],
    edits: [
      {
        file: 'study/algorithms/disk-paxos/snapshots.ts',
        find: 'if (disk.contactMs <= sinceMs) disk.saving = undefined;',
        replace: 'void disk;',
      },
    ],
    why: 'An old copy of the state stays in memory while the disk is unreachable.',
  },
  {
    ...common,
    id: 'BD11',
    title: 'a leader keeps the entries that came with the promises',
    class: 'P',
    algorithm: 'omni-paxos',
    breaks: ['old-data-is-released'],
    edits: [
      {
        file: 'study/algorithms/omni-paxos/leader.ts',
        find: '  follower.promise = claim;\n',
        replace: '',
      },
    ],
    why: 'Up to a whole backlog per follower stays in memory until the next ballot.',
  },
];
