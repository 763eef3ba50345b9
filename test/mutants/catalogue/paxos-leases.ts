/** Multi-Paxos: lease reads. */

import type { Mutant } from '../mutant.ts';

const leases = 'src/builtin/consensus/paxos/leases.ts';
const shared = {
  algorithm: 'paxos',
  breaks: ['I18', 'I17'],
  reach: 'real+sim',
  source: 'own',
  workloads: ['register', 'append'],
} as const;
const needs = { options: { reads: 'lease' }, faults: ['partition'] } as const;

export const paxosLeases: readonly Mutant[] = [
  {
    ...shared,
    id: 'P60',
    title: 'a lease starts when the heartbeat is acknowledged, not when it is sent',
    class: 'B',
    edits: [
      {
        file: leases,
        find: '    lease.untilMs = oldest.atMs + lengthMs;',
        replace: '    lease.untilMs = paxos.nowMs + lengthMs;',
      },
    ],
    source: 'openraft leader-lease.md',
    why: 'Acceptors time the lease from their receipt of the heartbeat, which may be long before their responses arrive.',
    needs,
  },
  {
    ...shared,
    id: 'P61',
    title: 'a lease lasts a full election timeout, with no margin for clock drift',
    class: 'B',
    edits: [
      {
        file: leases,
        find: '  const lengthMs = paxos.config.timing.electionTimeoutMs * (1 - paxos.options.maxClockDrift);',
        replace: '  const lengthMs = paxos.config.timing.electionTimeoutMs;',
      },
    ],
    why: 'A leader whose clock is slow, but within the drift bound, still serves reads after the acceptors have promised another ballot.',
    needs: { options: { reads: 'lease', maxClockDrift: 0.7 }, faults: ['clock', 'partition'] },
  },
  {
    ...shared,
    id: 'P62',
    title: 'an acceptor promises another ballot during a lease that it granted',
    class: 'B',
    edits: [
      {
        file: 'src/builtin/consensus/paxos/scout.ts',
        find: '  if (isGrantedToOther(paxos, message)) {',
        replace: '  if (isGrantedToOther(paxos, message) && message.ballot.round < 0) {',
      },
    ],
    why: "A candidate that misses the leader's heartbeats completes phase 1 before the lease expires. Needs one-way partitions, with canvassing disabled.",
    needs: { options: { reads: 'lease', canvass: false }, faults: ['partition'] },
  },
  {
    ...shared,
    id: 'P63',
    title: 'a restarted acceptor does not wait for a lease that it may have granted to expire',
    class: 'W',
    edits: [
      {
        file: 'src/builtin/consensus/paxos/paxos.ts',
        find: "options.reads === 'lease' ? { ballot: undefined, atMs: nowMs } : undefined,",
        replace: "options.reads === 'lease' ? { ballot: undefined, atMs: -1e9 } : undefined,",
      },
    ],
    why: "It grants a lease, restarts, and promises a candidate's ballot while the leader still serves reads.",
    needs: { options: { reads: 'lease', canvass: false }, faults: ['partition', 'kill'] },
  },
  {
    ...shared,
    id: 'P64',
    title: 'an acceptor follows a leader with a higher ballot during a lease that it granted',
    class: 'W',
    edits: [
      {
        file: 'src/builtin/consensus/paxos/follower.ts',
        find: '  if (isGrantedToOther(paxos, { ballot })) return false;\n',
        replace: '',
      },
    ],
    why: 'Old members that missed a reconfiguration elect a leader of their own. The new members follow it, then send it promises for the slots of their configuration.',
    needs: { options: { reads: 'lease' }, faults: ['partition', 'membership'] },
  },
  {
    ...shared,
    id: 'P65',
    title: 'serves lease reads after starting a leadership transfer',
    class: 'W',
    breaks: ['I37', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/hand-over.ts',
        find: '  disableLease(paxos, leader);\n',
        replace: '',
      },
    ],
    source: 'tikv#1593, etcd#12704',
    why: "Acceptors promise the transfer target's ballot immediately, regardless of the lease.",
    needs: { options: { reads: 'lease' }, faults: ['transfer'] },
  },
  {
    ...shared,
    id: 'P66',
    title: 'serves lease reads before learning the decisions of earlier ballots',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: leases,
        find: '  const end = Math.max(dueEnd, paxos.learner.slotOut);',
        replace: '  const end = Math.min(dueEnd, paxos.learner.slotOut);',
      },
    ],
    why: 'Kill the leader right after a response, and immediately read from its successor.',
    needs: { options: { reads: 'lease' }, faults: ['kill'] },
  },
];
