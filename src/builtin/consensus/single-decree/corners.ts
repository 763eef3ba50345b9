/** Coverage points of single-decree Paxos. */

import type { CornerPart } from '../invariants/corner-part.ts';

export const decreeCorners: CornerPart = {
  corners: {
    'ballot-refused': 'an acceptor rejects a ballot because two proposers compete for a key',
    'value-given-up': 'a proposer adopts a value that may be chosen in place of its own',
    'proposal-overtaken': 'a proposer is preempted after its value may have been accepted',
    'chosen-again': 'a value is chosen in a second ballot',
    'restart-with-promises': 'a node restarts with promises on its disk',
  },
  watch(count) {
    const chosen = new Set<string>();
    return (event) => {
      // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
      switch (event.ev) {
        case 'decreesRecovered':
          if (event.decrees > 0) count('restart-with-promises');
          return;
        case 'decreeRefused':
          return count('ballot-refused');
        case 'decreeProposed':
          if (JSON.stringify(event.value) !== JSON.stringify(event.wanted)) count('value-given-up');
          return;
        case 'decreeOvertaken':
          if (event.proposed) count('proposal-overtaken');
          return;
        case 'decreeChosen':
          if (chosen.has(event.key)) count('chosen-again');
          chosen.add(event.key);
          return;
        default:
      }
    };
  },
};
