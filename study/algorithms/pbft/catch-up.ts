/**
 * Retransmission and state transfer. Replicas broadcast their status periodically, even when idle:
 *
 *     n4: status, executed 10 ----> n1, which is at 200 with a stable checkpoint at 128
 *         <------------------------ the state at 128, in chunks, with its checkpoint certificate
 *     n4: status, executed 128 --->
 *         <------------------------ committed: 129 to 144, each with a commit certificate
 *
 * One source is enough, because everything that it sends is certified. A replica that is not ahead
 * retransmits its own messages, which may have been lost.
 */

import { broken } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import {
  type ReceiveResult,
  SnapshotReceiver,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { isInWindow, type Pbft, retryMs, type Slot, slotOf } from './core.ts';
import { dropUpTo, executeCommitted, repeatCheckpoint } from './execution.ts';
import type { Committed, MessageOf, PbftRecord, Snapshot } from './messages.ts';
import { isSnapshotShape } from './shapes.ts';
import { digestOf, isSnapshot } from './statements.ts';

export function sendStatus(pbft: Pbft, to: readonly NodeId[], isAsking: boolean): void {
  const { view, isActive, stable, executed, out } = pbft;
  const message = {
    kind: 'status',
    view,
    isActive,
    stable: stable.sequence,
    executed,
    isAsking,
  } as const;
  for (const peer of to) out.send(peer, message, 0);
}

/** Periodically broadcasts the status, relays old requests and fetches missing batches. */
export function tickStatus(pbft: Pbft): void {
  const { nowMs, pending, peers, out, slots, batches } = pbft;
  if (nowMs < pbft.nextStatusMs) return;
  pbft.nextStatusMs = nowMs + retryMs(pbft);
  sendStatus(pbft, peers, false);
  retryChunk(pbft);
  const resendMax = internalLimitsOf(pbft.config).pbftRetransmissions;
  const old = [...pending.values()].filter(({ sinceMs }) => sinceMs <= nowMs - retryMs(pbft));
  const calls = old.slice(0, resendMax).map(({ call }) => call);
  const lacking = [...slots.values()].flatMap(({ accepted, committed }) =>
    [accepted?.digest, committed?.digest].filter(
      (digest) => digest !== undefined && !batches.has(digest),
    ),
  );
  for (const peer of peers) {
    if (calls.length > 0) out.send(peer, { kind: 'request', calls }, 0);
    for (const digest of new Set(lacking))
      out.send(peer, { kind: 'fetch', digest: String(digest) }, 0);
  }
}

export function onStatus(pbft: Pbft, from: NodeId, message: MessageOf<'status'>): void {
  const { view, executed, stable, nowMs, config } = pbft;
  const before = pbft.told.get(from);
  const isBehind = message.view < view || (message.view === view && !message.isActive);
  const isDue =
    nowMs - (before?.helpedMs ?? Number.NEGATIVE_INFINITY) >= config.timing.electionTimeoutMs;
  if (isBehind && isDue) sendView(pbft, from);
  const helpedMs = isBehind && isDue ? nowMs : (before?.helpedMs ?? Number.NEGATIVE_INFINITY);
  pbft.told.set(from, { executed: message.executed, helpedMs });
  // A replica that is making progress needs no retransmission.
  if (!message.isAsking && before?.executed !== message.executed) return;
  // Send checkpoints first, because they advance the peer's high water mark.
  if (message.stable < stable.sequence && message.executed >= stable.sequence) {
    pbft.out.send(from, { kind: 'stable', proof: stable.proof }, 0);
  } else repeatCheckpoint(pbft, from);
  if (message.executed < stable.sequence) sendChunk(pbft, from, message.executed, undefined);
  else if (message.executed < executed) sendCommitted(pbft, from, message.executed);
  else if (message.executed === executed) retransmitPending(pbft, from);
}

export function onFetch({ batches, out }: Pbft, from: NodeId, digest: string): void {
  const batch = batches.get(digest);
  if (batch !== undefined) out.send(from, { kind: 'batch', batch }, 0);
}

/** Sends the new-view message, or this replica's view-change if the view has not started. */
function sendView({ isActive, newView, viewChanges, self, out }: Pbft, to: NodeId): void {
  const message = isActive ? newView : viewChanges.get(self)?.at(-1);
  if (message !== undefined) out.send(to, message, out.lastSequence);
}

function sendCommitted(pbft: Pbft, to: NodeId, after: number): void {
  const { slots, batches, executed, out, config } = pbft;
  const resendMax = internalLimitsOf(pbft.config).pbftRetransmissions;
  const orders: Committed[] = [];
  let calls = 0;
  for (let sequence = after + 1; sequence <= Math.min(executed, after + resendMax); sequence += 1) {
    const committed = slots.get(sequence)?.committed;
    const batch = committed && batches.get(committed.digest);
    if (batch === undefined) break;
    calls += batch.length;
    // More may be too long for one message.
    if (orders.length > 0 && calls > config.limits.maxBatchEntries) break;
    orders.push({ sequence, batch, commits: committed?.commits ?? [] });
  }
  if (orders.length > 0) out.send(to, { kind: 'committed', orders }, 0);
}

/** Retransmits this replica's messages for unexecuted sequence numbers. */
function retransmitPending(pbft: Pbft, to: NodeId): void {
  for (const [sequence, slot] of pbft.slots) {
    if (sequence > pbft.executed) retransmitSlot(pbft, to, slot);
  }
}

function retransmitSlot(
  { self, view, isActive, batches, out }: Pbft,
  to: NodeId,
  slot: Slot,
): void {
  const { accepted, prepares, commits } = slot;
  if (!isActive || accepted?.view !== view) return;
  const batch = batches.get(accepted.digest);
  const votes = [prepares.get(self), commits.get(self)].filter((one) => one?.view === view);
  if (accepted.by === self && batch !== undefined) {
    out.send(to, { ...accepted, batch }, out.lastSequence);
  }
  for (const one of votes) if (one !== undefined) out.send(to, one, out.lastSequence);
}

/**
 * Executes certified batches, but only in sequence and within the water marks. Otherwise a
 * Byzantine replica could exhaust memory with batches or unstable checkpoints.
 */
export function onCommitted(pbft: Pbft, from: NodeId, orders: readonly Committed[]): void {
  const before = pbft.executed;
  for (const { sequence, batch, commits } of orders) {
    if (sequence !== pbft.executed + 1 || !isInWindow(pbft, sequence)) continue;
    const digest = digestOf(pbft.keys, batch);
    pbft.batches.set(digest, batch);
    slotOf(pbft, sequence).committed ??= { digest, commits };
    executeCommitted(pbft);
  }
  if (pbft.executed > before) sendStatus(pbft, [from], true);
}

function sendChunk(
  pbft: Pbft,
  to: NodeId,
  known: number,
  wanted: MessageOf<'getState'>['chunk'] | undefined,
): void {
  const { stable, sendings, out, nowMs } = pbft;
  const newest = { index: stable.sequence, value: stable };
  const chunk = sendings.answer(to, { known, wanted }, newest, nowMs);
  if (chunk !== undefined) out.send(to, { kind: 'state', chunk }, 0);
}

export function onGetState(
  pbft: Pbft,
  from: NodeId,
  { executed, chunk }: MessageOf<'getState'>,
): void {
  if (executed < pbft.stable.sequence) sendChunk(pbft, from, executed, chunk);
}

/**
 * Accepts chunks from one replica at a time, while it responds. Only the complete state can be
 * verified against the certificate.
 */
export function onState(pbft: Pbft, from: NodeId, { chunk }: MessageOf<'state'>): void {
  const { transfer, nowMs, executed, out, distrusted } = pbft;
  if (chunk.index <= executed || distrusted.has(from)) return;
  if (transfer !== undefined && transfer.from !== from) {
    if (nowMs - transfer.atMs < 2 * retryMs(pbft)) return;
    distrust(pbft, transfer.from);
  } else if (transfer !== undefined && nowMs - transfer.sinceMs > pbft.transferMs) {
    return giveUpTransfer(pbft, from);
  }
  const expected = pbft.gatherer.wantedOf(from);
  const isOld = expected?.index === chunk.index && expected.number !== chunk.number;
  // Ignore duplicates, or each would start another stream of requests.
  if (isOld && transfer !== undefined && nowMs - transfer.atMs < retryMs(pbft)) return;
  const sinceMs = transfer?.from === from ? transfer.sinceMs : nowMs;
  pbft.transfer = { from, sinceMs, atMs: nowMs };
  const gathered = gather(pbft, from, chunk);
  if ('wanted' in gathered) {
    const wanted = { index: chunk.index, number: gathered.wanted };
    out.send(from, { kind: 'getState', executed, chunk: wanted }, 0);
    return;
  }
  pbft.transfer = undefined;
  const { value } = gathered;
  if (!isStableState(pbft, value)) {
    pbft.trace?.({ ev: 'messageRefused', term: pbft.view, from, message: 'state' });
    distrust(pbft, from);
  } else if (value.sequence > executed) install(pbft, value);
}

/** A state too deeply nested to serialize cannot be a certified one. */
function isStableState(pbft: Pbft, value: unknown): value is Snapshot {
  try {
    return isSnapshotShape(value) && isSnapshot(pbft, value);
  } catch {
    return false;
  }
}

/** Retries after a lost chunk or chunk request. */
function retryChunk(pbft: Pbft): void {
  const { transfer, gatherer, executed, nowMs, out } = pbft;
  if (transfer === undefined || nowMs - transfer.atMs < retryMs(pbft)) return;
  const chunk = gatherer.wantedOf(transfer.from);
  // This replica may have caught up by another route meanwhile.
  if (chunk === undefined || chunk.index <= executed) pbft.transfer = undefined;
  else out.send(transfer.from, { kind: 'getState', executed, chunk }, 0);
}

/**
 * A Byzantine replica could send chunks forever. The timeout doubles in case the state is just
 * large.
 */
function giveUpTransfer(pbft: Pbft, from: NodeId): void {
  distrust(pbft, from);
  pbft.transfer = undefined;
  pbft.transferMs *= 2;
  pbft.gatherer = new SnapshotReceiver();
}

/** Excludes at most f sources, because a slow but correct one may be needed. */
function distrust({ distrusted, faulty }: Pbft, node: NodeId): void {
  if (distrusted.size >= faulty) distrusted.clear();
  distrusted.add(node);
}

/** Chunks that cannot be reassembled yield an undefined value. */
function gather(
  { gatherer }: Pbft,
  from: NodeId,
  chunk: MessageOf<'state'>['chunk'],
): ReceiveResult {
  try {
    return gatherer.take(from, chunk);
  } catch {
    return { value: undefined };
  }
}

function install(pbft: Pbft, snapshot: Snapshot): void {
  const { sequence, state } = snapshot;
  pbft.application.restore(state);
  pbft.stable = snapshot;
  pbft.executed = sequence;
  pbft.given = Math.max(pbft.given, sequence);
  dropUpTo(pbft, sequence);
  for (const [client, { call }] of pbft.pending) {
    if (pbft.application.isOver(call)) pbft.pending.delete(client);
  }
  pbft.out.supersede('installed', compactedRecords(pbft));
  executeCommitted(pbft);
  sendStatus(pbft, pbft.peers, true);
}

/** Compacts the WAL up to the last stable checkpoint. */
export function compact(pbft: Pbft): void {
  const { sequence } = pbft.stable;
  if (sequence > pbft.compacted) pbft.out.supersede('compacted', compactedRecords(pbft));
  pbft.compacted = sequence;
  pbft.sendings.forgetSilent(pbft.nowMs);
}

/** The contents of the WAL after compaction. */
function compactedRecords(pbft: Pbft): readonly PbftRecord[] {
  const { view, newView, stable, slots, batches, executed } = pbft;
  const batchOf = (digest: string) => batches.get(digest) ?? broken(`batch ${digest} is gone`);
  const log = [...slots].flatMap(([sequence, { orders, prepared, committed }]): PbftRecord[] => [
    ...[...orders.values()].map(
      (order) => ({ kind: 'accepted', order, batch: batchOf(order.digest) }) as const,
    ),
    ...(prepared ? [{ kind: 'prepared', ...prepared } as const] : []),
    ...(committed && sequence <= executed
      ? [
          {
            kind: 'committed',
            sequence,
            commits: committed.commits,
            batch: batchOf(committed.digest),
          } as const,
        ]
      : []),
  ]);
  return [
    { kind: 'view', view, ...(newView && { newView }) },
    { kind: 'snapshot', ...stable },
    ...log,
  ];
}
