/** Follower reads, for every algorithm. */

import type { Mutant } from '../mutant.ts';

const file = 'src/builtin/consensus/follower-reads.ts';
const replica = 'src/builtin/consensus/logged-replica.ts';
const shared = {
  algorithm: 'both',
  reach: 'real+sim',
  workloads: ['register'],
  needs: { options: { reads: 'follower' } },
} as const;

export const followerReadMutants: readonly Mutant[] = [
  {
    ...shared,
    id: 'FR01',
    title: 'a follower serves a read before applying up to the read index',
    class: 'B',
    breaks: ['I17', 'linearizable'],
    edits: [
      { file, find: '    if (applied < this.#nextIndex) return;\n', replace: '' },
      {
        file,
        find: '      if (index > applied) {',
        replace: '      if (index === Number.POSITIVE_INFINITY) {',
      },
    ],
    source: 'etcd#741; Raft dissertation 6.4',
    why: 'It hears of a commit later than the leader, so a write that was acknowledged just before is missing in its answer.',
  },
  {
    ...shared,
    id: 'FR02',
    title: 'a read joins a read-index request that is already in flight',
    class: 'B',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file,
        find: '    this.#gathered.push(read);\n',
        replace:
          '    const [open] = this.#questions.values();\n    if (open !== undefined) {\n      (open.reads as HeldRead[]).push(read);\n      return;\n    }\n    this.#gathered.push(read);\n',
      },
    ],
    source: 'own',
    why: 'The leader may have answered before the read came. Slow answers, and a write that is acknowledged meanwhile.',
  },
  {
    ...shared,
    id: 'FR03',
    title: 'returns its applied index as the read index without confirming its leadership',
    class: 'B',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: replica,
        find: '      submit(replica, nowMs, origin, body);\n',
        replace:
          "      if (body.kind !== 'read-index') submit(replica, nowMs, origin, body);\n      else finish(replica, origin, body, { kind: 'ok', result: replica.applied });\n",
      },
    ],
    source: 'Raft dissertation 6.4',
    why: 'A leader that was replaced does not know what the next one has acknowledged.',
    needs: { options: { reads: 'follower' }, faults: ['partition', 'pause'] },
  },
  {
    ...shared,
    id: 'FR04',
    title: 'a read-index request has no timeout',
    class: 'L',
    breaks: ['requests-are-answered'],
    edits: [
      {
        file,
        find: '      if (deadlineMs > nowMs) return;\n',
        replace: '      if (deadlineMs < Number.POSITIVE_INFINITY) return;\n',
      },
    ],
    reach: 'sim',
    source: 'own',
    why: 'An answer that was lost is waited for until the node ends, and so are the reads that came with it.',
  },
];
