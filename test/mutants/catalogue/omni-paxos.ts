/** Omni-Paxos: ballot leader election and Sequence Paxos. */

import type { Mutant } from '../mutant.ts';

const folder = 'src/builtin/consensus/omni-paxos';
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
    why: 'Leaders are elected by whom they hear, so one that is behind leads often, and what it lacks is lost.',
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
    why: 'A leader that was cut off has a long tail which nobody else accepted. It wins over a shorter log that was decided later.',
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
    why: 'An old leader is let in again after a new one has read the log.',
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
    why: 'A crash takes the promise back after a leader has counted it.',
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
    why: 'A loss of power takes what was decided from a majority.',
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
    why: 'The end of that log may be of an older ballot, and contradict what the leader has there.',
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
    why: 'In the quorum-loss network the only node that could lead hears the old leader, and waits for ever.',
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
    why: 'A node that was cut off comes back with a higher ballot and deposes a working leader.',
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
    why: 'What the old leader then decides is missing in the log that the new one was told.',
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
    why: 'The entries are there, but by an older ballot: after a crash another log may win over it.',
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
    why: 'The next leader need not meet anybody who has it.',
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
    why: 'Nobody of those who decided something need be among them.',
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
    why: 'Another leader may have decided something that this one has not heard of.',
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
    why: 'The end of the log may still be replaced.',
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
    why: 'What was decided looks older than a tail that nobody else has.',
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
    why: 'The log counts as one of the newest ballot, and what it lacks may have been decided in an older one.',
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
    why: 'It has only a first part of what the ballot began with.',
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
    why: 'When the question is lost, all links are whole and nobody asks again.',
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
    why: 'Nobody raises a ballot, and so nobody can lead.',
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
    why: 'When it is lost the follower never accepts in this ballot.',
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
    why: 'What follows it was acknowledged, and may be decided.',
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
    why: 'Everybody hears it and follows it, so nobody else wants to lead.',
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
    why: 'The next members may decide something else at these places.',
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
    why: 'Two nodes may lead in one ballot, each by the votes of other members.',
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
    why: 'Those who made the first members elect a leader by themselves.',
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
    why: 'Who begins from it goes by the first members.',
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
    why: 'Where all members are new, none of them hears that the stop-sign is decided.',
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
    why: 'Each part from one makes it begin again with the other, and no snapshot is ever whole.',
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
    why: 'Nodes send their pieces at different speeds. The log of a new member then lacks what was in between.',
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
    why: 'The new member never has the whole log, and the change never ends.',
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
    why: 'The leader is alive, so nobody else is elected, and nothing is ever decided again.',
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
    why: 'A leader that was cut off takes entries of its successor for its own.',
  },
];
