/** What a replica of Viewstamped Replication is waiting for. */

import {
  applying,
  committing,
  confirming,
  quorumOf,
  sinceText,
  when,
} from '../../../src/builtin/consensus/waiting.ts';
import { primaryOf, type Viewstamped } from './core.ts';

function ofStatus<C>(vr: Viewstamped<C>): readonly string[] {
  const { status, self, peers, view, log, nowMs } = vr;
  const primary = primaryOf(view, vr.config.members);
  if (status.kind === 'backup') return [`its primary ${primary} (${sinceText(nowMs, vr.heardMs)})`];
  if (status.kind === 'view-change') {
    return [
      quorumOf(`StartViewChange for view ${view}`, [self, ...status.wanted.keys()], peers),
      ...when(primary === self, quorumOf('DoViewChange', [self, ...status.told.keys()], peers)),
      ...when(primary !== self, `StartView from ${primary}`),
    ];
  }
  return [
    ...status.backups
      .filter(({ op }) => op < log.lastIndex)
      .map(
        ({ node, op, heardMs }) =>
          `${node} to acknowledge the operations after ${op} (${sinceText(nowMs, heardMs)})`,
      ),
    ...confirming(status.reads.length),
  ];
}

export const waitingFor = <C>(vr: Viewstamped<C>): readonly string[] => [
  ...ofStatus(vr),
  ...vr.gatherer.waitingFor(),
  ...committing(vr.commit, vr.log.lastIndex),
  ...applying(vr.emitted, vr.commit),
];
