/**
 * Requests to disks. Each disk has at most one in flight, which is retransmitted on timeout.
 *
 *     write own blocks ------>
 *                      <------  written
 *     read all blocks  ------>  only now, so that any later reader finds our blocks
 *                      <------  blocks
 */

import { unreachable } from '../../../packages/core/invariant.ts';
import type { DiskProgress, Leader, Page, Processor, Request } from './core.ts';
import type { Block } from './messages.ts';
import { chunkFor } from './snapshots.ts';

/** The retransmission timeout. */
export const retryMs = <C>({ config }: Processor<C>): number => config.timing.electionTimeoutMs / 4;

/** Sends each idle disk its next request, and retransmits overdue ones. */
export function sendRequests<C>(processor: Processor<C>): void {
  const { nowMs, out } = processor;
  for (const disk of processor.disks) {
    if (disk.request === undefined) {
      const message = nextRequest(processor, disk);
      if (message === undefined) continue;
      disk.request = { message, sentMs: nowMs };
      disk.askedMs = nowMs;
    } else if (nowMs - disk.request.sentMs < retryMs(processor)) continue;
    disk.request.sentMs = nowMs;
    out.send(disk.node, disk.request.message, 0);
  }
}

/**
 * Sends heartbeats to all disks. They do not wait for in-flight requests, so that a slow disk does
 * not make the leader look dead.
 */
export function sendHeartbeats<C>(processor: Processor<C>): void {
  const { role, nowMs, config, disks, out } = processor;
  if (role.kind === 'follower' || nowMs < processor.aliveMs) return;
  processor.aliveMs = nowMs + config.timing.heartbeatMs;
  const message = { kind: 'alive', ...nextStamp(processor) } as const;
  for (const { node } of disks) out.send(node, message, 0);
}

function nextRequest<C>(processor: Processor<C>, disk: DiskProgress<C>): Request<C> | undefined {
  const { role } = processor;
  switch (role.kind) {
    case 'follower':
      return processor.loading?.from === disk.node
        ? load(processor, disk)
        : role.page && readPage(processor, disk, role.page);
    case 'candidate':
      return disk.written === undefined
        ? write(processor, [])
        : readPage(processor, disk, role.page);
    case 'leader':
      return leadOrSave(processor, disk, role);
    default:
      return unreachable(role);
  }
}

/**
 * Alternates snapshot chunks with other requests, so that a large snapshot does not block commands.
 */
function leadOrSave<C>(
  processor: Processor<C>,
  disk: DiskProgress<C>,
  role: Leader,
): Request<C> | undefined {
  const next = disk.hasSaved ? lead(processor, disk, role) : undefined;
  const chunk = next === undefined ? chunkFor(processor, disk) : undefined;
  disk.hasSaved = chunk !== undefined;
  if (chunk !== undefined) return { kind: 'save', ...nextStamp(processor), chunk };
  return next ?? lead(processor, disk, role);
}

function load<C>(processor: Processor<C>, { node }: DiskProgress<C>): Request<C> {
  const chunk = processor.gatherer.wantedOf(node);
  const stamp = nextStamp(processor);
  return chunk === undefined ? { kind: 'load', ...stamp } : { kind: 'load', ...stamp, chunk };
}

function lead<C>(
  processor: Processor<C>,
  disk: DiskProgress<C>,
  { reads }: Leader,
): Request<C> | undefined {
  const { log, ballot, chosen, nowMs, config } = processor;
  if (disk.isUnread) return readHeaders(processor);
  const after = disk.written ?? disk.checked;
  // A disk that needs discarded entries gets a snapshot first.
  const isInLog = after >= log.offset;
  const blocks = log
    .from(after, isInLog ? config.limits.maxBatchEntries : 0)
    .map((entry, i): Block<C> => ({ ...entry, term: ballot, slot: after + 1 + i }));
  const isDue = nowMs - disk.askedMs >= config.timing.heartbeatMs;
  const isHeaderStale = isDue && disk.told < chosen;
  if (blocks.length > 0 || isHeaderStale || disk.written === undefined)
    return write(processor, blocks);
  // Also poll when idle, to detect a higher ballot.
  const newest = reads.at(-1)?.round ?? 0;
  return isDue || newest > disk.confirmed ? readHeaders(processor) : undefined;
}

function nextStamp<C>(processor: Processor<C>): Processor<C>['stamp'] {
  const { life, number } = processor.stamp;
  processor.stamp = { life, number: number + 1 };
  return processor.stamp;
}

function write<C>(processor: Processor<C>, blocks: readonly Block<C>[]): Request<C> {
  const { ballot, chosen } = processor;
  return { kind: 'write', ...nextStamp(processor), ballot, chosen, blocks };
}

function readHeaders<C>(processor: Processor<C>): Request<C> {
  const stamp = nextStamp(processor);
  processor.trace?.({ ev: 'roundStarted', term: processor.ballot, round: stamp.number });
  return { kind: 'read', ...stamp, after: 0, count: 0 };
}

function readPage<C>(
  processor: Processor<C>,
  { node }: DiskProgress<C>,
  { after, count, answers }: Page<C>,
): Request<C> | undefined {
  if (answers.has(node)) return undefined;
  return { kind: 'read', ...nextStamp(processor), after, count };
}
