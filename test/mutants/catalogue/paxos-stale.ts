/** Multi-Paxos: stale, delayed, lost and duplicated messages. */

import type { Mutant } from '../mutant.ts';

export const paxosStale: readonly Mutant[] = [
  {
    id: 'P03o',
    title: 'a new leader omits its own pvalues in phase 1',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: '  role.promises.set(paxos.self, ownP1b(paxos, role.ballot, paxos.learner.slotOut));',
        replace:
          '  role.promises.set(paxos.self, { ...ownP1b(paxos, role.ballot, paxos.learner.slotOut), accepted: [] });',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'It adopts only the pvalues of other acceptors, although its own may be the only copy in the quorum.',
  },
  {
    id: 'P13o',
    title: 'counts acceptances from an older ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/leader.ts',
        find: "export function onP2b<C>(paxos: Paxos<C>, from: NodeId, message: MessageOf<'p2b', C>): void {\n  const { role } = paxos;\n  if (role.kind !== 'leader' || !sameBallot(role.ballot, message.ballot)) return;",
        replace:
          "export function onP2b<C>(paxos: Paxos<C>, from: NodeId, message: MessageOf<'p2b', C>): void {\n  const { role } = paxos;\n  if (role.kind !== 'leader') return;",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'The acceptor may have accepted a different command for the slot in that ballot. Needs responses that are delayed until the same node leads again.',
  },
  {
    id: 'P13p',
    title: 'counts promises for one of its earlier ballots',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: "  if (paxos.role.kind !== 'scouting' || !sameBallot(paxos.role.ballot, message.ballot)) return;",
        replace:
          "  if (paxos.role.kind !== 'scouting' || paxos.role.ballot.node !== message.ballot.node) return;",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'A promise for the previous ballot does not bind the acceptor in this one, and its pvalues are stale. Needs delayed responses and a second attempt at phase 1.',
  },
  {
    id: 'P40b',
    title: 'counts read responses from one of its earlier ballots',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/reads.ts',
        find: "  if (role.kind !== 'leader' || !sameBallot(role.ballot, message.ballot)) return;",
        replace:
          "  if (role.kind !== 'leader' || role.ballot.node !== message.ballot.node) return;",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Read rounds restart at 1 in every ballot, so a delayed response from an earlier ballot can match and supply a stale read index.',
  },
  {
    id: 'P09a',
    title: 'acknowledges a duplicate p2a before the original is durable',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/follower.ts',
        find: "    return higher ? paxos.out.persist({ kind: 'promise', ballot }) : paxos.out.lastSequence;",
        replace: "    return higher ? paxos.out.persist({ kind: 'promise', ballot }) : 0;",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'As R26a: an already accepted proposal is acknowledged immediately, while its write is still in flight. Needs retransmission or duplication, and a slow disk.',
  },
  {
    id: 'P09s',
    title: 'does not re-accept the same command in a higher ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I25'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/acceptor.ts',
        find: '      if (had === undefined || !sameBallot(had.ballot, ballot)) return true;\n      if (hashOf(had) === hashOf(proposal)) return false;',
        replace:
          '      if (had === undefined) return true;\n      if (hashOf(had) === hashOf(proposal)) return false;\n      if (!sameBallot(had.ballot, ballot)) return true;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'The pvalue keeps its old ballot, so a later leader prefers a command from an intermediate ballot to the chosen one.',
  },
  {
    id: 'P19m',
    title: 'a new leader starts at the lowest garbage-collection point in its quorum',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I29', 'I24'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: '  const gcSlot = Math.max(paxos.learner.slotOut, ...dropped);',
        replace: '  const gcSlot = Math.max(paxos.learner.slotOut, Math.min(...dropped));',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: "Slots that the most advanced acceptor has garbage-collected are treated as free. As P19, but on the leader's side.",
  },
  {
    id: 'P33c',
    title: 'derives the last slot from the number of pvalues, not from the highest one',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I25'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: '  const lastSlot = Math.max(gcSlot - 1, ...pvalues.keys());',
        replace: '  const lastSlot = gcSlot - 1 + pvalues.size;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Correct only without gaps. With a gap, the highest reported slots are skipped and assigned to other commands.',
  },
  {
    id: 'P31c',
    title: 'announces the number of decided slots as the decided prefix',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I29', 'I24'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/leader.ts',
        find: '  const decided = paxos.learner.slotOut;\n  const message',
        replace:
          '  const decided = Math.max(paxos.learner.slotOut, leader.slotIn - leader.commanders.size);\n  const message',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Slots are chosen out of order, so later decisions extend the announced prefix over an undecided slot.',
  },
  {
    id: 'P38d',
    title: 'recovery garbage-collects pvalues without restoring their decisions',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I9', 'I25'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/recovery.ts',
        find: '        decideUpTo(acceptor, learner, learnt, record.slotOut);',
        replace: '        acceptor.dropBelow(record.slotOut);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'After a restart, the node reports the slots below the decided marker as neither accepted nor decided.',
    needs: { faults: ['kill'] },
  },
  {
    id: 'P39c',
    title: 'catch-up skips no-ops and renumbers the remaining decisions',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I5'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/catch-up.ts',
        find: '    fresh.push(decision);\n    next += 1;',
        replace: '    fresh.push({ ...decision, slot: next });\n    next += 1;',
      },
      {
        file: 'src/builtin/consensus/paxos/catch-up.ts',
        find: '    if (decision.slot !== next || next >= learnEnd(paxos)) continue;',
        replace: '    if (decision.slot < next || next >= learnEnd(paxos)) continue;',
      },
      {
        file: 'src/builtin/consensus/paxos/catch-up.ts',
        find: 'from(firstUnsentSlot(paxos, from, message.fromSlot), mostTold);',
        replace:
          'from(firstUnsentSlot(paxos, from, message.fromSlot), mostTold).filter(({ command }) => command !== undefined);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Each omitted no-op shifts all later decisions by one slot.',
  },
  {
    id: 'P40d',
    title: 'read responses carry the highest decided slot, not the highest accepted one',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/reads.ts',
        find: '  const maxAccepted = highestAccepted(paxos);',
        replace: '  const maxAccepted = paxos.learner.slotOut - 1;',
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.5',
    workloads: ['register'],
    why: "The acceptors do not yet know that a write just acknowledged by a newer leader is decided, so a deposed leader's read misses it. Clients see this once in thousands of runs; the acceptor's trace shows it immediately.",
  },
  {
    id: 'P42',
    title: 'an acceptor ignores a lower ballot instead of preempting it',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/follower.ts',
        find: "    paxos.out.send(from, { kind: 'preempted', ballot: paxos.acceptor.ballot }, 0);\n    return false;",
        replace: '    return false;',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register'],
    why: "An acceptor that promised a ballot above the leader's follows no leader, and nodes in contact with the leader reject its campaigns. Needs a campaign interrupted right after its own promise: the plot `contest`.",
  },
  {
    id: 'P43',
    title: 'only a leader responds to catch-up requests',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/catch-up.ts',
        find: '  const commandsMax',
        replace: "  if (paxos.role.kind !== 'leader') return;\n  const commandsMax",
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register'],
    why: 'A new leader that missed decisions waits for them, steps down and is re-elected. The cluster recovers only by chance, later than a stable majority on a healthy network should.',
  },
];
