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
    why: 'It heeds what others tell and forgets what it accepted itself, which may be the only copy within its majority.',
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
    why: 'The slot is the same, the ballot is not: what an acceptor holds for it may be another command. Answers held back until the leader leads again.',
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
    why: 'A promise for its last attempt binds nobody in this one, and tells what was accepted by then. Late answers and a second attempt.',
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
    why: 'Rounds of questions count from 1 in every ballot: a late answer of an earlier ballot says what was accepted long before the read.',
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
    why: 'As R26a: a proposal that was accepted before is acknowledged at once, while its first write is under way. Retransmission or duplicates, and a slow disk.',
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
    why: 'The command stays with its old ballot, so a later leader takes a command of a ballot in between for newer than the chosen one.',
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
    why: 'Slots that the fastest of the majority had forgotten are taken for free. As P19, at the other end.',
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
    why: 'Right as long as there is no hole below: then the last slots found are left out and given to other commands.',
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
    why: 'Slots are chosen out of order: while one is open, those behind it make up the number.',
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
    why: 'After a restart it neither tells what it accepted below the mark nor that it knows it to be decided.',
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
    why: 'Catch-up that leaves no-ops out shifts everything behind them by one.',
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
    why: 'What a newer leader has just had accepted and answered is not known to be decided there yet: a leader that was replaced reads without it. Clients see it once in thousands of runs, the acceptor itself says it at once.',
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
    why: 'Who promised more than the leader knows of follows nobody, and its own campaigns are not welcome where the leader is heard. A campaign that was cut short right after its own promise: the plot `contest`.',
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
    why: 'A new leader that missed decisions waits for somebody to tell them, gives up and is elected again. Served in the end by luck; on a good network a calm majority has no time for that.',
  },
];
