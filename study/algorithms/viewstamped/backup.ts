/**
 * Normal operation on a backup: it appends operations in order, and acknowledges them once they are
 * durable.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { commitUpTo, reaches, type Viewstamped, writeLog } from './core.ts';
import type { MessageOf } from './messages.ts';
import { askForState } from './state-transfer.ts';

/**
 * Must be atomic. A partial log with the new view would count as most up to date, yet lack
 * operations that earlier views committed.
 */
export function onStartView<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  message: MessageOf<'startView', C>,
): void {
  vr.heardMs = vr.nowMs;
  if (vr.lastNormal === vr.view) extend(vr, message);
  else if (reaches(vr, message)) {
    writeLog(vr, vr.view, message);
    followPrimary(vr, from);
  } else {
    askForState(vr, from);
    return;
  }
  learnCommitted(vr, message);
  acknowledge(vr, from);
}

/** Enters normal status, once the log matches the view's. */
export function followPrimary<C>(vr: Viewstamped<C>, leader: NodeId): void {
  const { view: term, log } = vr;
  vr.status = { kind: 'backup' };
  vr.failures = 0;
  vr.trace?.({ ev: 'synchronised', term, lastIndex: log.lastIndex });
  vr.trace?.({ ev: 'becomeFollower', term, leader });
}

export function onPrepare<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  message: MessageOf<'prepare', C>,
): void {
  vr.heardMs = vr.nowMs;
  if (vr.lastNormal !== vr.view || message.after > vr.log.lastIndex) {
    askForState(vr, from);
    return;
  }
  extend(vr, message);
  learnCommitted(vr, message);
  acknowledge(vr, from);
}

/** The log is append-only within a view, so existing entries match the primary's. */
function extend<C>(vr: Viewstamped<C>, { after, entries }: MessageOf<'prepare' | 'startView', C>) {
  const { lastIndex } = vr.log;
  const fresh = after > lastIndex ? [] : entries.slice(lastIndex - after);
  if (fresh.length > 0) writeLog(vr, vr.view, { after: lastIndex, entries: fresh });
}

/**
 * Acknowledges only the durable prefix, so that a slow disk delays neither heartbeat responses nor
 * reads.
 */
export function onCommit<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  message: MessageOf<'commit', C>,
): void {
  const { view, log, lastNormal, durableSequence, normalSequence } = vr;
  vr.heardMs = vr.nowMs;
  const isNormal = lastNormal === view;
  if (isNormal) learnCommitted(vr, message);
  if (!isNormal || message.op > log.lastIndex) askForState(vr, from);
  const op = isNormal && durableSequence >= normalSequence ? log.durableIndex : 0;
  vr.out.send(from, { kind: 'prepareOk', view, op, round: message.round }, vr.viewSequence);
}

function acknowledge<C>({ view, log, out }: Viewstamped<C>, to: NodeId): void {
  out.send(to, { kind: 'prepareOk', view, op: log.lastIndex, round: 0 }, out.lastSequence);
}

const learnCommitted = <C>(vr: Viewstamped<C>, { commit }: { readonly commit: number }): void =>
  commitUpTo(vr, Math.min(commit, vr.log.lastIndex));
