/** The table's three topologies and its algorithm variants, with their published outcomes. */

import type { OutcomeKind } from '#src/batch/papers/outcome';

export interface Graph {
  readonly name: string;
  /** The schedule, below `examples/schedules/`. */
  readonly file: string;
  readonly nodes: number;
  /** When the last link is cut, ms. */
  readonly cutMs: number;
  /** The node that must be leader by then. Omitted if the schedule targets roles. */
  readonly leader?: string;
}

export const graphs: readonly Graph[] = [
  { name: 'quorum-loss', file: 'partial-quorum-loss.json', nodes: 5, cutMs: 3000, leader: 'n1' },
  {
    name: 'constrained election',
    file: 'partial-constrained-election.json',
    nodes: 5,
    cutMs: 3150,
    leader: 'n1',
  },
  { name: 'chained', file: 'partial-chained.json', nodes: 3, cutMs: 3000 },
];

export interface Subject {
  readonly name: string;
  readonly system: 'raft' | 'paxos' | 'omni-paxos' | 'viewstamped' | 'caspaxos';
  readonly options: Readonly<Record<string, boolean>>;
  /** If set, any node serves as a schedule's follower target. */
  readonly isLeaderless?: true;
  /** The paper's outcome for the equivalent protocol, by topology, if it measured one. */
  readonly published?: Readonly<Record<string, OutcomeKind>>;
}

/**
 * Ng, Haridi and Carbone, Omni-Paxos: Breaking the Barriers of Partial Connectivity (EuroSys 2023),
 * section 7.2 and the artifact. According to the artifact, only Multi-Paxos fails in the chained
 * topology.
 */
const publishedRaft = {
  'quorum-loss': 'recovered',
  'constrained election': 'deadlocked',
  chained: 'recovered',
} as const;

export const subjects: readonly Subject[] = [
  {
    name: 'Raft',
    system: 'raft',
    options: { preVote: false, checkQuorum: false },
    published: publishedRaft,
  },
  { name: 'Raft + PreVote', system: 'raft', options: { preVote: true, checkQuorum: false } },
  { name: 'Raft + CheckQuorum', system: 'raft', options: { preVote: false, checkQuorum: true } },
  {
    name: 'Raft + PreVote + CheckQuorum',
    system: 'raft',
    options: { preVote: true, checkQuorum: true },
    published: publishedRaft,
  },
  {
    name: 'Multi-Paxos',
    system: 'paxos',
    options: { canvass: false, checkQuorum: false },
    published: {
      'quorum-loss': 'deadlocked',
      'constrained election': 'recovered',
      chained: 'livelocked',
    },
  },
  {
    name: 'Multi-Paxos + canvass',
    system: 'paxos',
    options: { canvass: true, checkQuorum: false },
  },
  {
    name: 'Multi-Paxos + CheckQuorum',
    system: 'paxos',
    options: { canvass: false, checkQuorum: true },
  },
  {
    name: 'Multi-Paxos + canvass + CheckQuorum',
    system: 'paxos',
    options: { canvass: true, checkQuorum: true },
  },
  {
    name: 'Omni-Paxos',
    system: 'omni-paxos',
    options: {},
    published: {
      'quorum-loss': 'recovered',
      'constrained election': 'recovered',
      chained: 'recovered',
    },
  },
  {
    name: 'Viewstamped Replication',
    system: 'viewstamped',
    options: {},
    published: {
      'quorum-loss': 'deadlocked',
      'constrained election': 'deadlocked',
      chained: 'recovered',
    },
  },
  { name: 'CASPaxos', system: 'caspaxos', options: {}, isLeaderless: true },
];
