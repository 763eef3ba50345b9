/** What a CASPaxos node is waiting for. */

import {
  describedKeys,
  proposerText,
} from '../../../src/builtin/consensus/single-decree/waiting.ts';
import type { CasPaxos, Proposer } from './core.ts';

function progressOf(proposer: Proposer) {
  if (proposer.kind === 'preparing')
    return { ballot: proposer.ballot, answered: [...proposer.promises.keys()] };
  if (proposer.kind === 'proposing')
    return { ballot: proposer.ballot, answered: [...proposer.accepted] };
  return { ballot: undefined, answered: [] };
}

export const waitingFor = ({ active, self, peers }: CasPaxos): readonly string[] =>
  [...active]
    .slice(0, describedKeys)
    .map(({ key, proposer }) =>
      proposerText(key, { proposer: proposer.kind, ...progressOf(proposer) }, [self, ...peers]),
    );
