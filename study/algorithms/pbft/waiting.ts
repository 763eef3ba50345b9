/** What a PBFT replica is waiting for. */

import { countText, quorumOf, when } from '../../../src/builtin/consensus/waiting.ts';
import { highMark, type Pbft } from './core.ts';
import { primaryOf } from './quorums.ts';

function ofViewChange({ view, members, viewChanges, quorum }: Pbft): string {
  const wanting = members.filter((node) => viewChanges.get(node)?.some((one) => one.view === view));
  return wanting.length < quorum
    ? quorumOf(`view changes for view ${view}`, wanting, members)
    : `the new view ${view} from ${primaryOf(view, members)}`;
}

function ofNextSequence({ executed, slots, members, view, pending }: Pbft): readonly string[] {
  const sequence = executed + 1;
  const slot = slots.get(sequence);
  if (slot?.committed !== undefined) return [`the batch of sequence number ${sequence}`];
  if (slot?.accepted === undefined) {
    const phrase = `${primaryOf(view, members)} to order ${countText(pending.size, 'request')} at sequence number ${sequence}`;
    return when(pending.size > 0, phrase);
  }
  return slot.prepared?.prePrepare.view === view
    ? [quorumOf(`commits of sequence number ${sequence}`, slot.commits.keys(), members)]
    : [
        quorumOf(
          `prepares of sequence number ${sequence}`,
          [slot.accepted.by, ...slot.prepares.keys()],
          members,
        ),
      ];
}

export function waitingFor(pbft: Pbft): readonly string[] {
  const { isActive, executed, stable, transfer, told } = pbft;
  const ahead = [...told].filter(([, one]) => one.executed > executed).map(([node]) => node);
  return [
    ...(isActive ? ofNextSequence(pbft) : [ofViewChange(pbft)]),
    ...when(
      executed >= highMark(pbft),
      `a stable checkpoint after ${stable.sequence}, because its window is full`,
    ),
    ...when(
      ahead.length > 0,
      `what ${ahead.join(', ')} executed after sequence number ${executed}`,
    ),
    ...when(transfer !== undefined, `a state transfer from ${transfer?.from}`),
  ];
}
