/** Describes the trace events of single-decree Paxos for reports. */

import type { Ballot } from '../paxos/ballot.ts';
import type { EventFormatters } from '../words.ts';

const named = ({ round, node }: Ballot): string => `ballot ${round} of ${node}`;

/** Values may be long. */
const textMax = 60;

function text(value: unknown): string {
  const whole = JSON.stringify(value) ?? 'nothing';
  return whole.length > textMax ? `${whole.slice(0, textMax)}...` : whole;
}

export const decreeEvents: EventFormatters = {
  decreesRecovered: ({ decrees }) => [
    'disk',
    'recovers',
    `finds promises for ${decrees} ${decrees === 1 ? 'key' : 'keys'} on its disk`,
  ],
  decreePrepared: ({ key, ballot, value }) => [
    'vote',
    `prepares ${key}`,
    `begins ${named(ballot)} for ${key}, and wants to propose ${text(value)}`,
  ],
  decreePromised: ({ key, ballot, accepted }) => [
    'vote',
    `promises ${key}`,
    `promises ${named(ballot)} for ${key}, and reports that it accepted ${accepted === null ? 'nothing' : `${text(accepted.value)} in ${named(accepted.ballot)}`}`,
  ],
  decreeRefused: ({ key, ballot, promised }) => [
    'vote',
    `refuses ${key}`,
    `rejects ${named(ballot)} for ${key}: it promised ${named(promised)}`,
  ],
  decreeProposed: ({ key, ballot, value, adopted }) => [
    'log',
    `proposes ${key}`,
    `proposes ${text(value)} for ${key} in ${named(ballot)}, ${adopted === null ? 'its own value' : `which ${adopted.from} had accepted in ${named(adopted.ballot)}`}`,
  ],
  decreeAccepted: ({ key, ballot, value }) => [
    'log',
    `accepts ${key}`,
    `accepts ${text(value)} for ${key} in ${named(ballot)}`,
  ],
  decreeChosen: ({ key, ballot, value, quorum }) => [
    'commit',
    `${key} chosen`,
    `knows that ${text(value)} is chosen for ${key}: ${quorum.join(', ')} accepted it in ${named(ballot)}`,
  ],
  decreeLearned: ({ key, value, from }) => [
    'commit',
    `${key} learned`,
    `learns from ${from} that ${text(value)} is chosen for ${key}`,
  ],
  decreeOvertaken: ({ key, ballot, by, waitMs }) => [
    'other',
    `preempted ${key}`,
    `abandons ${named(ballot)} for ${key}, preempted by ${named(by)}, and retries after ${waitMs} ms`,
  ],
};
