/** Omni-Paxos: ballot leader election and Sequence Paxos. */

import type { Mutant } from '../mutant.ts';

const folder = 'study/algorithms/omni-paxos';
const ballot = `${folder}/ballot.ts`;
const catchUp = `${folder}/catch-up.ts`;
const claims = `${folder}/claims.ts`;
const election = `${folder}/election.ts`;
const follower = `${folder}/follower.ts`;
const leader = `${folder}/leader.ts`;
const main = `${folder}/omni-paxos.ts`;
const reads = `${folder}/reads.ts`;
const migration = `${folder}/migration.ts`;
const recovery = `${folder}/recovery.ts`;

const shared = {
  algorithm: 'omni-paxos',
  reach: 'real+sim',
  workloads: ['register', 'append'],
} as const;

const members = { ...shared, needs: { faults: ['membership'] } } as const;

export const omniPaxosMutants: readonly Mutant[] = [
  {
    ...shared,
    id: 'O01',
    title: 'a new leader keeps its own log and ignores those in the promises',
    class: 'B',
    breaks: ['I25', 'I4'],
    edits: [
      {
        file: leader,
        find: '    if (follower.promise === undefined || !saysMore(follower.promise, best)) continue;',
        replace: '    if (follower.promise !== undefined) continue;',
      },
    ],
    source: 'Omni-Paxos, section 4',
    why: 'Leaders are elected by connectivity, so a lagging node often leads, and the entries that it lacks are lost.',
  },
  {
    ...shared,
    id: 'O02',
    title: 'adopts the longest log, not that of the highest ballot',
    class: 'B',
    breaks: ['I25', 'I4'],
    edits: [
      {
        file: claims,
        find: '  a.acceptedIn > b.acceptedIn || (a.acceptedIn === b.acceptedIn && a.length > b.length);',
        replace: '  a.length > b.length;',
      },
    ],
    source: 'omnipaxos 974b7ff',
    why: 'An isolated leader has a long suffix that no other node accepted. It overrides a shorter log that was decided later.',
  },
  {
    ...shared,
    id: 'O03',
    title: 'recovery resets the promised ballot to the accepted ballot',
    class: 'B',
    breaks: ['I9', 'I26'],
    edits: [
      {
        file: recovery,
        find: '  return { promised, acceptedIn,',
        replace: '  return { promised: acceptedIn, acceptedIn,',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'The node accepts from an old leader again after a new one has read its log.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'O04',
    title: 'sends a promise before it is durable',
    class: 'W',
    breaks: ['I9'],
    edits: [
      {
        file: claims,
        find: '  omni.out.send(to, message, omni.out.lastSequence);',
        replace: '  omni.out.send(to, message, 0);',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'A crash loses the promise after a leader has counted it.',
  },
  {
    ...shared,
    id: 'O05',
    title: 'acknowledges entries before they are durable',
    class: 'B',
    breaks: ['I9', 'I10'],
    edits: [
      {
        file: claims,
        find: 'round, isGap }, out.lastSequence);',
        replace: 'round, isGap }, 0);',
      },
    ],
    source: 'Jepsen: NATS 2.12.1',
    why: 'A power loss erases decided entries from a majority.',
  },
  {
    ...shared,
    id: 'O06',
    title: 'synchronises a follower from the end of its log, not from its decided index',
    class: 'B',
    breaks: ['I3', 'I5', 'I42'],
    edits: [
      {
        file: leader,
        find: '  const after = follower.promise.decided;',
        replace: '  const after = Math.min(follower.promise.length, omni.log.lastIndex);',
      },
    ],
    source: 'Omni-Paxos, section 4',
    why: "The follower's undecided suffix may be from an older ballot and conflict with the leader's log.",
  },
  {
    ...shared,
    id: 'O07',
    title: 'follows a leader that reports that it is not quorum-connected',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: election,
        find: 'answer.isConnected || !omni.options.quorumFlag',
        replace: 'answer.isConnected || omni.options.quorumFlag',
      },
    ],
    source: 'Omni-Paxos, section 5',
    why: "In the quorum-loss scenario, the only quorum-connected node still receives the old leader's heartbeats and never takes over.",
    needs: { nodes: [5] },
  },
  {
    ...shared,
    id: 'O08',
    title: 'campaigns without being quorum-connected',
    class: 'W',
    breaks: ['I41'],
    edits: [
      { file: election, find: '  if (canElect) elect(omni', replace: '  elect(omni' },
      {
        file: election,
        find: 'hearsEnough(omni, heard) ? election.ballot : 0',
        replace: 'election.ballot',
      },
    ],
    source: 'Omni-Paxos, section 5',
    why: 'An isolated node rejoins with a higher ballot and deposes a healthy leader.',
  },
  {
    ...shared,
    id: 'O09',
    title: 'accepts and acknowledges entries in a ballot below the promised one',
    class: 'B',
    breaks: ['I26', 'I10', 'I4'],
    edits: [
      {
        file: main,
        find: '  else if (message.ballot === omni.promised) dispatch(omni, from, message);',
        replace: '  else if (message.ballot <= omni.promised) dispatch(omni, from, message);',
      },
      {
        file: claims,
        find: '  const { promised: ballot, log, out } = omni;',
        replace: '  const { acceptedIn: ballot, log, out } = omni;',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'The old leader then decides entries that are missing from the log that the new leader adopted.',
  },
  {
    ...shared,
    id: 'O10',
    title: 'counts its own log as accepted before the accepted ballot is durable',
    class: 'W',
    breaks: ['I10'],
    edits: [
      {
        file: leader,
        find: 'omni.durableSequence >= omni.ballotSequence ? omni.log.durableIndex : 0;',
        replace: 'omni.log.durableIndex;',
      },
    ],
    source: 'own',
    why: 'The entries are durable, but under an older ballot: after a crash another log may override them.',
  },
  {
    ...shared,
    id: 'O11',
    title: 'decides entries one acceptance short of a quorum',
    class: 'B',
    breaks: ['I10', 'I19'],
    edits: [
      {
        file: leader,
        find: 'lengths[omni.sizes.commit - 1]',
        replace: 'lengths[omni.sizes.commit - 2]',
      },
    ],
    source: 'paxosmmc PR#11',
    why: "The next leader's quorum need not include a node that has them.",
  },
  {
    ...shared,
    id: 'O12',
    title: 'completes the prepare phase one promise short of a quorum',
    class: 'B',
    breaks: ['I23', 'I19'],
    edits: [
      {
        file: leader,
        find: '  if (promisers.length + 1 < omni.sizes.elect',
        replace: '  if (promisers.length + 2 < omni.sizes.elect',
      },
    ],
    source: 'paxosmmc scout.py',
    why: 'The nodes that promised need not intersect the quorum that accepted a decided entry.',
  },
  {
    ...shared,
    id: 'O13',
    title: 'serves reads without confirming its leadership',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: reads,
        find: '    if (read.readIndex > omni.emitted || !isConfirmed(omni, role, read.round)) break;',
        replace: '    if (read.readIndex > omni.emitted) break;',
      },
    ],
    source: 'etcd#741',
    why: 'Another leader may have decided entries that this one has not seen.',
  },
  {
    ...shared,
    id: 'O14',
    title: 'confirms a read with a heartbeat round that started before it',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: reads,
        find: '  const round = role.round + 1;',
        replace: '  const round = role.round;',
      },
    ],
    source: 'own',
    why: 'Another leader may have been elected between the round and the read.',
  },
  {
    ...shared,
    id: 'O15',
    title: 'treats its whole log as decided',
    class: 'B',
    breaks: ['I10', 'I5'],
    edits: [
      {
        file: follower,
        find: 'decide(omni, Math.min(decided, omni.log.lastIndex));',
        replace: 'decide(omni, Math.max(decided, omni.log.lastIndex));',
      },
    ],
    source: 'copycat#265',
    why: 'The undecided suffix may still be overwritten.',
  },
  {
    ...shared,
    id: 'O16',
    title: 'two nodes share ballot numbers',
    class: 'B',
    breaks: ['I1'],
    edits: [
      {
        file: ballot,
        find: '  return ground + least + ((members.indexOf(node) - (least % size) + size) % size);',
        replace:
          '  return ground + least + (((members.indexOf(node) >> 1) - (least % size) + size) % size);',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'Two leaders of one ballot decide different commands.',
  },
  {
    ...shared,
    id: 'O17',
    title: 'does not restore the accepted ballot on recovery',
    class: 'B',
    breaks: ['I25', 'I4'],
    edits: [
      {
        file: recovery,
        find: '  return { promised, acceptedIn,',
        replace: '  return { promised, acceptedIn: 0,',
      },
    ],
    source: 'own',
    why: 'A log with decided entries looks older than one with a suffix that no other node has.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'O18',
    title: 'compaction drops the entries after the snapshot',
    class: 'B',
    breaks: ['I9'],
    edits: [
      {
        file: catchUp,
        find: "    { kind: 'accept', ballot: acceptedIn, decided, after, entries },",
        replace: "    { kind: 'accept', ballot: acceptedIn, decided: after, after, entries: [] },",
      },
    ],
    source: 'canonical/raft#199',
    why: 'A restart loses entries that this node has acknowledged.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'O19',
    title: 'log synchronisation sends only the first entry of the suffix',
    class: 'B',
    breaks: ['I42', 'I25'],
    edits: [
      {
        file: leader,
        find: '  const entries = log.from(after + 1, log.lastIndex);',
        replace: '  const entries = log.from(after + 1, 1);',
      },
    ],
    source: 'own',
    why: 'The partial log counts as accepted in the newest ballot, but the missing entries may have been decided in an older one.',
  },
  {
    ...shared,
    id: 'O20',
    title: 'catching up on decided entries advances the accepted ballot',
    class: 'W',
    breaks: ['I4', 'I42'],
    edits: [
      {
        file: catchUp,
        find: '    if (!isPresent) writeLog(omni, omni.acceptedIn, message);',
        replace: '    if (!isPresent) writeLog(omni, omni.promised, message);',
      },
    ],
    source: 'own',
    why: 'The node has only a prefix of the log that the new ballot adopted.',
  },
  {
    ...shared,
    id: 'O21',
    title: 'never retransmits a prepare',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: leader,
        find: '    if (follower.promise === undefined) sendPrepare(omni, follower.node);',
        replace: '    if (follower.promise === undefined) continue;',
      },
    ],
    source: 'omnipaxos#67',
    why: 'If the prepare is lost while the network stays fully connected, nothing triggers another one.',
  },
  {
    ...shared,
    id: 'O22',
    title: 'does not detect leader failure',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: election,
        find: '  election.lost = top < promised ? promised : 0;',
        replace: '  election.lost = 0;',
      },
    ],
    source: 'own',
    why: 'No node raises its ballot, so no new leader is elected.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'O23',
    title: 'never retransmits a log synchronisation',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: leader,
        find: 'isOverdue(omni, follower)) synchronise(omni, follower);',
        replace: 'omni.nowMs < 0) synchronise(omni, follower);',
      },
    ],
    source: 'omnipaxos#101',
    why: 'If the message is lost, the follower never accepts entries in this ballot.',
  },
  {
    ...shared,
    id: 'O24',
    title: 'installing a snapshot discards a matching log that extends beyond it',
    class: 'B',
    breaks: ['I9', 'I4'],
    edits: [
      {
        file: catchUp,
        find: '  if (log.termAt(index) === term) {',
        replace: '  if (log.termAt(index) === term && index < 0) {',
      },
    ],
    source: 'etcd#1837',
    why: 'The entries after the snapshot were acknowledged, and may be decided.',
  },
  {
    ...shared,
    id: 'O25',
    title: 'a leader still rejects requests after regaining its quorum',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: leader,
        find: '  leader.isHeard = isHeard;',
        replace: '  leader.isHeard = false;',
      },
    ],
    source: 'own',
    why: 'All nodes receive its heartbeats and follow it, so none campaigns.',
  },
  {
    ...members,
    id: 'O26',
    title: 'appends entries after a stop-sign',
    class: 'B',
    breaks: ['I39'],
    edits: [
      {
        file: leader,
        find: '  if (!isReady || role.handOver !== undefined || stopSignOf(omni) !== undefined) {',
        replace: '  if (!isReady || role.handOver !== undefined) {',
      },
    ],
    source: 'Omni-Paxos, section 6',
    why: 'The next configuration may decide different entries at these indexes.',
  },
  {
    ...members,
    id: 'O27',
    title: 'the next configuration shares ballots with the previous one',
    class: 'B',
    breaks: ['I1', 'I26', 'I39'],
    edits: [
      {
        file: `${folder}/next-members.ts`,
        find: 'configurationOf(term) + 1',
        replace: 'configurationOf(term)',
      },
    ],
    source: 'own',
    why: 'Two nodes may lead in one ballot, each elected by a different configuration.',
  },
  {
    ...members,
    id: 'O28',
    title: 'does not restore the configuration on recovery',
    class: 'B',
    breaks: ['I23', 'I19'],
    edits: [
      {
        file: recovery,
        find: '        membership = found;\n        promised = groundOf(found.number);',
        replace: '        promised = groundOf(found.number);',
      },
    ],
    source: 'camunda#57389',
    why: 'The members of the initial configuration elect a leader of their own.',
  },
  {
    ...members,
    id: 'O29',
    title: 'a snapshot omits the configuration',
    class: 'B',
    breaks: ['I23', 'progress'],
    edits: [
      {
        file: catchUp,
        find: '...(membership.number > 0 && { membership })',
        replace: '...(membership.number < 0 && { membership })',
      },
    ],
    source: 'omnipaxos#151',
    why: 'A node that starts from it uses the initial configuration.',
  },
  {
    ...members,
    id: 'O30',
    title: 'departing members do not notify the next configuration',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: election,
        find: '  for (const peer of omni.peers) if (!election.answers.has(peer)) tellOfNext(omni, peer);',
        replace: '  if (omni.peers.length === 0) election.answers.clear();',
      },
    ],
    source: 'omnipaxos#101',
    why: 'If all members are new, none of them learns that the stop-sign is decided.',
  },
  {
    ...shared,
    id: 'O31',
    title: 'accepts snapshot chunks from two senders at once',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: catchUp,
        find: '  (isLearning(omni) && omni.source !== from);',
        replace: '  (isLearning(omni) && omni.source === undefined);',
      },
    ],
    source: 'own',
    why: "Each chunk from one sender restarts the other's transfer, so neither completes.",
  },
  {
    ...members,
    id: 'O32',
    title: 'log migration writes segments out of order',
    class: 'B',
    breaks: ['I3', 'I5'],
    edits: [
      {
        file: migration,
        find: '    const next = migration.early.find(({ after }) => after <= decided);',
        replace: '    const [next] = migration.early;',
      },
    ],
    source: 'own',
    why: "Nodes send their segments at different speeds, so the new member's log lacks the entries in between.",
  },
  {
    ...members,
    id: 'O33',
    title: 'log migration never retries a segment requested from an unresponsive node',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: migration,
        find: '    if (omni.nowMs - sentMs < retryMs(omni)) continue;',
        replace: '    if (omni.nowMs >= sentMs) continue;',
      },
      {
        file: catchUp,
        find: '  if (omni.migration !== undefined && omni.teacher === from) {\n',
        replace:
          '  if (omni.migration !== undefined) return;\n  if (omni.migration !== undefined) {\n',
      },
    ],
    source: 'own',
    why: 'The new member never gets the whole log, and the reconfiguration never completes.',
  },
  {
    ...shared,
    id: 'O34',
    title: "the target of a leadership transfer reuses the leader's ballot",
    class: 'B',
    breaks: ['I9', 'I1'],
    edits: [
      {
        file: `${folder}/hand-over.ts`,
        find: '  election.ballot = nextBallot(promised, self, membership.members);',
        replace:
          '  omni.promised -= 1;\n  election.ballot = Math.max(promised, nextBallot(0, self, membership.members));',
      },
    ],
    source: 'own',
    why: 'Two nodes lead in one ballot.',
    needs: { faults: ['transfer'] },
  },
  {
    ...shared,
    id: 'O35',
    title: 'still rejects commands after a failed leadership transfer',
    class: 'L',
    breaks: ['crash', 'progress'],
    edits: [
      {
        file: `${folder}/hand-over.ts`,
        find: '    leader.handOver = undefined;',
        replace: '    asked.isTold = true;',
      },
    ],
    source: 'own',
    why: 'The leader is alive, so no other node is elected, and nothing is decided again.',
    needs: { faults: ['transfer'] },
  },
  {
    ...members,
    id: 'O36',
    title: 'follows a leader whose ballot is below that of its last log entry',
    class: 'B',
    breaks: ['I13'],
    edits: [
      {
        file: `${folder}/omni-paxos.ts`,
        find: '  else if (message.ballot < omni.log.lastTerm) return;\n',
        replace: '',
      },
    ],
    source: 'own',
    why: "A leader that was isolated mistakes its successor's decided entries for its own.",
  },
];
