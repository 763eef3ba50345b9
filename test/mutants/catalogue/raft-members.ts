/** Raft: membership changes and leadership transfer. */

import type { Mutant } from '../mutant.ts';

const election = 'src/builtin/consensus/raft/election.ts';
const members = 'src/builtin/consensus/raft/members.ts';
const membership = 'src/builtin/consensus/raft/membership.ts';
const transfer = 'src/builtin/consensus/raft/transfer.ts';

const common = {
  algorithm: 'raft',
  reach: 'real+sim',
  workloads: ['append', 'register'],
  needs: { faults: ['membership'] },
} as const;

const quorum = '  raft.quorums = quorumsOf(configuration,';

export const raftMembers: readonly Mutant[] = [
  {
    ...common,
    id: 'R50',
    title: 'starts a membership change before committing an entry of its own term',
    class: 'B',
    breaks: ['I35', 'I30'],
    edits: [
      {
        file: membership,
        find: '  return raft.commitIndex >= leader.termStartIndex || !raft.options.ownTermFirst;',
        replace: '  return raft.commitIndex >= 0 || !raft.options.ownTermFirst;',
      },
    ],
    source: 'Ongaro, raft-dev, 10 July 2015',
    why: 'Two leaders make different changes to one configuration, and their majorities need not intersect. See the scenario raft-early-change.',
  },
  {
    ...common,
    id: 'R51',
    title: 'starts a membership change before the previous one is committed',
    class: 'B',
    breaks: ['I35', 'I30'],
    edits: [
      {
        file: membership,
        find: '  if (index > raft.commitIndex || configuration.next !== undefined) return false;',
        replace: '  if (configuration.next !== undefined) return false;',
      },
      {
        file: membership,
        find: '  if (index > raft.emittedIndex) return;',
        replace:
          '  if (index > raft.emittedIndex && (change === undefined || configuration.next !== undefined)) return;',
      },
    ],
    source: 'Raft 6',
    why: 'Two single-server changes amount to a change of two servers: majorities of the first and last configurations need not intersect.',
  },
  {
    ...common,
    id: 'R52',
    title: 'a joint configuration needs a majority of the old members only',
    class: 'B',
    breaks: ['I10', 'I36', 'I23'],
    edits: [
      {
        file: members,
        find: quorum,
        replace: '  raft.quorums = quorumsOf({ members: configuration.members },',
      },
    ],
    source: 'openraft 6c0ccaf3',
    why: 'The new members may already elect a leader of their own.',
  },
  {
    ...common,
    id: 'R52n',
    title: 'a joint configuration needs a majority of the new members only',
    class: 'B',
    breaks: ['I10', 'I36', 'I23'],
    edits: [
      {
        file: members,
        find: quorum,
        replace:
          '  raft.quorums = quorumsOf({ members: configuration.next ?? configuration.members },',
      },
    ],
    source: 'camunda#60086',
    why: 'Nodes that have not received the change still hold elections in the old configuration.',
  },
  {
    ...common,
    id: 'R52u',
    title: 'a joint configuration needs only a majority of the union of old and new members',
    class: 'B',
    breaks: ['I10', 'I36', 'I23'],
    edits: [
      {
        file: members,
        find: quorum,
        replace: '  raft.quorums = quorumsOf({ members: votersOf(configuration) },',
      },
    ],
    source: 'own',
    why: 'Of {1,2,3}+{4,5,6,7,8} five are enough, all of them new.',
  },
  {
    ...common,
    id: 'R52j',
    title: 'the joint configuration is left before it is committed',
    class: 'B',
    breaks: ['I35'],
    edits: [
      {
        file: membership,
        find: '  if (index > raft.emittedIndex) return;',
        replace: '  if (index > raft.emittedIndex && configuration.next === undefined) return;',
      },
    ],
    source: 'Raft 6',
    why: 'The new configuration can commit on its own before the old members have received the change.',
  },
  {
    ...common,
    id: 'R53c',
    title: 'a configuration takes effect only once it is committed',
    class: 'B',
    breaks: ['I10', 'I36'],
    edits: [
      {
        file: members,
        find: `export function applyConfiguration<C>(raft: Raft<C>): void {
  const { configuration } = raft.configurations.newest;`,
        replace: `export function applyConfiguration<C>(raft: Raft<C>): void {
  const configuration = raft.configurations.at(raft.commitIndex);`,
      },
    ],
    source: 'etcd#12359',
    why: 'The configuration entry itself is committed by a quorum of the old configuration.',
  },
  {
    ...common,
    id: 'R53k',
    title: 'a configuration stays in effect after its entry is truncated',
    class: 'B',
    breaks: ['I36', 'I23', 'I10'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/configurations.ts',
        find: '    while (this.newest.index >= from) this.#all.pop();',
        replace: '    while (this.newest.index >= from && this.newest.index < 0) this.#all.pop();',
      },
    ],
    source: 'dissertation 4.1',
    why: 'An isolated leader appends a membership change and rejoins. It keeps using a configuration that was never committed.',
  },
  {
    ...common,
    id: 'R53',
    title: 'a non-voting member counts towards the replication quorum',
    class: 'B',
    breaks: ['I10', 'I36'],
    edits: [
      {
        file: members,
        find: '    progress.weight = raft.quorums.commit.weightOf(node);',
        replace: '    progress.weight = Math.max(1, raft.quorums.commit.weightOf(node));',
      },
    ],
    source: 'hashicorp#398',
    why: 'An entry is committed by counting a replica that is in no election quorum.',
  },
  {
    ...common,
    id: 'R57s',
    title: 'a leader that is being removed counts itself towards quorums',
    class: 'B',
    breaks: ['I10', 'I36'],
    edits: [
      {
        file: members,
        find: '  raft.weight = raft.quorums.commit.weightOf(raft.self);',
        replace: '  raft.weight = Math.max(1, raft.quorums.commit.weightOf(raft.self));',
      },
    ],
    source: 'dissertation 4.2.2',
    why: 'Its copy of a committed entry is lost when it leaves.',
  },
  {
    ...common,
    id: 'R57',
    title: 'a leader steps down before its removal is committed',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: membership,
        find: '  if (index > raft.emittedIndex) return;',
        replace: `  if (index > raft.emittedIndex) {
    if (!isVoter(configuration, raft.self)) becomeFollower(raft, raft.term, undefined);
    return;
  }`,
      },
    ],
    source: 'scylla#10618, etcd#12136',
    why: 'It may be the only node with the entry, and a node that has the entry needs votes from nodes that lack it.',
  },
  {
    ...common,
    id: 'R57c',
    title: 'a node whose removal is uncommitted never campaigns',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: election,
        find: `  if (!raft.configurations.mayLead(raft.self, raft.commitIndex)) return;
  if (raft.options.preVote) becomePreCandidate(raft);`,
        replace: `  if (raft.weight === 0) return;
  if (raft.options.preVote) becomePreCandidate(raft);`,
      },
    ],
    source: 'dissertation 4.2.2',
    why: 'Removing 1 from {1,2}: only 1 has the entry, and it restarts. 2 cannot win without the vote of 1, whose log is longer.',
  },
  {
    ...common,
    id: 'R57r',
    title: 'recovery keeps a configuration whose entry was truncated',
    class: 'W',
    breaks: ['I36'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/recovery.ts',
        find: '      configurations.write(record.from, record.entries);',
        replace:
          '      if (record.entries.some((entry) => entry.configuration)) configurations.write(record.from, record.entries);',
      },
    ],
    source: 'own',
    why: 'After a restart, the node counts votes in a configuration that was never committed.',
  },
  {
    ...common,
    id: 'R53v',
    title: 'a node that is not in its own configuration refuses to vote',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: election,
        find: '    message.term === raft.term && votesFor(raft, from) && raft.log.isUpToDate(position);',
        replace:
          '    message.term === raft.term && votesFor(raft, from) && raft.log.isUpToDate(position) && raft.weight > 0;',
      },
    ],
    source: 'etcd#10998, raft-rs#57',
    why: 'It was added but has not received the entry. The leader fails, and its vote is needed.',
  },
  {
    ...common,
    id: 'R53u',
    title: 'drops messages from nodes outside its configuration',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/raft.ts',
        find: "  if (message.kind === 'vote' && isDisruptiveVote(raft, from, message)) return;",
        replace: `  if (!raft.peers.includes(from)) return;
  if (message.kind === 'vote' && isDisruptiveVote(raft, from, message)) return;`,
      },
    ],
    source: 'dissertation 4.1',
    why: 'A node that was unreachable while all other members were replaced ignores the new ones forever.',
  },
  {
    ...common,
    id: 'R56',
    title: 'a new member becomes a voter before it has caught up',
    class: 'P',
    breaks: ['I31'],
    edits: [
      {
        file: membership,
        find: '  return newcomers.every(({ isCaughtUp }) => isCaughtUp);',
        replace: '  return newcomers.length >= 0;',
      },
    ],
    source: 'EastGuard#150',
    why: 'If 3 of 4 nodes are needed and 2 are up, nothing is committed until it catches up, which is never if it is down.',
  },
  {
    ...common,
    id: 'R59',
    title: 'a removed node keeps deposing leaders',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: election,
        find: '  return raft.options.checkQuorum || !isVoter(raft.configurations.newest.configuration, from);',
        replace:
          '  return raft.options.checkQuorum && isVoter(raft.configurations.newest.configuration, from);',
      },
    ],
    source: 'dissertation 4.2.3',
    why: 'It receives no heartbeats and is unaware of its removal, so it campaigns with ever higher terms. Isolate a member during its removal, with preVote disabled.',
  },
  {
    ...common,
    id: 'R65',
    title: 'a leader accepts commands during a leadership transfer',
    class: 'W',
    breaks: ['I37'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/replication.ts',
        find: '    if (leader.transfer !== undefined) {',
        replace: '    if (leader.transfer !== undefined && request < 0) {',
      },
    ],
    source: 'hashicorp 62eaa1c',
    why: 'Under load the target never catches up, and the transfer never completes.',
  },
  {
    ...common,
    id: 'R66',
    title: 'lease reads resume after a failed leadership transfer',
    class: 'W',
    breaks: ['I37', 'I17'],
    edits: [
      {
        file: 'src/builtin/consensus/raft/reads.ts',
        find: '  if (leader.hasSentTimeoutNow) return;\n',
        replace: '',
      },
    ],
    source: 'tikv#1593, etcd#12704',
    why: 'A delayed TimeoutNow may still arrive, and gets another leader elected before the lease expires.',
    needs: { faults: ['transfer'], options: { reads: 'lease' } },
  },
  {
    ...common,
    id: 'R67',
    title: 'sends TimeoutNow before the target has caught up',
    class: 'P',
    breaks: ['I31'],
    edits: [
      {
        file: transfer,
        find: 'if (transfer.isSent || leader.progress.get(transfer.to)?.match !== raft.log.lastIndex) return;',
        replace: 'if (transfer.isSent) return;',
      },
    ],
    source: 'redpanda#2606',
    why: 'The target cannot win the election, and the cluster is leaderless for some time.',
  },
  {
    ...common,
    id: 'R68',
    title: 'voters in contact with the leader ignore the target of a leadership transfer',
    class: 'P',
    breaks: ['I31'],
    edits: [
      {
        file: election,
        find: '  if (message.transfer === true) return false;\n',
        replace: '',
      },
    ],
    source: 'canonical/raft#203',
    why: 'No leadership transfer succeeds.',
  },
];
