/** Executes committed batches in order, takes checkpoints and garbage-collects the log. */

import { broken } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import { type Pbft, type Slot, sendDurably, signStatement } from './core.ts';
import type { Batch, Checkpoint, Commit } from './messages.ts';

interface Ready {
  readonly slot: Slot;
  readonly digest: string;
  readonly commits: readonly Commit[];
  readonly batch: Batch;
}

/** The next batch, if it is committed and available. */
function nextReady({ executed, slots, batches }: Pbft): Ready | undefined {
  const slot = slots.get(executed + 1);
  const batch = slot?.committed && batches.get(slot.committed.digest);
  return batch && slot?.committed && { slot, ...slot.committed, batch };
}

/** Executes committed batches up to the first gap. */
export function executeCommitted(pbft: Pbft): void {
  for (let ready = nextReady(pbft); ready !== undefined; ready = nextReady(pbft)) {
    const { slot, digest, commits, batch } = ready;
    const sequence = pbft.executed + 1;
    const isKnown = slot.orders.has(digest);
    pbft.out.persist({ kind: 'committed', sequence, commits, ...(isKnown ? {} : { batch }) });
    execute(pbft, ready);
    clearPending(pbft, batch);
    if (sequence % pbft.options.checkpointEvery !== 0) continue;
    const statement = takeCheckpoint(pbft);
    sendDurably(pbft, statement);
    onCheckpoint(pbft, statement);
  }
}

/** Re-executes the log after a restart. `proof` certifies the last known stable checkpoint. */
export function replayLog(pbft: Pbft, proof: readonly Checkpoint[]): void {
  const stable = proof[0]?.sequence ?? 0;
  for (let ready = nextReady(pbft); ready !== undefined; ready = nextReady(pbft)) {
    execute(pbft, ready);
    const { executed, options } = pbft;
    if (executed < stable || executed % options.checkpointEvery !== 0) continue;
    onCheckpoint(pbft, takeCheckpoint(pbft));
  }
  onStable(pbft, proof);
}

function execute(pbft: Pbft, { commits, batch }: Ready): void {
  pbft.executed += 1;
  pbft.application.execute(commits[0]?.view ?? pbft.view, batch);
}

/**
 * Removes executed requests from the queue. The timer restarts only if the oldest request changes,
 * so a primary cannot starve a client.
 */
function clearPending(pbft: Pbft, batch: Batch): void {
  const { pending } = pbft;
  const [first] = pending.keys();
  for (const { signed } of batch) {
    const known = pending.get(signed.client);
    if (known !== undefined && known.call.signed.number <= signed.number) {
      pending.delete(signed.client);
      pbft.failures = 0;
    }
  }
  // The batch may have raised the request floor, below which requests are never ordered.
  for (const [client, { call }] of pending)
    if (pbft.application.isOver(call)) pending.delete(client);
  const [next] = pending.keys();
  if (next !== first) pbft.watchedMs = pbft.nowMs;
}

function takeCheckpoint(pbft: Pbft): Checkpoint {
  const { executed: sequence, application, keys, checkpoints } = pbft;
  const state = application.snapshot();
  const digest = keys.digest(JSON.stringify(state));
  const statement = signStatement(pbft, { kind: 'checkpoint', sequence, digest });
  checkpoints.set(sequence, { statement, state });
  return statement;
}

export function onCheckpoint(pbft: Pbft, statement: Checkpoint): void {
  const { claims, stable } = pbft;
  const { by, sequence } = statement;
  if (sequence <= stable.sequence) return;
  const claimsMax = internalLimitsOf(pbft.config).pbftCheckpoints;
  const others = (claims.get(by) ?? []).filter((one) => one.sequence !== sequence);
  claims.set(by, [...others, statement].slice(-claimsMax));
  makeStable(pbft, sequence);
}

/**
 * A checkpoint is stable once a quorum reports the same digest. Even lagging replicas then no
 * longer need the log before it.
 */
function makeStable(pbft: Pbft, sequence: number): void {
  if (!pbft.checkpoints.has(sequence)) return;
  const all = [...pbft.claims.values()].flat().filter((one) => one.sequence === sequence);
  for (const { digest } of all) {
    const matching = all.filter((one) => one.digest === digest);
    if (matching.length >= pbft.quorum) return onStable(pbft, matching);
  }
}

/** Makes the local checkpoint stable, given a quorum of matching checkpoint messages. */
export function onStable(pbft: Pbft, proof: readonly Checkpoint[]): void {
  const { checkpoints, stable, out } = pbft;
  const [first] = proof;
  if (first === undefined || first.sequence <= stable.sequence) return;
  const { sequence, digest } = first;
  pbft.gatherer.discardThrough(pbft.executed);
  const own = checkpoints.get(sequence);
  if (own === undefined) return;
  if (own.statement.digest !== digest) {
    broken(`the state after ${sequence} is not the one that a quorum has`);
  }
  pbft.stable = { sequence, proof, state: own.state };
  out.persist({ kind: 'stable', proof });
  pbft.trace?.({ ev: 'checkpointStable', term: pbft.view, slot: sequence, digest });
  dropUpTo(pbft, sequence);
}

/** Garbage-collects everything that a stable checkpoint covers. */
export function dropUpTo(pbft: Pbft, sequence: number): void {
  const { slots, batches, checkpoints, claims } = pbft;
  for (const old of slots.keys()) if (old <= sequence) slots.delete(old);
  for (const old of checkpoints.keys()) if (old <= sequence) checkpoints.delete(old);
  for (const [by, all] of claims) {
    claims.set(
      by,
      all.filter((one) => one.sequence > sequence),
    );
  }
  const used = new Set<string | undefined>();
  for (const { accepted, orders, committed } of slots.values()) {
    used.add(accepted?.digest).add(committed?.digest);
    for (const ordered of orders.keys()) used.add(ordered);
  }
  for (const digest of batches.keys()) if (!used.has(digest)) batches.delete(digest);
}

/** Retransmits the latest unstable checkpoint. */
export function repeatCheckpoint({ checkpoints, out }: Pbft, to: NodeId): void {
  const newest = [...checkpoints.values()].at(-1);
  if (newest !== undefined) out.send(to, newest.statement, out.lastSequence);
}
