/** Coverage points specific to Omni-Paxos. */

import type { CornerPart } from '../../../src/builtin/consensus/invariants/corner-part.ts';

export const omniPaxosCorners: CornerPart = {
  // Ballot leader election needs no pre-vote.
  without: ['election-refused-in-advance', 'follower-read'],
  corners: {
    'majority-not-heard': 'a node is not quorum-connected, and so cannot be elected',
    'leader-not-heard': 'a quorum-connected node without a leader raises its ballot',
    'lead-heard-again': 'a leader regains a majority and resumes in its ballot',
    'log-taken-over': 'a new leader adopts a more recent log from its majority',
    'stop-sign-decided': 'a stop-sign is decided and its configuration starts',
    'stop-sign-cut-off': 'an undecided stop-sign is truncated from a log',
    'lead-handed-over': 'a leader starts a leadership transfer',
    'hand-over-failed': 'a leadership transfer fails and the leader continues',
    'undecided-tail-dropped': 'a node truncates entries that the adopted log lacks',
  },
  watch(count) {
    /** By node: the end of its log as last traced. */
    const lastIndex = new Map<string, number>();
    const preparing = new Map<string, number>();
    /** By node: the index of its undecided stop-sign. */
    const signs = new Map<string, number>();
    return (event) => {
      // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
      switch (event.ev) {
        case 'append':
          lastIndex.set(event.node, event.index + event.count - 1);
          return;
        case 'logRecovered':
          if (event.lastIndex > 0) count('restart-with-log');
          lastIndex.set(event.node, event.lastIndex);
          return;
        case 'prepared':
          preparing.set(event.node, lastIndex.get(event.node) ?? 0);
          return;
        case 'becomeLeader':
          if (event.lastIndex > (preparing.get(event.node) ?? 0)) count('log-taken-over');
          return;
        case 'connection':
          if (!event.isConnected) count('majority-not-heard');
          return;
        case 'ballotRaised':
          return count('leader-not-heard');
        case 'leadHeard':
          return count(event.isHeard ? 'lead-heard-again' : 'check-quorum-step-down');
        case 'conflictTruncated':
          if (event.index <= (signs.get(event.node) ?? 0)) count('stop-sign-cut-off');
          return count('undecided-tail-dropped');
        case 'takeOverSent':
          return count('lead-handed-over');
        case 'transferEnded':
          return count('hand-over-failed');
        case 'stopSign':
          signs.set(event.node, event.index);
          return;
        case 'configured':
          // The event repeats after a restart, so count it only once.
          if (signs.delete(event.node)) count('stop-sign-decided');
          return;
        default:
      }
    };
  },
};
