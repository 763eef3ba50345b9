/** Viewstamped Replication: view changes, state transfer and normal operation. */

import type { Mutant } from '../mutant.ts';

const folder = 'study/algorithms/viewstamped';
const backup = `${folder}/backup.ts`;
const core = `${folder}/core.ts`;
const main = `${folder}/viewstamped.ts`;
const primary = `${folder}/primary.ts`;
const reads = `${folder}/reads.ts`;
const recovery = `${folder}/recovery.ts`;
const stateTransfer = `${folder}/state-transfer.ts`;
const viewChange = `${folder}/view-change.ts`;

const shared = {
  algorithm: 'viewstamped',
  reach: 'real+sim',
  workloads: ['register', 'append'],
} as const;

export const viewstampedMutants: readonly Mutant[] = [
  {
    ...shared,
    id: 'VR01',
    title: 'truncates its log to the commit-number before state transfer, as published',
    class: 'B',
    breaks: ['I42', 'I25', 'I4'],
    edits: [
      {
        file: viewChange,
        find: "vr.options.stateTransfer === 'corrected' || !isBegun",
        replace: '!isBegun',
      },
    ],
    source: 'Viewstamped Replication Revisited, section 5.2',
    why: 'The replica may belong to the quorum that committed a truncated operation. Its shorter log counts as a log of the new view, and wins the next view change.',
  },
  {
    ...shared,
    id: 'VR02',
    title: 'a view change selects the longest log, not that of the latest normal view',
    class: 'B',
    breaks: ['I25', 'I4'],
    edits: [
      {
        file: viewChange,
        find: '  a.lastNormal > b.lastNormal || (a.lastNormal === b.lastNormal && a.op > b.op);',
        replace: '  a.op > b.op;',
      },
    ],
    source: 'Viewstamped Replication Revisited, section 4.2',
    why: 'An isolated primary has a long suffix that no other replica has. It overrides a shorter log that was committed later.',
  },
  {
    ...shared,
    id: 'VR03',
    title: 'a new primary keeps its own log and ignores those in DoViewChange messages',
    class: 'B',
    breaks: ['I25', 'I4'],
    edits: [{ file: viewChange, find: '    holder = one;', replace: '    holder = undefined;' }],
    source: 'Viewstamped Replication Revisited, section 4.2',
    why: 'Primaries are chosen round-robin, so a lagging replica often becomes primary, and the operations that it lacks are lost.',
  },
  {
    ...shared,
    id: 'VR04',
    title: 'a restart resets the view-number to the last normal view',
    class: 'B',
    breaks: ['I9', 'I26'],
    edits: [
      {
        file: recovery,
        find: '  return { view, lastNormal,',
        replace: '  return { view: lastNormal, lastNormal,',
      },
    ],
    source: 'tapir#15',
    why: 'It acknowledges operations from an old primary after sending its log to the new one.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'VR05',
    title: 'sends DoViewChange before the new view-number is durable',
    class: 'W',
    breaks: ['I9'],
    edits: [
      {
        file: viewChange,
        find: '...end }, out.lastSequence);',
        replace: '...end }, 0);',
      },
    ],
    source: 'own',
    why: 'A crash returns the replica to the old view after the new one has started.',
  },
  {
    ...shared,
    id: 'VR06',
    title: 'sends PrepareOk before the operations are durable',
    class: 'B',
    breaks: ['I9', 'I10'],
    edits: [
      {
        file: backup,
        find: 'round: 0 }, out.lastSequence);',
        replace: 'round: 0 }, 0);',
      },
    ],
    source: 'Jepsen: NATS 2.12.1',
    why: 'A power loss erases committed operations from a majority.',
  },
  {
    ...shared,
    id: 'VR07',
    title: 'a restarted primary starts the same view again',
    class: 'B',
    breaks: ['I1', 'I3'],
    edits: [
      {
        file: main,
        find: ' === self) changeView(vr, view + 1);',
        replace: ' === self) changeView(vr, view);',
      },
    ],
    source: 'own',
    why: 'It may have assigned op-numbers to operations that it had not persisted, and reassigns them to others.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'VR08',
    title: 'commits one replica short of a quorum',
    class: 'B',
    breaks: ['I10', 'I19'],
    edits: [
      {
        file: primary,
        find: 'ops[majorityOf(ops.length) - 1]',
        replace: 'ops[majorityOf(ops.length) - 2]',
      },
    ],
    source: 'paxosmmc PR#11',
    why: 'The next view-change quorum need not include a replica that has the operation.',
  },
  {
    ...shared,
    id: 'VR09',
    title: 'starts a view one DoViewChange short of a quorum',
    class: 'B',
    breaks: ['I23', 'I19'],
    edits: [
      {
        file: viewChange,
        find: '!isMajority(told.size + 1,',
        replace: '!isMajority(told.size + 2,',
      },
    ],
    source: 'paxosmmc scout.py',
    why: 'The senders need not intersect the quorum that committed an operation.',
  },
  {
    ...shared,
    id: 'VR10',
    title: 'a primary counts its own log before its last normal view is durable',
    class: 'W',
    breaks: ['I10'],
    edits: [
      {
        file: primary,
        find: 'vr.durableSequence >= vr.normalSequence ? vr.log.durableIndex : 0;',
        replace: 'vr.log.durableIndex;',
      },
    ],
    source: 'own',
    why: 'The operations are durable, but under an older view: after a crash another log may override them.',
  },
  {
    ...shared,
    id: 'VR11',
    title: 'serves reads without confirming that it is still the primary',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: reads,
        find: 'read.readIndex > vr.emitted || !isConfirmed(primary, read.round)',
        replace: 'read.readIndex > vr.emitted',
      },
    ],
    source: 'etcd#741',
    why: 'A later view may have committed operations that this replica has not seen.',
  },
  {
    ...shared,
    id: 'VR12',
    title: 'confirms a read with a heartbeat round that started before it',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: reads,
        find: '  const round = primary.round + 1;',
        replace: '  const round = primary.round;',
      },
    ],
    source: 'own',
    why: 'The next view may have begun between the round and the read.',
  },
  {
    ...shared,
    id: 'VR13',
    title: 'treats its whole log as committed',
    class: 'B',
    breaks: ['I10', 'I5'],
    edits: [
      {
        file: backup,
        find: 'commitUpTo(vr, Math.min(commit, vr.log.lastIndex));',
        replace: 'commitUpTo(vr, Math.max(0 * commit, vr.log.lastIndex));',
      },
    ],
    source: 'copycat#265',
    why: 'The uncommitted suffix may still be overwritten.',
  },
  {
    ...shared,
    id: 'VR14',
    title: 'accepts Prepare messages from an earlier view',
    class: 'B',
    breaks: ['I3', 'I5'],
    edits: [
      {
        file: main,
        find: '  if (message.view < vr.view) return;',
        replace: "  if (message.view < vr.view && message.kind !== 'prepare') return;",
      },
    ],
    source: 'Viewstamped Replication Revisited, section 4.1',
    why: 'A delayed operation from the old primary takes the op-number of one from the new primary.',
  },
  {
    ...shared,
    id: 'VR15',
    title: 'matches log prefixes by op-number, not by viewstamp',
    class: 'B',
    breaks: ['I3', 'I5'],
    edits: [
      {
        file: core,
        find: 'log.termAt(after) === afterView;',
        replace: 'log.termAt(after) !== undefined || afterView < 0;',
      },
    ],
    source: 'own',
    why: 'The operation with that op-number may be from another view, which only the viewstamp reveals.',
  },
  {
    ...shared,
    id: 'VR16',
    title: 'compaction drops the operations after the snapshot',
    class: 'B',
    breaks: ['I9'],
    edits: [
      {
        file: stateTransfer,
        find: "    { kind: 'log', view: lastNormal, commit, after, entries },",
        replace: "    { kind: 'log', view: lastNormal, commit: after, after, entries: [] },",
      },
    ],
    source: 'canonical/raft#199',
    why: 'A restart loses operations that this node has acknowledged.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'VR17',
    title: 'sends only the first operation of its log suffix',
    class: 'B',
    breaks: ['I42', 'I25'],
    edits: [
      {
        file: core,
        find: 'entries: log.from(after + 1, log.lastIndex) };',
        replace: 'entries: log.from(after + 1, 1) };',
      },
    ],
    source: 'own',
    why: 'The partial log counts as that of the latest view, but the missing operations may have been committed in an older one.',
  },
  {
    ...shared,
    id: 'VR18',
    title: 'catching up on committed operations advances the last normal view',
    class: 'W',
    breaks: ['I42', 'I4'],
    edits: [
      {
        file: stateTransfer,
        find: '  if (!isPresent) writeLog(vr, vr.lastNormal, message);',
        replace: '  if (!isPresent) writeLog(vr, vr.view, message);',
      },
    ],
    source: 'own',
    why: 'The replica has only a prefix of the log with which the view started.',
  },
  {
    ...shared,
    id: 'VR19',
    title: 'does not restore the last normal view after a restart',
    class: 'B',
    breaks: ['I25', 'I4'],
    edits: [
      {
        file: recovery,
        find: '  return { view, lastNormal,',
        replace: '  return { view, lastNormal: 0,',
      },
    ],
    source: 'own',
    why: 'A log with committed operations looks older than one with a suffix that no other replica has.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'VR20',
    title: 'does not detect primary failure',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: viewChange,
        find: '      if (nowMs >= vr.heardMs + vr.config.timing.electionTimeoutMs)',
        replace: '      if (nowMs < 0)',
      },
    ],
    source: 'own',
    why: 'No replica starts a view change.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'VR21',
    title: 'a view change never times out',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: viewChange,
        find: '  isWanted(vr, change) ? vr.heardMs + changeTimeoutMs(vr) : Number.POSITIVE_INFINITY;',
        replace: '  isWanted(vr, change) ? Number.POSITIVE_INFINITY : Number.POSITIVE_INFINITY;',
      },
    ],
    source: 'Viewstamped Replication Revisited, section 4.2',
    why: 'The next primary may be down too, and the replicas must then move on to the following view.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'VR22',
    title: 'never retransmits view-change messages',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: viewChange,
        find: '      } else if (nowMs >= status.nextMs) announce(vr, status);',
        replace: '      } else if (nowMs < 0) announce(vr, status);',
      },
    ],
    source: 'own',
    why: 'If a message is lost while the network stays fully connected, nothing triggers another one.',
  },
  {
    ...shared,
    id: 'VR23',
    title: 'does not request state transfer when the last Prepare is lost',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: backup,
        find: '  if (!isNormal || message.op > log.lastIndex) askForState(vr, from);',
        replace: '  if (!isNormal) askForState(vr, from);',
      },
    ],
    source: 'own',
    why: 'No later Prepare reveals the gap.',
  },
];
