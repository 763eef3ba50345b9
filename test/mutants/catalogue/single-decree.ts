/** Single-decree Paxos, with one instance per key. */

import type { Mutant } from '../mutant.ts';

const main = 'src/builtin/consensus/single-decree/single-decree.ts';
const proposer = 'src/builtin/consensus/single-decree/proposer.ts';
const learner = 'src/builtin/consensus/single-decree/learner.ts';
const recovery = 'src/builtin/consensus/single-decree/recovery.ts';
const replica = 'src/builtin/consensus/single-decree/replica.ts';

const common = {
  algorithm: 'single-decree',
  reach: 'real+sim',
  source: 'Paxos Made Simple',
  workloads: ['consensus'],
} as const;

export const singleDecreeMutants: readonly Mutant[] = [
  {
    ...common,
    id: 'T01',
    title: 'proposes its own value and ignores those in the promises',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: proposer,
        find: 'const value = found === undefined ? wanted.value : found.value;',
        replace: 'const value = wanted.value;',
      },
    ],
    why: 'A reported value may already be chosen, and the proposer gets a second value chosen.',
  },
  {
    ...common,
    id: 'T02',
    title: 'adopts the first reported value, not that of the highest ballot',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: proposer,
        find: 'if (best === undefined || compareBallots(accepted.ballot, best.ballot) > 0) {',
        replace: 'if (best === undefined) {',
      },
    ],
    why: 'Two values were accepted in different ballots, and only the later one can be chosen.',
  },
  {
    ...common,
    id: 'T03',
    title: 'a promise omits the accepted value',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: main,
        find: 'const reply = accepted === undefined ? promise : { ...promise, accepted };',
        replace: 'const reply = promise;',
      },
    ],
    why: 'The next proposer is free to propose its own value, and a second value is chosen.',
  },
  {
    ...common,
    id: 'T04',
    title: 'does not restore promises on recovery',
    class: 'B',
    breaks: ['I26', 'I24'],
    edits: [{ file: recovery, find: '        acceptor.promise(record.ballot);\n', replace: '' }],
    why: 'After a restart, the acceptor accepts from a preempted proposer that is unaware of the value chosen since.',
  },
  {
    ...common,
    id: 'T05',
    title: 'does not restore the accepted value on recovery',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: recovery,
        find: 'acceptor.accept(record.ballot, record.value);',
        replace: 'acceptor.promise(record.ballot);',
      },
    ],
    why: 'A restarted majority reports no accepted value, so the next proposer proposes its own.',
  },
  {
    ...common,
    id: 'T06',
    title: 'sends a promise before it is durable',
    class: 'B',
    breaks: ['I26', 'I24'],
    edits: [
      {
        file: main,
        find: 'node.out.send(from, reply, node.out.lastSequence);',
        replace: 'node.out.send(from, reply, 0);',
      },
    ],
    why: 'After a power loss right after the promise, the acceptor accepts an older ballot, whose proposer is unaware of the newer one.',
  },
  {
    ...common,
    id: 'T07',
    title: 'acknowledges an accept before it is durable',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: main,
        find: "node.out.send(from, { kind: 'accepted', ballot }, node.out.lastSequence);",
        replace: "node.out.send(from, { kind: 'accepted', ballot }, 0);",
      },
    ],
    why: 'A power loss right after the response erases the value from an acceptor in the quorum that chose it.',
  },
  {
    ...common,
    id: 'T08',
    title: 'counts promises of other ballots',
    class: 'B',
    breaks: ['I23', 'I25', 'I24'],
    edits: [
      {
        file: proposer,
        find: '  if (!sameBallot(node.proposer.ballot, message.ballot)) return;\n  countPromise',
        replace: '  countPromise',
      },
    ],
    why: 'A delayed promise for an earlier ballot of the same proposer does not exclude the ballots between that one and the current one.',
  },
  {
    ...common,
    id: 'T09',
    title: 'counts acceptances of other ballots',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: proposer,
        find: 'if (sameBallot(node.proposer.ballot, message.ballot)) countAccepted(node, from);',
        replace: 'countAccepted(node, from);',
      },
    ],
    why: 'Acceptances from two different ballots do not form a majority for either.',
  },
  {
    ...common,
    id: 'T10',
    title: 'counts its own acceptance before it is durable',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: proposer,
        find: 'accepted: new Set(), ownSequence',
        replace: 'accepted: new Set([node.self]), ownSequence',
      },
    ],
    needs: { faults: ['power-loss'] },
    why: 'The proposer loses power after announcing the value as chosen, and restarts without it.',
  },
  {
    ...common,
    id: 'T11',
    title: 'treats half of an even-sized cluster as a majority',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: main,
        find: 'quorum: majorityOf(config.members.length),',
        replace: 'quorum: Math.ceil(config.members.length / 2),',
      },
    ],
    needs: { nodes: [4, 2] },
    why: 'With four nodes two pairs choose two values.',
  },
  {
    ...common,
    id: 'T12',
    title: 'treats a value as chosen after a single acceptance',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: learner,
        find: 'if (proposer.accepted.size < node.quorum) return;',
        replace: 'if (proposer.accepted.size < 1) return;',
      },
    ],
    why: 'The next majority need not include that acceptor.',
  },
  {
    ...common,
    id: 'T13',
    title: 'sends a prepare before its own promise is durable',
    class: 'B',
    breaks: ['I27', 'I24'],
    edits: [
      {
        file: proposer,
        find: "broadcast(node, { kind: 'prepare', ballot }, ownSequence);",
        replace: "broadcast(node, { kind: 'prepare', ballot }, 0);",
      },
    ],
    needs: { faults: ['power-loss'] },
    why: 'After a power loss, the node reuses the ballot for a different value.',
  },
  {
    ...common,
    id: 'T14',
    title: 'waits only for the first record of a key to be durable',
    class: 'B',
    breaks: ['I26', 'I25', 'I24'],
    edits: [
      {
        file: replica,
        find: 'return known[local - 1] ?? broken',
        replace: 'return known[0] ?? broken',
      },
    ],
    source: 'own',
    why: 'Every later promise and acceptance is sent before it is durable.',
  },
  {
    ...common,
    id: 'T15',
    title: 'never retransmits to acceptors',
    class: 'L',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: proposer,
        find: '  if (node.nowMs - proposer.sentMs < node.config.retransmitMs) return;',
        replace: '  if (node.config.retransmitMs > 0) return;',
      },
    ],
    source: 'own',
    why: 'Lost requests get no response, and the client waits forever.',
  },
  {
    ...common,
    id: 'T16',
    title: 'does not retry when preempted',
    class: 'L',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: proposer,
        find: '    if (node.nowMs >= proposer.untilMs) prepare(node, 1);\n',
        replace: '',
      },
    ],
    source: 'own',
    why: 'If the preempting proposer crashes, no value is ever chosen.',
  },
];
