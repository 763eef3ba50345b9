/** What an Omni-Paxos node is waiting for. */

import {
  applying,
  committing,
  confirming,
  quorumOf,
  setText,
  sinceText,
  when,
} from '../../../src/builtin/consensus/waiting.ts';
import type { Leader, OmniPaxos } from './core.ts';

function ofLeader<C>(
  { self, peers, log, nowMs }: OmniPaxos<C>,
  leader: Leader<C>,
): readonly string[] {
  const { followers, start, isHeard, reads, change, handOver } = leader;
  const promised = followers.filter(({ promise }) => promise !== undefined).map(({ node }) => node);
  if (start === undefined) return [quorumOf('promises', [self, ...promised], peers)];
  return [
    ...when(!isHeard, 'responses from a quorum'),
    ...followers
      .filter(({ length = -1 }) => length < log.lastIndex)
      .map(({ node, promise, length, contactMs }) => {
        const step = promise === undefined ? 'promise' : 'synchronize its log';
        const what = length === undefined ? step : `accept the entries after ${length}`;
        return `${node} to ${what} (${sinceText(nowMs, contactMs)})`;
      }),
    ...confirming(reads.length),
    ...when(change !== undefined, `the membership change to ${setText(change?.members ?? [])}`),
    ...when(
      handOver !== undefined,
      `${handOver?.to} to take over (${handOver?.isTold === true ? 'asked' : 'not asked'})`,
    ),
  ];
}

function ofFollower<C>({
  leader,
  promised,
  acceptedIn,
  teacher,
  migration,
}: OmniPaxos<C>): readonly string[] {
  const synchronizing = acceptedIn < promised ? ' to synchronize its log' : '';
  return [
    leader === undefined ? 'a leader' : `its leader ${leader}${synchronizing}`,
    ...when(teacher !== undefined, `the decided log from ${teacher}`),
    ...when(migration !== undefined, `log segments up to index ${migration?.until}`),
  ];
}

export const waitingFor = <C>(omni: OmniPaxos<C>): readonly string[] => [
  ...(omni.role.kind === 'leader' ? ofLeader(omni, omni.role) : ofFollower(omni)),
  ...omni.gatherer.waitingFor(),
  ...committing(omni.decided, omni.log.lastIndex),
  ...applying(omni.emitted, omni.decided),
];
