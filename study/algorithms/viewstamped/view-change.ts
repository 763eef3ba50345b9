/**
 * View changes. The view number determines the next primary, so candidates do not compete. It need
 * not have the latest log.
 *
 * 1. After a timeout, or on learning of a later view change, a replica broadcasts
 *    `startViewChange`.
 * 2. Once a majority has done so, it sends the new primary `doViewChange` with its log and last
 *    normal view.
 * 3. From a majority of these, the primary adopts the longest log of the latest normal view, which
 *    holds all committed operations, and broadcasts `startView`.
 * 4. If no `startView` arrives in time, replicas move to the next view and double the timeout.
 *
 * A replica persists a view before sending in it, so that it rejects earlier views even after a
 * restart.
 */

import { unreachable } from '../../../packages/core/invariant.ts';
import { isMajority } from '../../../packages/core/quorum.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import { followPrimary } from './backup.ts';
import {
  commitUpTo,
  logEnd,
  primaryOf,
  reaches,
  retryMs,
  type ViewChange,
  type Viewstamped,
  writeLog,
} from './core.ts';
import type { LogClaim, MessageOf, ViewstampedMessage } from './messages.ts';
import { beginView, hasActiveQuorum, startRound, stepDown } from './primary.ts';
import { askForState } from './state-transfer.ts';

/**
 * Starts without a view change, because all logs are empty. It is persisted, so a restart does not
 * start it again.
 */
export const firstView = 1;

/** Persists the view and abandons all lower ones. */
export function enterView<C>(vr: Viewstamped<C>, view: number): ViewChange<C> {
  stepDown(vr, 'higher-term');
  vr.view = view;
  vr.viewSequence = vr.out.persist({ kind: 'view', view });
  vr.heardMs = vr.nowMs;
  const change: ViewChange<C> = {
    kind: 'view-change',
    wanted: new Map(),
    told: new Map(),
    nextMs: vr.nowMs + retryMs(vr),
  };
  vr.status = change;
  if (primaryOf(view, vr.config.members) === vr.self) {
    vr.trace?.({ ev: 'becomeCandidate', term: view });
  }
  return change;
}

/** Starts a view change. */
export function changeView<C>(vr: Viewstamped<C>, view: number): void {
  const change = enterView(vr, view);
  vr.trace?.({ ev: 'viewWanted', term: view });
  announce(vr, change);
}

/** Sends or retransmits this replica's view change messages. */
function announce<C>(vr: Viewstamped<C>, change: ViewChange<C>): void {
  const { view, viewSequence, commit } = vr;
  change.nextMs = vr.nowMs + retryMs(vr);
  for (const peer of vr.peers) {
    vr.out.send(peer, { kind: 'startViewChange', view, commit }, viewSequence);
  }
  if (isWanted(vr, change)) sendDoViewChange(vr, change);
}

const isWanted = <C>({ peers }: Viewstamped<C>, { wanted }: ViewChange<C>): boolean =>
  isMajority(wanted.size + 1, peers.length + 1);

const changeTimeoutMs = <C>({ config, failures }: Viewstamped<C>): number =>
  config.timing.electionTimeoutMs *
  2 ** Math.min(failures, internalLimitsOf(config).viewstampedDoublings);

/**
 * When the view change times out. Without a majority it never does, since a higher view would not
 * help.
 */
export const viewChangeDeadlineMs = <C>(vr: Viewstamped<C>, change: ViewChange<C>): number =>
  isWanted(vr, change) ? vr.heardMs + changeTimeoutMs(vr) : Number.POSITIVE_INFINITY;

/** Handles the heartbeat and view change timers. */
export function tickView<C>(vr: Viewstamped<C>): void {
  const { status, nowMs, view } = vr;
  switch (status.kind) {
    case 'backup':
      if (nowMs >= vr.heardMs + vr.config.timing.electionTimeoutMs) changeView(vr, view + 1);
      return;
    case 'primary':
      if (nowMs < status.nextRoundMs) return;
      if (!vr.options.checkQuorum || hasActiveQuorum(vr, status)) startRound(vr, status);
      else {
        stepDown(vr, 'check-quorum');
        changeView(vr, view + 1);
      }
      return;
    case 'view-change':
      if (nowMs >= viewChangeDeadlineMs(vr, status)) {
        vr.failures += 1;
        changeView(vr, view + 1);
      } else if (nowMs >= status.nextMs) announce(vr, status);
      return;
    default:
      unreachable(status);
  }
}

/** Handles a message from a later view, which may or may not have started. */
export function onLaterView<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  { kind, view }: ViewstampedMessage<C>,
): void {
  vr.trace?.({ ev: 'higherTermSeen', term: view, from });
  if (kind === 'startViewChange' || kind === 'doViewChange') {
    changeView(vr, view);
    return;
  }
  enterView(vr, view);
  const isBegun = kind === 'prepare' || kind === 'commit';
  if (vr.options.stateTransfer === 'corrected' || !isBegun) return;
  // As published: truncate to the commit-number, enter normal status at once, and then fetch the
  // rest.
  writeLog(vr, view, { after: vr.commit, entries: [] });
  followPrimary(vr, from);
}

export function onStartViewChange<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  { commit }: MessageOf<'startViewChange', C>,
): void {
  const { status: change } = vr;
  if (change.kind !== 'view-change' || change.wanted.has(from)) return;
  const hadMajority = isWanted(vr, change);
  change.wanted.set(from, commit);
  vr.trace?.({ ev: 'viewWantedBy', term: vr.view, from });
  if (hadMajority || !isWanted(vr, change)) return;
  vr.heardMs = vr.nowMs;
  sendDoViewChange(vr, change);
}

/** Sent once the view and the log that it describes are durable. */
function sendDoViewChange<C>(vr: Viewstamped<C>, change: ViewChange<C>): void {
  const { view, lastNormal, log, commit, out } = vr;
  const primary = primaryOf(view, vr.config.members);
  if (primary === vr.self) maybeStartView(vr, change);
  else {
    const claim = { view, commit, lastNormal, op: log.lastIndex };
    const end = logEnd(vr, Math.min(commit, change.wanted.get(primary) ?? commit));
    out.send(primary, { kind: 'doViewChange', ...claim, ...end }, out.lastSequence);
  }
}

export function onDoViewChange<C>(
  vr: Viewstamped<C>,
  from: NodeId,
  message: MessageOf<'doViewChange', C>,
): void {
  const { status: change } = vr;
  if (change.kind !== 'view-change') return;
  change.told.set(from, message);
  maybeStartView(vr, change);
}

/** Whether log `a` may hold committed operations that `b` lacks. */
const isMoreUpToDate = (a: LogClaim, b: LogClaim): boolean =>
  a.lastNormal > b.lastNormal || (a.lastNormal === b.lastNormal && a.op > b.op);

/**
 * Starts the view once a majority, including this replica, has reported its logs, and the most
 * up-to-date one has arrived.
 */
export function maybeStartView<C>(vr: Viewstamped<C>, change: ViewChange<C>): void {
  const { self, view, log, peers } = vr;
  const { told } = change;
  if (vr.durableSequence < vr.viewSequence) return;
  if (view !== firstView && !isMajority(told.size + 1, peers.length + 1)) return;
  let best: LogClaim = { lastNormal: vr.lastNormal, op: log.lastIndex };
  let holder: readonly [NodeId, MessageOf<'doViewChange', C>] | undefined;
  for (const one of told) {
    if (!isMoreUpToDate(one[1], best)) continue;
    best = one[1];
    holder = one;
  }
  if (holder !== undefined && !reaches(vr, holder[1])) {
    askForState(vr, holder[0]);
    return;
  }
  if (view !== firstView) {
    vr.trace?.({ ev: 'prepared', term: view, quorum: [self, ...told.keys()] });
  }
  writeLog(vr, view, holder?.[1] ?? { after: log.lastIndex, entries: [] });
  const commits = [vr.commit, ...[...told.values()].map(({ commit }) => commit)];
  commitUpTo(vr, Math.max(...commits));
  beginView(vr, Math.min(...commits));
}
