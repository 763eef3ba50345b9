/**
 * Normal-case operation. The primary assigns sequence numbers, and the backups ensure that it does
 * not equivocate.
 *
 * 1. The primary broadcasts a pre-prepare that assigns a sequence number to a batch.
 * 2. Each backup that accepts it broadcasts a prepare.
 * 3. A matching quorum forms a prepared certificate, which is unique within the view. The replica
 *    broadcasts a commit.
 * 4. A quorum of commits fixes the assignment in all later views. Each replica executes the batch
 *    and replies to the clients.
 */

import {
  highMark,
  isInWindow,
  isPrimary,
  keepOrder,
  type Pbft,
  type Slot,
  sendAll,
  sendDurably,
  signStatement,
  slotOf,
} from './core.ts';
import { executeCommitted } from './execution.ts';
import type { Batch, Call, Commit, MessageOf, Order, PrePrepare, Prepare } from './messages.ts';
import { digestOf, isSameOrder } from './statements.ts';

/** Whether the request is executed, pending, or superseded by a later one from its client. */
export function isKnown({ pending, application }: Pbft, call: Call): boolean {
  const { client, number } = call.signed;
  return application.isOver(call) || (pending.get(client)?.call.signed.number ?? 0) >= number;
}

/** Queues a request, received directly or relayed by a replica. */
export function onCall(pbft: Pbft, call: Call): void {
  if (isKnown(pbft, call)) return;
  const { pending, nowMs } = pbft;
  const { client } = call.signed;
  if (pending.size === 0) pbft.watchedMs = nowMs;
  // Keep the queue position of the client's abandoned request, or a primary could starve the
  // client.
  pending.set(client, { call, sinceMs: nowMs, orderedIn: 0 });
}

export const hasToPropose = (pbft: Pbft): boolean => nextBatch(pbft).length > 0;

/** The batch that the primary can propose now, which may be empty. */
function nextBatch(pbft: Pbft): Batch {
  const { isActive, given, executed, pending, view, config } = pbft;
  const { maxInflight, maxBatchEntries } = config.limits;
  if (!isActive || pending.size === 0 || !isPrimary(pbft)) return [];
  if (given >= Math.min(highMark(pbft), executed + maxInflight)) return [];
  const calls: Call[] = [];
  for (const { call, orderedIn } of pending.values()) {
    if (orderedIn !== view) calls.push(call);
    if (calls.length === maxBatchEntries) break;
  }
  return calls;
}

/**
 * Sends pre-prepares. Each is persisted first, so that a restarted primary does not reuse a
 * sequence number.
 */
export function propose(pbft: Pbft): void {
  for (let batch = nextBatch(pbft); batch.length > 0; batch = nextBatch(pbft)) {
    pbft.given += 1;
    const { view, given: sequence, keys } = pbft;
    const order = signStatement(pbft, {
      kind: 'prePrepare',
      view,
      sequence,
      digest: digestOf(keys, batch),
    });
    accept(pbft, order, batch);
    sendDurably(pbft, { ...order, batch });
  }
}

/**
 * Accepts only the first pre-prepare per view and sequence number. A different one would be
 * equivocation.
 */
export function onPrePrepare(pbft: Pbft, { batch, ...order }: MessageOf<'prePrepare'>): void {
  const { view, isActive, slots } = pbft;
  const { sequence } = order;
  if (!isActive || order.view !== view || !isInWindow(pbft, sequence)) return;
  if (slots.get(sequence)?.accepted?.view === view) return;
  accept(pbft, order, batch);
  prepare(pbft, order);
}

/** Persists the pre-prepare, which binds this replica for the rest of the view. */
export function accept(pbft: Pbft, order: PrePrepare, batch: Batch): void {
  const { out, pending, view, executed } = pbft;
  keepOrder(pbft, order, batch);
  // A sequence number carried over from an earlier view may be executed already, and then orders no
  // pending request.
  for (const { signed } of order.sequence > executed ? batch : []) {
    const known = pending.get(signed.client);
    if (known?.call.signed.number !== signed.number || known.orderedIn === view) continue;
    known.orderedIn = view;
    // The primary has ordered the oldest request. Extend the timer to allow for the quorum's disk
    // writes.
    if (pending.keys().next().value === signed.client) pbft.orderedMs = pbft.nowMs;
  }
  const durable = out.persist({ kind: 'accepted', order, batch });
  pbft.trace?.({ ev: 'orderAccepted', ...traceFieldsOf(order), durable });
}

/** Only backups send a prepare. The pre-prepare counts as the primary's. */
export function prepare(pbft: Pbft, { view, sequence, digest }: Order): void {
  if (!isPrimary(pbft)) {
    const statement = signStatement(pbft, { kind: 'prepare', view, sequence, digest });
    slotOf(pbft, sequence).prepares.set(pbft.self, statement);
    sendDurably(pbft, statement);
  }
  checkPrepared(pbft, slotOf(pbft, sequence));
}

/**
 * Whether a vote replaces its sender's previous one. An equivocating replica counts once, with its
 * last vote.
 */
const isNewer = (statement: Order, before: Order | undefined): boolean =>
  before === undefined ||
  statement.view > before.view ||
  (statement.view === before.view && statement.digest !== before.digest);

export function onPrepare(pbft: Pbft, statement: Prepare): void {
  if (statement.view < pbft.view || !isInWindow(pbft, statement.sequence)) return;
  const slot = slotOf(pbft, statement.sequence);
  if (!isNewer(statement, slot.prepares.get(statement.by))) return;
  slot.prepares.set(statement.by, statement);
  checkPrepared(pbft, slot);
}

/** Once a quorum matches, persists the prepared certificate and sends a commit. */
function checkPrepared(pbft: Pbft, slot: Slot): void {
  const { accepted } = slot;
  const { view, isActive, quorum, out, batches } = pbft;
  if (!isActive || accepted?.view !== view || slot.prepared?.prePrepare.view === view) return;
  // A prepared replica must be able to supply the batch.
  if (!batches.has(accepted.digest)) return;
  const prepares = [...slot.prepares.values()].filter(
    (one) => one.by !== accepted.by && isSameOrder(one, accepted),
  );
  if (prepares.length < quorum - 1) return;
  slot.prepared = { prePrepare: accepted, prepares: prepares.slice(0, quorum - 1) };
  const durable = out.persist({ kind: 'prepared', ...slot.prepared });
  const by = [accepted, ...slot.prepared.prepares].map((one) => one.by);
  pbft.trace?.({ ev: 'orderPrepared', ...traceFieldsOf(accepted), by, durable });
  commit(pbft, accepted);
}

/** The replica's own commit counts once its prepared certificate is durable. */
export function commit(pbft: Pbft, { view, sequence, digest }: Order): void {
  const statement = signStatement(pbft, { kind: 'commit', view, sequence, digest });
  pbft.unsynced.push({ sequence: pbft.out.lastSequence, commit: statement });
  sendDurably(pbft, statement);
}

/** The disk has everything up to `sequence`. */
export function onDurable(pbft: Pbft, sequence: number): void {
  while ((pbft.unsynced[0]?.sequence ?? Number.POSITIVE_INFINITY) <= sequence) {
    const synced = pbft.unsynced.shift();
    if (synced !== undefined) onCommit(pbft, synced.commit);
  }
}

/**
 * Commits of any view count: their senders hold durable prepared certificates, which every later
 * view change includes.
 */
export function onCommit(pbft: Pbft, statement: Commit): void {
  const { sequence, digest } = statement;
  if (!isInWindow(pbft, sequence)) return;
  const slot = slotOf(pbft, sequence);
  if (!isNewer(statement, slot.commits.get(statement.by))) return;
  slot.commits.set(statement.by, statement);
  if (slot.committed !== undefined) return;
  const commits = [...slot.commits.values()].filter((one) => isSameOrder(one, statement));
  if (commits.length < pbft.quorum) return;
  slot.committed = { digest, commits };
  pbft.trace?.({
    ev: 'orderCommitted',
    ...traceFieldsOf(statement),
    by: commits.map(({ by }) => by),
  });
  if (pbft.batches.has(digest)) executeCommitted(pbft);
  else sendAll(pbft, { kind: 'fetch', digest }, 0);
}

/** Handles a fetched batch. */
export function onBatch(pbft: Pbft, batch: Batch): void {
  const { slots, batches, keys, view, isActive } = pbft;
  const digest = digestOf(keys, batch);
  if (batches.has(digest)) return;
  const wanted = [...slots.values()].filter(
    ({ accepted, committed }) => accepted?.digest === digest || committed?.digest === digest,
  );
  if (wanted.length === 0) return;
  batches.set(digest, batch);
  for (const { accepted } of wanted) {
    if (!isActive || accepted?.view !== view || accepted.digest !== digest) continue;
    accept(pbft, accepted, batch);
    prepare(pbft, accepted);
  }
  executeCommitted(pbft);
}

export const traceFieldsOf = ({ view, sequence, digest }: Order) => ({
  term: view,
  slot: sequence,
  digest,
});
