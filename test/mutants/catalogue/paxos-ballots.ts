/** Multi-Paxos phase 1: ballots, promises and the adoption of accepted values. */

import type { Mutant } from '../mutant.ts';

const acceptor = 'src/builtin/consensus/paxos/acceptor.ts';
const ballot = 'src/builtin/consensus/paxos/ballot.ts';
const core = 'src/builtin/consensus/paxos/core.ts';
const follower = 'src/builtin/consensus/paxos/follower.ts';
const leader = 'src/builtin/consensus/paxos/leader.ts';
const recovery = 'src/builtin/consensus/paxos/recovery.ts';
const scout = 'src/builtin/consensus/paxos/scout.ts';

const promises = "  if (!paxos.learner.configurations.isQuorumOfAll('elect', quorum)) return;";

/**
 * A leader keeps collecting missing promises before it proposes. That check must be weakened too,
 * or it masks the bug.
 */
const laterPromises = (isEnough: string): Mutant['edits'] => [
  {
    file: 'src/builtin/consensus/paxos/change.ts',
    find: '    ({ quorums }) => !quorums.elect.isReachedBy(leader.promised),\n',
    replace: `    () => !(${isEnough}),\n`,
  },
  {
    file: 'src/builtin/consensus/paxos/change.ts',
    find: 'all.find(({ quorums }) => !quorums.elect.isReachedBy(leader.promised));',
    replace: `all.find(() => !(${isEnough}));`,
  },
];
const higher =
  '      if (known === undefined || compareBallots(pvalue.ballot, known.ballot) > 0) {';
const told = "  return { kind: 'p1b', ballot, accepted, gcSlot };";

export const paxosBallots: readonly Mutant[] = [
  {
    id: 'P01',
    title: 'completes phase 1 after the first promise',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: scout,
        find: promises,
        replace: '  if (quorum.size < 1) return;',
      },
      ...laterPromises('leader.promised.size >= 1'),
    ],
    reach: 'real+sim',
    source: 'paxosmmc state-reduction/scout.py',
    workloads: ['register', 'append'],
    why: 'One promise, possibly its own, does not reveal what a majority accepted, so the new leader overwrites chosen commands. Any leader change with commands in flight exposes it.',
  },
  {
    id: 'P03',
    title: 'a promise omits the accepted pvalues',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: scout,
        find: told,
        replace: "  return { kind: 'p1b', ballot, accepted: accepted.slice(0, 0), gcSlot };",
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 2.2',
    workloads: ['register', 'append'],
    why: 'A chosen command that the new leader does not know to be decided is replaced by another or by a no-op. Needs a leader failure right after a response.',
  },
  {
    id: 'P04',
    title: 'adopts the pvalue with the lowest ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: scout,
        find: higher,
        replace:
          '      if (known === undefined || compareBallots(pvalue.ballot, known.ballot) < 0) {',
      },
    ],
    reach: 'real+sim',
    source: 'omnipaxos 974b7ff, b67716a',
    workloads: ['register', 'append'],
    why: 'Needs two acceptors that report different commands for one slot, which takes three ballots and partial acceptances.',
  },
  {
    id: 'P04f',
    title: 'adopts the pvalue in the first promise, not that of the highest ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: scout,
        find: higher,
        replace:
          '      if (known === undefined || compareBallots(pvalue.ballot, pvalue.ballot) > 0) {',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'As P04, but correct whenever the acceptor with the higher ballot responds first.',
  },
  {
    id: 'P06',
    title: 'accepts proposals below its promised ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I26', 'I24'],
    edits: [
      {
        file: follower,
        find: `export function onP2a<C>(paxos: Paxos<C>, from: NodeId, message: MessageOf<'p2a', C>): void {
  if (!follow(paxos, from, message.ballot)) return;`,
        replace: `export function onP2a<C>(paxos: Paxos<C>, from: NodeId, message: MessageOf<'p2a', C>): void {
  if (compareBallots(message.ballot, paxos.acceptor.ballot) >= 0) follow(paxos, from, message.ballot);`,
      },
      {
        file: acceptor,
        find: '    if (!sameBallot(ballot, this.#ballot)) {',
        replace: '    if (compareBallots(ballot, this.#ballot) > 0) {',
      },
      {
        file: recovery,
        find: "import { sameBallot } from './ballot.ts';",
        replace: "import { compareBallots } from './ballot.ts';",
      },
      {
        file: recovery,
        find: '        if (!sameBallot(record.ballot, acceptor.ballot)) acceptor.promise(record.ballot);',
        replace:
          '        if (compareBallots(record.ballot, acceptor.ballot) > 0) acceptor.promise(record.ballot);',
      },
    ],
    reach: 'real+sim',
    source: 'paxosmmc state-reduction/acceptor.py',
    workloads: ['register', 'append'],
    why: 'A deposed leader still gets a majority for its command in a slot where another was chosen. Needs a stale p2a after a leader change: delays, pauses or one-way partitions.',
  },
  {
    id: 'P08',
    title: 'does not persist promises',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I26', 'I9'],
    edits: [
      {
        file: core,
        find: "  return paxos.out.persist({ kind: 'promise', ballot });",
        replace: '  return paxos.out.lastSequence;',
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.3; epaxos#28',
    workloads: ['register', 'append'],
    why: 'A restarted acceptor accepts a ballot that it had promised to reject. Needs a restart between promise and acceptance, while an old leader is still sending.',
    needs: { faults: ['kill'] },
  },
  {
    id: 'P08a',
    title: 'sends a promise before it is durable',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['I9', 'I26'],
    edits: [
      {
        file: scout,
        find: '  paxos.out.send(from, ownP1b(paxos, message.ballot, message.fromSlot), paxos.out.lastSequence);',
        replace: '  paxos.out.send(from, ownP1b(paxos, message.ballot, message.fromSlot), 0);',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'As P08, but clients see it only after a power loss during that disk write. The trace shows it immediately.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'P10',
    title: 'a leader may reuse a ballot after a restart',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I27', 'I9'],
    edits: [
      {
        file: scout,
        find: '  retransmitMs,\n  traceAdopted,\n} from',
        replace: '  retransmitMs,\n  takeOn,\n  traceAdopted,\n} from',
      },
      {
        file: scout,
        find: '  const ownPromise = promise(paxos, ballot);',
        replace: '  takeOn(paxos, ballot);\n  const ownPromise = paxos.out.lastSequence;',
      },
    ],
    reach: 'real+sim',
    source: 'phxpaxos#145',
    workloads: ['register', 'append'],
    why: 'Its own promise is never persisted, so a scout that crashes early reuses its ballot while proposals of its previous incarnation are in flight: two commands for one ballot and slot.',
    needs: { faults: ['kill'] },
  },
  {
    id: 'P11',
    title: 'two nodes may lead in one ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I27', 'I1'],
    edits: [
      {
        file: ballot,
        find: '  if (a.node === b.node) return 0;\n  return a.node < b.node ? -1 : 1;',
        replace: '  return 0;',
      },
      {
        file: scout,
        find: '  return ownRound(least, configurations.numberOf(paxos.self), configurations.founders);',
        replace: '  return configurations.founders < 0 ? ownRound(0, 0, 0) : least;',
      },
    ],
    reach: 'real+sim',
    source: 'single-decree implementations with bare integers',
    workloads: ['register', 'append'],
    why: 'Two concurrent scouts choose the same round, and acceptors cannot distinguish their ballots. Needs duelling candidates.',
  },
  {
    id: 'P13',
    title: 'counts promises per message instead of per acceptor',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: scout,
        find: '  paxos.role.promises.set(from, message);',
        // biome-ignore lint/suspicious/noTemplateCurlyInString: source text.
        replace: '  paxos.role.promises.set(`${from}#${paxos.role.promises.size}`, message);',
      },
      {
        file: scout,
        find: '  const quorum = new Set(role.promises.keys());',
        replace:
          "  const quorum = new Set([...role.promises.keys()].map((key) => key.split('#')[0] ?? key));",
      },
      {
        file: scout,
        find: promises,
        replace: '  if (2 * role.promises.size <= paxos.config.members.length) return;',
      },
    ],
    reach: 'real+sim',
    source: 'dslabs',
    workloads: ['register', 'append'],
    why: 'A duplicated p1b or a retransmitted p1a makes one acceptor count twice. Loss and slow disks cause retransmission even without duplication.',
  },
  {
    id: 'P17',
    title: 'a stale preemption lowers the highest known ballot',
    class: 'W',
    algorithm: 'paxos',
    breaks: ["I8'"],
    edits: [
      {
        file: follower,
        find: '  paxos.highestRound = Math.max(paxos.highestRound, by.round);\n  const { role } = paxos;',
        replace: '  paxos.highestRound = by.round;\n  const { role } = paxos;',
      },
      {
        file: scout,
        find: '  const least = Math.max(paxos.highestRound, paxos.acceptor.ballot.round) + 1;',
        replace: '  const least = paxos.highestRound + 1;',
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 2.2 misread',
    workloads: ['register'],
    why: "A preemption that arrives one leader change late makes the next scout start below the node's own promise. The acceptor detects this and crashes the node.",
  },
  {
    id: 'P19',
    title: 'a promise does not report which slots were garbage-collected',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I24', 'I5'],
    edits: [
      {
        file: scout,
        find: told,
        replace: "  return { kind: 'p1b', ballot, accepted, gcSlot: Math.min(1, gcSlot) };",
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.2; scylla#6149',
    workloads: ['register', 'append'],
    why: 'Acceptors keep only undecided slots, so a lagging leader treats the missing slots as free and decides them again. Isolate a follower, decide commands, then make it leader.',
  },
  {
    id: 'P18g',
    title: 'a promise omits the first slot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: scout,
        find: '  const accepted = paxos.acceptor.acceptedFrom(Math.max(fromSlot, gcSlot));',
        replace: '  const accepted = paxos.acceptor.acceptedFrom(Math.max(fromSlot, gcSlot) + 1);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Off by one: the oldest undecided slot is omitted, which is the one most likely to be chosen already.',
  },
  {
    id: 'P20l',
    title: 'a new leader ignores decisions learnt during phase 1',
    class: 'W',
    algorithm: 'paxos',
    breaks: ['I24', 'I25'],
    edits: [
      {
        file: scout,
        find: '  const gcSlot = Math.max(paxos.learner.slotOut, ...dropped);',
        replace: '  const gcSlot = Math.max(...dropped);',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Slots learnt between its p1a and the adoption of its ballot are re-proposed from stale pvalues. Needs catch-up during phase 1 and delayed promises.',
  },
  {
    id: 'P26',
    title: 'phase 1 and phase 2 quorums need not intersect',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: scout,
        find: promises,
        replace:
          '  if (quorum.size < Math.max(1, Math.floor(paxos.config.members.length / 2))) return;',
      },
      ...laterPromises(
        'leader.promised.size >= Math.max(1, Math.floor(paxos.config.members.length / 2))',
      ),
    ],
    reach: 'real+sim',
    source: 'scylla#6139; omnipaxos docs on flexible quorums',
    workloads: ['register', 'append'],
    why: "Q1 + Q2 = N: a scout's quorum may consist of acceptors that never saw the chosen command.",
  },
  {
    id: 'P29q',
    title: 'treats half of an even-sized cluster as a majority',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I23', 'I24', 'I30'],
    edits: [
      {
        file: 'packages/core/quorum.ts',
        find: '    this.#members = needed(members.length);',
        replace: '    this.#members = Math.ceil(members.length / 2);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'With four nodes partitioned into pairs, each pair decides.',
    needs: { nodes: [4, 2, 6], faults: ['partition'] },
  },
  {
    id: 'P30',
    title: 'leader and acceptor of a node share one ballot',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I27', 'I25', 'I24'],
    edits: [
      {
        file: scout,
        find: '  if (compareBallots(message.ballot, paxos.acceptor.ballot) > 0) deferTo(paxos, message.ballot);\n',
        replace: '',
      },
      {
        file: leader,
        find: '  const sequence = accept(paxos, leader.ballot, proposals);',
        replace: '  const sequence = accept(paxos, paxos.acceptor.ballot, proposals);',
      },
      {
        file: leader,
        find: "    paxos.out.send(node, { kind: 'p2a', ballot: leader.ballot, proposals, decided }, 0);",
        replace:
          "    paxos.out.send(node, { kind: 'p2a', ballot: paxos.acceptor.ballot, proposals, decided }, 0);",
      },
      {
        file: leader,
        find: `export function onP2b<C>(paxos: Paxos<C>, from: NodeId, message: MessageOf<'p2b', C>): void {
  const { role } = paxos;
  if (role.kind !== 'leader' || !sameBallot(role.ballot, message.ballot)) return;`,
        replace: `export function onP2b<C>(paxos: Paxos<C>, from: NodeId, message: MessageOf<'p2b', C>): void {
  const { role } = paxos;
  if (role.kind !== 'leader' || !sameBallot(paxos.acceptor.ballot, message.ballot)) return;`,
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.4',
    workloads: ['register', 'append'],
    why: "A leader whose own acceptor promises a rival's ballot keeps proposing, now in that ballot: two commands for one ballot and slot.",
  },
  {
    id: 'P35',
    title: 'a preempted leader retries without backoff',
    class: 'L',
    algorithm: 'paxos',
    breaks: ['I31'],
    edits: [
      {
        file: core,
        find: '  paxos.backoff = Math.min(backoffMax, paxos.backoff * 1.5);',
        replace: '  paxos.backoff = Math.min(backoffMax, paxos.backoff);',
      },
      {
        file: follower,
        find: "  becomeFollower(paxos, 'higher-term');\n  resetElectionTimer(paxos);\n}",
        replace:
          "  becomeFollower(paxos, 'higher-term');\n  paxos.electionDeadlineMs = paxos.nowMs;\n}",
      },
      {
        file: scout,
        find: "  if (paxos.role.kind === 'canvassing') becomeFollower(paxos, undefined);\n  resetElectionTimer(paxos);",
        replace: "  if (paxos.role.kind === 'canvassing') becomeFollower(paxos, undefined);",
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 3',
    workloads: ['register'],
    why: 'Two candidates preempt each other forever when the message delay is close to their retry interval. Canvassing masks this unless it is disabled or heartbeats are lost.',
    needs: { options: { canvass: false } },
  },
  {
    id: 'P38p',
    title: 'does not restore its promise on recovery',
    class: 'B',
    algorithm: 'paxos',
    breaks: ['I26', 'I9'],
    edits: [
      {
        file: recovery,
        find: '        acceptor.promise(record.ballot);\n        break;\n      case',
        replace: '        break;\n      case',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'Only ballots with an accepted pvalue survive a restart. As P08, but on the recovery path; a scout may also reuse its ballot.',
    needs: { faults: ['kill'] },
  },
];
