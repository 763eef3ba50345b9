/**
 * Multi-Paxos: reconfiguration and snapshots. `test/mutants/find-steps.ts` hunts these under
 * constant membership changes.
 */

import type { Mutant } from '../mutant.ts';

const acceptorFile = 'src/builtin/consensus/paxos/acceptor.ts';
const change = 'src/builtin/consensus/paxos/change.ts';
const configurations = 'src/builtin/consensus/paxos/configurations.ts';
const leader = 'src/builtin/consensus/paxos/leader.ts';
const learner = 'src/builtin/consensus/paxos/learner.ts';
const reads = 'src/builtin/consensus/paxos/reads.ts';
const recovery = 'src/builtin/consensus/paxos/recovery.ts';
const scout = 'src/builtin/consensus/paxos/scout.ts';
const snapshots = 'src/builtin/consensus/paxos/snapshots.ts';

const common = {
  algorithm: 'paxos',
  reach: 'real+sim',
  workloads: ['append', 'register'],
  needs: { faults: ['membership'] },
} as const;

export const paxosMembers: readonly Mutant[] = [
  {
    ...common,
    id: 'P21',
    title: 'proposes beyond the window',
    class: 'B',
    breaks: ['I38', 'I24'],
    edits: [
      {
        file: leader,
        find: '  return slotIn - slotOut < room;',
        replace: '  return slotIn - slotOut < 4 * room;',
      },
    ],
    source: 'PMMC R5',
    why: 'The configuration of such a slot is not yet decided: the command is proposed to the old acceptors, and a later leader runs phase 1 with the new ones.',
  },
  {
    ...common,
    id: 'P22',
    title: 'a new configuration takes effect at the next slot, not after the window',
    class: 'B',
    breaks: ['I24', 'I23'],
    edits: [
      {
        file: configurations,
        find: '    const next = governing({ from: slot + this.window, members }, this.#sizes);',
        replace: '    const next = governing({ from: slot + 1, members }, this.#sizes);',
      },
    ],
    source: 'PMMC 3',
    why: 'Slots within the window may already be in flight in the old configuration.',
  },
  {
    ...common,
    id: 'P22w',
    title: 'a restart takes the window from the local options, not from the first start',
    class: 'B',
    breaks: ['I38', 'I24'],
    edits: [
      {
        file: recovery,
        find: '  const learner = new Learner<C>(new Configurations(founding?.configurations ?? first));',
        replace: `  const window = records.length > 5 ? first.window + 1 : first.window;
  const learner = new Learner<C>(new Configurations({ ...(founding?.configurations ?? first), window }));`,
      },
    ],
    source: 'PMMC 3',
    why: 'A node restarted with a different window disagrees with the others on the acceptors of some slots.',
  },
  {
    ...common,
    id: 'P44n',
    title: 'phase 1 needs a quorum of the newest configuration only',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: scout,
        find: "  if (!paxos.learner.configurations.isQuorumOfAll('elect', quorum)) return;",
        replace:
          '  if (!paxos.learner.configurations.newest.quorums.elect.isReachedBy(quorum)) return;',
      },
    ],
    source: 'own',
    why: 'Slots before the reconfiguration may have been decided by the old configuration, of which no quorum has promised.',
  },
  {
    ...common,
    id: 'P44o',
    title: 'a leader proposes in a new configuration without its promises',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: change,
        find: '  const end = open?.from ?? Number.POSITIVE_INFINITY;',
        replace:
          '  const end = open === undefined || open.from > 0 ? Number.POSITIVE_INFINITY : 0;',
      },
    ],
    source: 'own',
    why: 'A deposed leader may have decided commands in the new configuration, and this leader never learns of them.',
  },
  {
    ...common,
    id: 'P44t',
    title: 'ignores the pvalues in promises from a new configuration',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: change,
        find: '    leader.pvalues.set(pvalue.slot, pvalue);',
        replace: '    if (pvalue.slot < 0) leader.pvalues.set(pvalue.slot, pvalue);',
      },
    ],
    source: 'own',
    why: 'As P44o: the promises are counted, but their pvalues are discarded.',
  },
  {
    ...common,
    id: 'P45',
    title: 'phase 2 uses the newest configuration for every slot',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: leader,
        find: '    const { quorums } = configurations.at(proposal.slot);',
        replace:
          '    const { quorums } = proposal.slot > 0 ? configurations.newest : configurations.at(0);',
      },
    ],
    source: 'own',
    why: "Slots before the reconfiguration are decided by a quorum that a later leader's phase 1 quorum for them need not intersect.",
  },
  {
    ...common,
    id: 'P46',
    title: 'a reconfiguration never takes effect in an idle cluster',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: leader,
        find: '  const takeOver = Math.min(newest.from, slotOut + Math.ceil(window / 2));',
        replace: '  const takeOver = Math.min(newest.from, slotOut, window);',
      },
    ],
    source: 'PMMC 3; paxosmmc#9',
    why: 'The slots before the new configuration starts are not filled with no-ops, so the request never completes.',
  },
  {
    ...common,
    id: 'P47',
    title: 'acknowledges a reconfiguration as soon as it is decided',
    class: 'B',
    breaks: ['I31', 'I30'],
    edits: [
      {
        file: change,
        find: '  if (!sameNodes(newest.members, change.members) || !isHandedOff(paxos, leader)) return;',
        replace: '  if (!sameNodes(newest.members, change.members)) return;',
      },
    ],
    source: 'own',
    why: 'The operator shuts down the old members while only they hold the earlier decisions.',
  },
  {
    ...common,
    id: 'P47m',
    title: 'new members report decisions before they are durable',
    class: 'B',
    breaks: ['I31', 'I30'],
    edits: [
      {
        file: 'src/builtin/consensus/paxos/follower.ts',
        find: '  const { known } = paxos;',
        replace: '  const known = Math.max(paxos.known, paxos.learner.slotOut);',
      },
    ],
    source: 'own',
    why: 'The old members are shut down and the new ones lose power, so no node knows the current configuration.',
  },
  {
    ...common,
    id: 'P48',
    title: 'a read needs a quorum of the current configuration only',
    class: 'B',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: "  if (!paxos.learner.configurations.isQuorumOfAll('elect', answered)) return;",
        replace:
          '  if (paxos.learner.configurations.all[0]?.quorums.elect.isReachedBy(answered) !== true) return;',
      },
    ],
    source: 'own',
    why: 'The next configuration may already have decided writes, under a leader unknown to this one.',
  },
  {
    ...common,
    id: 'P48r',
    title: 'a read does not repeat its round after a reconfiguration',
    class: 'B',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: reads,
        find: '    if (asked !== newest) {',
        replace: '    if (asked.from < 0 && asked !== newest) {',
      },
    ],
    source: 'own',
    why: 'The queried acceptors were replaced, and their successors acknowledged writes before the read began.',
  },
  {
    ...common,
    id: 'P49p',
    title: 'a snapshot omits configurations that are decided but not yet in effect',
    class: 'B',
    breaks: ['I24', 'I23'],
    edits: [
      {
        file: configurations,
        find: '    const decided = this.#known.filter(({ from }) => from <= slot + this.window);',
        replace: '    const decided = this.#known.filter(({ from }) => from <= slot + 1);',
      },
    ],
    source: 'own',
    why: 'The snapshot covers the slot of the reconfiguration, so a node that restarts from it never learns of the new members.',
  },
  {
    ...common,
    id: 'P49a',
    title: 'compaction drops accepted but undecided pvalues',
    class: 'B',
    breaks: ['I9', 'I25', 'I24'],
    edits: [
      {
        file: snapshots,
        find: '    acceptor: { ballot, accepted: acceptor.acceptedFrom(slotOut), maxSlot },',
        replace: '    acceptor: { ballot, accepted: acceptor.acceptedFrom(maxSlot + 1), maxSlot },',
      },
    ],
    source: 'PMMC 4.2',
    why: "After a restart, the acceptor's promises omit a command that was chosen with its vote.",
  },
  {
    ...common,
    id: 'P49b',
    title: 'compaction drops the promised ballot',
    class: 'B',
    breaks: ['I9', 'I26'],
    edits: [
      {
        file: acceptorFile,
        find: '  restore({ ballot, accepted, maxSlot }: AcceptorState<Command>): void {\n    this.#ballot = ballot;',
        replace:
          '  restore({ ballot, accepted, maxSlot }: AcceptorState<Command>): void {\n    this.#ballot = ballot.round < 0 ? ballot : this.#ballot;',
      },
    ],
    source: 'PMMC 4.3',
    why: 'After a restart, the acceptor accepts ballots that it had promised to reject.',
  },
  {
    ...common,
    id: 'P50',
    title: 'installing a snapshot keeps the old configuration',
    class: 'B',
    breaks: ['I24', 'I23'],
    edits: [
      {
        file: learner,
        find: '    this.configurations = new Configurations(snapshot.configurations);\n',
        replace: '',
      },
    ],
    source: 'openraft#1808',
    why: 'It may lead with a majority of nodes that were replaced long ago.',
  },
  {
    ...common,
    id: 'P51',
    title: 'derives its ballot numbers from its position in the newest configuration',
    class: 'B',
    breaks: ['I1'],
    edits: [
      {
        file: configurations,
        find: '    return this.#joined.indexOf(node);',
        replace: '    return this.#joined.length < 0 ? -1 : this.newest.members.indexOf(node);',
      },
    ],
    source: 'own',
    why: 'After a reconfiguration two nodes own the same rounds.',
  },
  {
    ...common,
    id: 'P53o',
    title: 'old members that missed a reconfiguration elect a leader of their own',
    class: 'L',
    breaks: ['calm-leader-stays'],
    edits: [
      {
        file: scout,
        find: '  const willing = !hasFreshLeader(paxos) && !isOutdated;',
        replace: '  const willing = !hasFreshLeader(paxos);',
      },
    ],
    source: 'restate#2495',
    why: 'They are still running and receive no heartbeats. Their leader preempts that of the new configuration.',
  },
  {
    ...common,
    id: 'P53',
    title: 'a removed node campaigns without canvassing',
    class: 'L',
    breaks: ['I31'],
    edits: [
      {
        file: scout,
        find: '  if (!paxos.options.canvass && isMember) return scout(paxos);',
        replace: '  if (!paxos.options.canvass || !isMember) return scout(paxos);',
      },
    ],
    source: 'dissertation 4.2.3',
    why: 'It no longer receives heartbeats, and its ever higher ballots preempt every new leader.',
  },
];
