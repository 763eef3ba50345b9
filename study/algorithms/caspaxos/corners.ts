/** Coverage points of CASPaxos. */

import type { CornerPart } from '../../../src/builtin/consensus/invariants/corner-part.ts';

export const casPaxosCorners: CornerPart = {
  corners: {
    'ballot-refused': 'an acceptor rejects a ballot because two proposers compete for a register',
    'change-in-one-round-trip': 'a change skips the prepare phase',
    'unfinished-change-found': 'a proposer continues from a state that was not known to be chosen',
    'change-asked-again': 'a proposer is preempted after its change may have been accepted',
    'read-in-one-round-trip': 'a read finds that a majority agrees, and takes one round trip',
    'restart-with-registers': 'a node restarts with registers on its disk',
  },
  watch(count) {
    /** By register: the ballot of the newest state that is known to be chosen. */
    const chosen = new Map<string, string>();
    return (event) => {
      // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
      switch (event.ev) {
        case 'registersRecovered':
          if (event.registers > 0) count('restart-with-registers');
          return;
        case 'registerRefused':
          return count('ballot-refused');
        case 'registerChosen':
          chosen.set(event.key, JSON.stringify(event.ballot));
          return;
        case 'registerRead':
          return count('read-in-one-round-trip');
        case 'registerOvertaken':
          if (event.proposed) count('change-asked-again');
          return;
        case 'registerProposed':
          if (event.direct) count('change-in-one-round-trip');
          if (event.parent !== null && chosen.get(event.key) !== JSON.stringify(event.parent)) {
            count('unfinished-change-found');
          }
          return;
        default:
      }
    };
  },
};
