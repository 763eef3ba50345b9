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
    why: 'It learns of commits later than the leader, so the read misses a write that was just acknowledged.',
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
    why: 'The leader may have responded before the read arrived. Needs a delayed response, and a write that is acknowledged meanwhile.',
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
    why: 'A deposed leader does not know which writes its successor has acknowledged.',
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
    why: 'If the response is lost, the request and its reads stay pending until the node exits.',
  },
];
