/**
 * Linearizable reads without a write. The leader serves a read locally once a majority of the
 * disks, read after the request arrived, shows no higher ballot. No other processor can have chosen
 * a command by then.
 */

import type { RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { ofMajority, type PendingRead, type Processor } from './core.ts';

export function onRead<C>(processor: Processor<C>, request: RequestId): void {
  const { role, out, options, config, chosen, stamp } = processor;
  if (role.kind === 'leader' && options.reads === 'local-leader') {
    confirm(processor, { request, readIndex: processor.emitted, round: 0 });
  } else if (role.kind !== 'leader' || !role.isInTouch) {
    out.put({ kind: 'reject', request, reason: 'not-leader' });
  } else if (role.reads.length >= config.limits.maxPendingReads) {
    out.put({ kind: 'reject', request, reason: 'overloaded' });
  } else {
    // Earlier leaders may have chosen any entry adopted in phase 1.
    const readIndex = Math.max(chosen, role.start);
    const round = stamp.number + 1;
    role.reads.push({ request, readIndex, round });
    processor.trace?.({
      ev: 'readRequested',
      term: processor.ballot,
      request,
      readIndex,
      round,
    });
  }
}

/**
 * Releases the confirmed reads whose read index has been applied. Called at the end of every step.
 */
export function releaseReads<C>(processor: Processor<C>): void {
  const { role } = processor;
  if (role.kind !== 'leader' || role.reads.length === 0) return;
  const confirmed = ofMajority(processor, (disk) => disk.confirmed);
  for (let read = role.reads[0]; read !== undefined; read = role.reads[0]) {
    if (read.readIndex > processor.emitted || read.round > confirmed) return;
    role.reads.shift();
    confirm(processor, read);
  }
}

function confirm<C>({ out, trace, ballot: term, emitted }: Processor<C>, read: PendingRead): void {
  out.put({ kind: 'readReady', request: read.request });
  trace?.({ ev: 'readConfirmed', term, applied: emitted, ...read });
}
