/** What a Disk Paxos processor is waiting for. */

import {
  applying,
  committing,
  confirming,
  quorumOf,
  sinceText,
  when,
} from '../../../src/builtin/consensus/waiting.ts';
import type { Processor } from './core.ts';

function ofRole<C>({
  role,
  disks,
  leader,
  nowMs,
  heardMs,
  ballot,
}: Processor<C>): readonly string[] {
  if (role.kind === 'leader') {
    return [
      ...when(!role.isInTouch, 'responses from a majority of the disks'),
      ...confirming(role.reads.length),
    ];
  }
  if (role.kind === 'follower') {
    return [
      leader === undefined ? 'a leader' : `its leader ${leader} (${sinceText(nowMs, heardMs)})`,
    ];
  }
  const what = `the blocks after slot ${role.page.after} in ballot ${ballot}`;
  return [
    quorumOf(
      what,
      role.page.answers.keys(),
      disks.map(({ node }) => node),
    ),
  ];
}

export function waitingFor<C>(processor: Processor<C>): readonly string[] {
  const { disks, nowMs, chosen, known, emitted, log, gatherer } = processor;
  return [
    ...ofRole(processor),
    ...disks.flatMap(({ node, request, contactMs }) =>
      when(
        request !== undefined,
        `a response to "${request?.message.kind}" from disk ${node} (${sinceText(nowMs, contactMs)})`,
      ),
    ),
    ...when(chosen < known, `the chosen slots ${chosen + 1} to ${known} from the disks`),
    ...gatherer.waitingFor(),
    ...committing(chosen, log.last),
    ...applying(emitted, chosen),
  ];
}
