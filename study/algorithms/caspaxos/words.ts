/** Describes CASPaxos trace events for reports. */

import type { Ballot } from '../../../src/builtin/consensus/paxos/ballot.ts';
import type { EventFormatters } from '../../../src/builtin/consensus/words.ts';

const named = ({ round, node }: Ballot): string => `ballot ${round} of ${node}`;

const state = (accepted: Ballot | null): string =>
  accepted === null ? 'nothing' : `a state in ${named(accepted)}`;

export const casPaxosEvents: EventFormatters = {
  registersRecovered: ({ registers }) => [
    'disk',
    'recovers',
    `finds ${registers} registers on its disk`,
  ],
  registerPromised: ({ key, ballot, accepted }) => [
    'vote',
    `promises ${key}`,
    `promises ${named(ballot)} for ${key}, and reports that it accepted ${state(accepted)}`,
  ],
  registerRefused: ({ key, ballot, promised }) => [
    'vote',
    `refuses ${key}`,
    `rejects ${named(ballot)} for ${key}: it promised ${named(promised)}`,
  ],
  registerProposed: ({ key, ballot, version, parent }) => [
    'log',
    `proposes ${key}`,
    `proposes version ${version} of ${key} in ${named(ballot)}, made from ${parent === null ? 'nothing' : `the state of ${named(parent)}`}`,
  ],
  registerAccepted: ({ key, ballot }) => [
    'log',
    `accepts ${key}`,
    `accepts a state of ${key} in ${named(ballot)}`,
  ],
  registerChosen: ({ key, ballot, version, quorum }) => [
    'commit',
    `${key} v${version}`,
    `knows that version ${version} of ${key} is chosen: ${quorum.join(', ')} accepted it in ${named(ballot)}`,
  ],
  registerRead: ({ key, version, quorum, accepted }) => [
    'read',
    `reads ${key}`,
    `serves reads of ${key} from version ${version}: ${quorum.join(', ')} all reported ${state(accepted)}`,
  ],
  registerOvertaken: ({ key, ballot, by, waitMs }) => [
    'other',
    `preempted ${key}`,
    `abandons ${named(ballot)} for ${key}, preempted by ${named(by)}, and retries after ${waitMs} ms`,
  ],
};
