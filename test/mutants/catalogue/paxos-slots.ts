/** Multi-Paxos: phase 2, decisions, catch-up, recovery and reads. */

import type { Mutant } from '../mutant.ts';

const acceptor = 'src/builtin/consensus/paxos/acceptor.ts';
const catchUp = 'src/builtin/consensus/paxos/catch-up.ts';
const follower = 'src/builtin/consensus/paxos/follower.ts';
const leader = 'src/builtin/consensus/paxos/leader.ts';
const paxos = 'src/builtin/consensus/paxos/paxos.ts';
const reads = 'src/builtin/consensus/paxos/reads.ts';
const recovery = 'src/builtin/consensus/paxos/recovery.ts';

export const paxosSlots: readonly Mutant[] = [
  {
    id: 'P02',
    title: 'decides one acceptor short of a quorum',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: leader,
        find: '    if (!commander.quorum.isReachedBy(commander.acks)) continue;',
        replace: '    if (2 * commander.acks.size < paxos.peers.length) continue;',
      },
    ],
    reach: 'real+sim',
    source: 'paxosmmc PR#11; dslabs BadProposer',
    workloads: ['register', 'append'],
    why: '`2 * acks >= n - 1`: with three nodes the leader decides alone. Isolate or kill it right after a response.',
  },
  {
    id: 'P09',
    title: 'sends p2b before the acceptance is durable',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: follower,
        find: "  paxos.out.send(from, { kind: 'p2b', ballot: message.ballot, slots }, sequence);",
        replace:
          "  paxos.out.send(from, { kind: 'p2b', ballot: message.ballot, slots }, Math.min(0, sequence));",
      },
    ],
    reach: 'sim',
    source: 'PMMC 4.3',
    workloads: ['register', 'append'],
    why: 'A power loss on a majority right after an acknowledged write erases it. Needs slow disks.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'P09l',
    title: 'a leader counts its own acceptance before it is durable',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I9', 'I10', 'I30'],
    edits: [
      {
        file: leader,
        find: '  paxos.unsynced.push({ sequence, ballot: leader.ballot, slots });',
        replace: `  paxos.unsynced.push({ sequence, ballot: leader.ballot, slots });
  countAccepted(paxos, leader, paxos.self, slots);`,
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'With three nodes, a slot is decided while it is durable on only one follower. Needs a power loss on the leader, then phase 1 without that follower.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'P13b',
    title: 'counts acceptances per message instead of per acceptor',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: leader,
        find: '    commander.acks.add(by);',
        replace: '    commander.acks.add(commander.acks.has(by) ? by + "#" : by);',
      },
      {
        file: leader,
        find: '    if (!commander.quorum.isReachedBy(commander.acks)) continue;',
        replace: '    if (2 * commander.acks.size <= paxos.config.members.length) continue;',
      },
      {
        file: leader,
        find: 'quorum: [...commander.acks] });',
        replace: "quorum: [...commander.acks].map((key) => key.split('#')[0] ?? key) });",
      },
    ],
    reach: 'real+sim',
    source: 'dslabs',
    workloads: ['register', 'append'],
    why: 'A duplicated or retransmitted p2b makes one acceptor count twice. Needs duplication, or retransmission to a slow acceptor while the others are isolated.',
    needs: { nodes: [5, 3] },
  },
  {
    id: 'P15',
    title: 'proposes a second command in a slot that is still in flight',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I27', 'I24'],
    edits: [
      {
        file: leader,
        find: '    const slot = leader.slotIn;\n    paxos.requests.set(slot, request);',
        replace:
          '    leader.slotIn = Math.max(paxos.learner.slotOut, leader.slotIn - 1);\n    const slot = leader.slotIn;\n    paxos.requests.set(slot, request);',
      },
      {
        file: acceptor,
        find: '      // The leader proposed two commands for one ballot and slot (A4).\n      return broken(',
        replace: '      if (this.#ballot.round > 0) return true;\n      return broken(',
      },
    ],
    reach: 'real+sim',
    source: 'PMMC L1',
    workloads: ['append', 'register'],
    why: 'Two commanders for one ballot and slot: acceptances of the first command count for the second. Concurrent clients are enough.',
  },
  {
    id: 'P28',
    title: 'determines the read index one acceptor short of a quorum',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: "  if (!paxos.learner.configurations.isQuorumOfAll('elect', answered)) return;",
        replace: '  if (answered.size < Math.floor((paxos.peers.length + 1) / 2)) return;',
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.5',
    workloads: ['register'],
    why: 'With three nodes the leader consults only itself, so a leader that is unaware of being preempted serves stale reads.',
    needs: { faults: ['partition', 'pause'] },
  },
  {
    id: 'P28f',
    title: 'does not fill the slots up to the read index with no-ops',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['I31'],
    edits: [
      { file: reads, find: '  leader.dueEnd = Math.max(leader.dueEnd, slot + 1);\n', replace: '' },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.5',
    workloads: ['register'],
    why: 'An acceptor outside the phase 1 quorum accepted a slot from an earlier leader, unknown to the new one. Reads block on that slot until a write fills it.',
  },
  {
    id: 'P31d',
    title: 'a follower treats a pvalue of any ballot as the decision',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I24', 'I5'],
    edits: [
      {
        file: follower,
        find: '    if (pvalue === undefined || !sameBallot(pvalue.ballot, ballot)) return;',
        replace: '    if (pvalue === undefined) return;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: '"Decided below x" applies only to pvalues of the sender\'s ballot. A follower that holds a stale pvalue from another leader in that slot applies it.',
  },
  {
    id: 'P31l',
    title: 'a leader learns decisions from other nodes for slots in which it proposed',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['I24', 'I5'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/core.ts',
        find: "  role.kind === 'leader' ? role.gcSlot : Number.POSITIVE_INFINITY;",
        replace: "  role.kind === 'leader' && role.gcSlot < 0 ? 0 : Number.POSITIVE_INFINITY;",
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'A leader that is unaware of being preempted learns its successor\'s decisions and announces "decided below x" in its own ballot, in which its followers accepted different commands.',
  },
  {
    id: 'P33n',
    title: 'a new leader does not fill gaps with no-ops',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['I31'],
    edits: [
      {
        file: leader,
        find: '    due.push(pvalue === undefined ? { slot } : proposalOf(pvalue));',
        replace: '    if (pvalue !== undefined) due.push(proposalOf(pvalue));',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A slot with no pvalue in the phase 1 quorum, below one that has a pvalue, stays undecided and blocks all later slots. Needs several slots in flight to different acceptors, then a leader change.',
  },
  {
    id: 'P37',
    title: 'never retransmits p2a',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['I31'],
    edits: [{ file: leader, find: '  retransmit(paxos, leader);\n  if', replace: '  if' }],
    reach: 'real+sim',
    source: 'PMMC assumes reliable links',
    workloads: ['register'],
    why: 'A proposal that both followers missed stays undecided until the leader changes, and blocks later commands. Once the window is full, the cluster stalls.',
  },
  {
    id: 'P37s',
    title: 'never retransmits p1a',
    class: 'P',
    algorithm: 'paxos',
    breaks: ['I31'],
    edits: [{ file: paxos, find: '  retransmitScout(paxos);\n', replace: '' }],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A lost p1a or p1b makes phase 1 time out and restart: elections are slower, but complete.',
  },
  {
    id: 'P37g',
    title: 'followers do not request missed decisions',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['I31'],
    edits: [
      {
        file: catchUp,
        find: '  if (paxos.learner.slotOut >= decided || paxos.nowMs < paxos.nextLearnMs) return;',
        replace: '  if (paxos.learner.slotOut >= 0 || decided > paxos.nextLearnMs) return;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A lagging replica never catches up. This shows when it must lead, or when the replicas are checked for convergence.',
  },
  {
    id: 'P39r',
    title: 'recovery prefers an accepted pvalue to the learnt decision',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I5', 'I24'],
    edits: [
      {
        file: recovery,
        find: '    const known = learnt.get(slot);',
        replace: '    const known = accepted === undefined ? learnt.get(slot) : undefined;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'A node that accepted one command and later learnt that another was decided applies the first after a restart. Needs a preempted proposal, catch-up, then a restart.',
    needs: { faults: ['kill', 'partition'] },
  },
  {
    id: 'P39p',
    title: 'does not persist decisions learnt during catch-up',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I5', 'I24'],
    edits: [
      {
        file: catchUp,
        find: "  paxos.out.persist({ kind: 'learned', decisions: fresh });\n",
        replace: '',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'The "decided up to x" marker is persisted with the next record, and covers slots for which the log holds a different command or none. The node fails to start, or recovers the wrong state.',
    needs: { faults: ['kill', 'partition'] },
  },
  {
    id: 'P40o',
    title: 'counts responses from an earlier read round',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '  if (open === undefined || role.reads.round !== message.round) return;',
        replace: '  if (open === undefined || role.reads.round < message.round) return;',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register'],
    why: 'A delayed response reports the highest accepted slot as of some time before the read began. Needs three or more nodes, delayed responses and another leader in between.',
  },
  {
    id: 'P40j',
    title: 'a read joins a read round that is already in flight',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '  role.reads.waiting.push(request);\n  role.reads.pending += 1;',
        replace: `  if (role.reads.open === undefined) role.reads.waiting.push(request);
  else role.reads.open = { ...role.reads.open, requests: [...role.reads.open.requests, request] };
  role.reads.pending += 1;`,
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'The acceptors may have responded before a write that another leader acknowledged before this read. Needs slow links and a deposed leader.',
  },
  {
    id: 'P41a',
    title: 'the read index ignores accepted but undecided slots on all nodes',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '  Math.max(paxos.acceptor.maxSlot, paxos.learner.slotOut - 1);',
        replace: '  paxos.learner.slotOut - 1;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'Acceptors report their highest decided slot instead of their highest accepted one. A write that another leader acknowledged is chosen, but no acceptor in the read quorum need know that.',
  },
];
