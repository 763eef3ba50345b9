/** Coverage points specific to Disk Paxos. */

import type { CornerPart } from '../../../src/builtin/consensus/invariants/corner-part.ts';

export const diskPaxosCorners: CornerPart = {
  without: [
    // Disk Paxos has no pre-vote.
    'election-refused-in-advance',
    'follower-read',
  ],
  corners: {
    'ballot-on-few-disks':
      'a processor abandons a ballot before it reached a majority of the disks',
    'goes-on-in-ballot': 'a leader regains a majority of the disks without having been replaced',
    'unfinished-slot-adopted': 'a leader finds commands that were not known to be chosen',
    'alone-with-disks':
      'a slot is chosen while all other processors have been silent for half a second',
  },
  watch(count) {
    const campaigning = new Set<string>();
    /** By processor: the time of its last event. */
    const heardNs = new Map<string, number>();
    let disks: readonly string[] = [];
    return (event) => {
      if (event.ev === 'diskPaxosStarted') disks = event.disks;
      if (!disks.includes(event.node)) heardNs.set(event.node, event.timeNs);
      // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
      switch (event.ev) {
        case 'diskPaxosStarted':
          if (event.areas.length > 0) count('restart-with-log');
          return;
        case 'becomeCandidate':
          campaigning.add(event.node);
          return;
        case 'becomeFollower':
          if (campaigning.delete(event.node)) count('ballot-on-few-disks');
          return;
        case 'leadHeard':
          return count(event.isHeard ? 'goes-on-in-ballot' : 'check-quorum-step-down');
        case 'becomeLeader':
          campaigning.delete(event.node);
          if (event.lastIndex > event.commit) count('unfinished-slot-adopted');
          return;
        case 'commit': {
          if (event.role !== 'leader' || heardNs.size < 2) return;
          const others = [...heardNs].filter(([node]) => node !== event.node);
          if (others.every(([, ns]) => event.timeNs - ns >= silentNs)) count('alone-with-disks');
          return;
        }
        default:
      }
    };
  },
};

const silentNs = 500e6;
