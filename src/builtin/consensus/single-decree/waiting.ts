/** What the proposer of one key is waiting for, in single-decree Paxos and CASPaxos. */

import type { NodeId } from '../algorithm.ts';
import { quorumOf } from '../waiting.ts';
import type { SingleDecreeStatus } from './single-decree.ts';

/** Only this many keys are described: the others usually wait for the same thing. */
export const describedKeys = 3;

export function proposerText(
  key: string,
  { proposer, ballot, answered }: Omit<SingleDecreeStatus<unknown>, 'chosen'>,
  members: readonly NodeId[],
): string {
  const of = `key ${JSON.stringify(key.slice(0, 40))}`;
  if (proposer === 'idle') return `its turn to propose for ${of}`;
  if (proposer === 'backingOff') return `the end of its backoff for ${of}`;
  const what = proposer === 'preparing' ? 'promises' : 'acceptances';
  return quorumOf(`${what} for ${of} in round ${ballot?.round}`, answered, members);
}
