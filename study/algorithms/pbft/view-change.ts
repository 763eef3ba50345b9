/**
 * View changes, which replace a crashed or Byzantine primary. The next primary is not trusted
 * either.
 *
 * 1. If a request is not executed in time, a replica abandons its view and broadcasts a view-change
 *    with its prepared certificates.
 * 2. A replica joins once f + 1 others request a later view, since one of them is correct.
 * 3. With a quorum of view-changes, the new primary broadcasts them in a new-view, along with the
 *    pre-prepares derived from them. Backups verify these and prepare them again.
 * 4. If no new-view arrives in time, replicas move to the next view and double the timeout.
 */

import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import {
  isPrimary,
  type Pbft,
  sendAll,
  sendDurably,
  signStatement,
  slotOf,
  viewTimeoutMs,
} from './core.ts';
import type { NewView, PrePrepare, ViewChange } from './messages.ts';
import { accept, prepare } from './normal-case.ts';
import { primaryOf } from './quorums.ts';
import { digestOf, ordersFrom } from './statements.ts';

/** The view-change messages for exactly this view, including this replica's. */
const viewChangesFor = ({ viewChanges }: Pbft, view: number): readonly ViewChange[] =>
  [...viewChanges.values()].flatMap((all) => all.find((change) => change.view === view) ?? []);

/**
 * Whether a quorum requested this view or a later one. Replicas that have moved on count, or the
 * rest would wait for them forever.
 */
const hasQuorum = ({ viewChanges, view, quorum }: Pbft): boolean =>
  [...viewChanges.values()].filter((all) => latest(all) >= view).length >= quorum;

/** The highest view that a replica has requested. */
const latest = (all: readonly ViewChange[]): number => all.at(-1)?.view ?? 0;

/** When the view-change timer expires, or infinity if it is not running. */
export function viewChangeDeadlineMs(pbft: Pbft): number {
  const { isActive, pending, watchedMs, orderedMs } = pbft;
  const isWaiting = isActive ? pending.size > 0 : hasQuorum(pbft);
  if (!isWaiting) return Number.POSITIVE_INFINITY;
  const timeoutMs = viewTimeoutMs(pbft);
  // Ordering at most doubles the timeout, or each client retry would extend it again.
  return Math.max(watchedMs, Math.min(orderedMs, watchedMs + timeoutMs)) + timeoutMs;
}

export function tickView(pbft: Pbft): void {
  if (pbft.nowMs < viewChangeDeadlineMs(pbft)) return;
  pbft.failures += 1;
  changeView(pbft, pbft.view + 1);
}

/** Abandons all lower views and broadcasts a view-change. */
export function changeView(pbft: Pbft, view: number): void {
  stepDown(pbft);
  pbft.view = view;
  pbft.isActive = false;
  pbft.newView = undefined;
  pbft.watchedMs = pbft.nowMs;
  pbft.out.persist({ kind: 'view', view });
  pbft.trace?.({ ev: 'viewWanted', term: view });
  sendDurably(pbft, recordOwnViewChange(pbft));
  tryStartView(pbft);
}

/** Signs and records this replica's view-change message. */
export function recordOwnViewChange(pbft: Pbft): ViewChange {
  const { view, stable, slots, viewChanges, self } = pbft;
  const prepared = [...slots]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([, slot]) => slot.prepared ?? []);
  const { sequence, proof } = stable;
  const change = signStatement(pbft, {
    kind: 'viewChange',
    view,
    stable: sequence,
    proof,
    prepared,
  });
  viewChanges.set(self, [change]);
  return change;
}

export function stepDown(pbft: Pbft): void {
  if (!pbft.isActive || !isPrimary(pbft)) return;
  pbft.trace?.({ ev: 'stepDown', term: pbft.view, reason: 'higher-term' });
}

/** Whether this view, or a later one, has begun. */
export const isPast = ({ view, isActive }: Pbft, other: number): boolean =>
  other < view || (other === view && isActive);

export function onViewChange(pbft: Pbft, change: ViewChange): void {
  const { viewChanges, view, isActive, faulty } = pbft;
  const { by } = change;
  const before = (viewChanges.get(by) ?? []).filter((one) => one.view >= view);
  if (before.some((one) => one.view === change.view)) return;
  const hadQuorum = hasQuorum(pbft);
  const viewChangesMax = internalLimitsOf(pbft.config).pbftViewChanges;
  const all = [...before, change].toSorted((a, b) => a.view - b.view);
  viewChanges.set(by, all.slice(0, viewChangesMax));
  pbft.trace?.({ ev: 'viewWantedBy', term: change.view, from: by });
  // Join the highest view that f + 1 replicas have reached, since at least one of them is correct.
  const later = [...viewChanges.values()]
    .map(latest)
    .filter((one) => one > view)
    .toSorted((a, b) => b - a);
  const joined = later[faulty];
  if (joined !== undefined) return changeView(pbft, joined);
  if (!isActive && !hadQuorum && hasQuorum(pbft)) pbft.watchedMs = pbft.nowMs;
  tryStartView(pbft);
}

/** The new primary sends its new-view once it has a quorum of view-changes. */
function tryStartView(pbft: Pbft): void {
  const { view, isActive, quorum, keys } = pbft;
  if (isActive || !isPrimary(pbft)) return;
  const viewChanges = viewChangesFor(pbft, view).slice(0, quorum);
  if (viewChanges.length < quorum) return;
  const orders = ordersFrom(keys, view, viewChanges).orders.map((order) =>
    signStatement(pbft, { kind: 'prePrepare', ...order }),
  );
  const newView = signStatement(pbft, { kind: 'newView', view, viewChanges, orders });
  enter(pbft, newView);
  sendDurably(pbft, newView);
}

/** The caller has verified `newView`. */
export function onNewView(pbft: Pbft, newView: NewView): void {
  stepDown(pbft);
  enter(pbft, newView);
}

function enter(pbft: Pbft, newView: NewView): void {
  const { view } = newView;
  const { out, nowMs, viewChanges: wanted } = pbft;
  pbft.view = view;
  pbft.isActive = true;
  pbft.newView = newView;
  pbft.watchedMs = nowMs;
  pbft.viewSequence = out.persist({ kind: 'view', view, newView });
  for (const [by, all] of wanted) if (latest(all) <= view) wanted.delete(by);
  if (!isPrimary(pbft)) traceBegin(pbft);
  pbft.given = pbft.stable.sequence;
  takeOverAll(pbft, newView);
}

/**
 * Accepts the new-view's pre-prepares. After a restart, this covers those that were not persisted
 * because their batches were missing.
 */
export function takeOverAll(pbft: Pbft, { view, viewChanges, orders }: NewView): void {
  const { slots, stable } = pbft;
  const before = Math.max(...viewChanges.map((change) => change.stable));
  pbft.given = Math.max(pbft.given, before + orders.length);
  for (const order of orders) {
    const { sequence } = order;
    if (sequence <= stable.sequence || slots.get(sequence)?.accepted?.view === view) continue;
    carryOver(pbft, order);
  }
}

/** Reruns agreement on a pre-prepare, even if this replica has executed its batch. */
function carryOver(pbft: Pbft, order: PrePrepare): void {
  const { batches, keys } = pbft;
  const { digest } = order;
  const batch = digest === digestOf(keys, []) ? [] : batches.get(digest);
  if (batch === undefined) {
    slotOf(pbft, order.sequence).accepted = order;
    sendAll(pbft, { kind: 'fetch', digest }, 0);
  } else {
    accept(pbft, order, batch);
    prepare(pbft, order);
  }
}

/** A primary counts as leader once the view is durable, because its new-view is not sent before. */
export function onViewDurable(pbft: Pbft, sequence: number): void {
  if (sequence < pbft.viewSequence) return;
  pbft.viewSequence = Number.POSITIVE_INFINITY;
  if (pbft.isActive && isPrimary(pbft)) traceBegin(pbft);
}

export function traceBegin({ trace, self, members, view, application }: Pbft): void {
  const { lastIndex } = application;
  const leader = primaryOf(view, members);
  if (leader === self) {
    trace?.({ ev: 'becomeLeader', term: view, lastIndex, lastTerm: 0, commit: lastIndex });
  } else trace?.({ ev: 'becomeFollower', term: view, leader });
}
