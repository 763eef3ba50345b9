/**
 * Extracts the acknowledged writes of a history, and pairs each read with the write that it must
 * return. `revealing.ts` uses them to tell whether a run could have shown a bug. A padded value is
 * one that the workload has extended to a large size.
 */

import type { History, Operation } from '#packages/core/history/operation';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { shippedWorkloads } from '#workloads/index';
import { workloadOf } from '../../../run/folder/recorded.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';

interface Completed {
  /** The invocation, which names the client's own node. */
  readonly op: Operation;
  readonly endNs: number;
  /** The last node that had the request, after any redirects. */
  readonly node: string;
}

/** An acknowledged update. */
export interface Write extends Completed {
  /** The size of the write's longest padded value. */
  readonly bytes: number;
  /** The previous write of its key, if this one replaces the value instead of adding to it. */
  readonly replaced: Write | undefined;
  /** The time since which the write's key has had a value. It is infinite for a delete. */
  readonly presentSinceNs: number;
  /** The oldest earlier write that is still part of the value, as in a list or a set. */
  readonly oldest: Write | undefined;
}

/** A read of a key that was written. It need not have succeeded. */
export interface Read extends Completed {
  readonly isOk: boolean;
  /** The last write of its key that was acknowledged before it began. */
  readonly latest: Write;
  /** Whether a later write, perhaps an indeterminate one, may have replaced that value. */
  readonly mayBeReplaced: boolean;
}

export interface Requests {
  readonly writes: readonly Write[];
  readonly reads: readonly Read[];
}

const replacingOperations = ['write', 'cas', 'delete'];

/**
 * The placeholder key of an operation that has no key, such as a poll, which may return any write.
 */
const anyKey = Symbol('any key');

/**
 * Returns the keys that an operation reads if `isRead` is set, and otherwise those that it writes.
 */
function keysOf({ f, key, value }: Operation, isRead: boolean): unknown[] {
  if (f !== 'txn' || !Array.isArray(value)) return [key ?? anyKey];
  return value.filter((step) => (step?.[0] === 'r') === isRead).map((step) => step?.[1]);
}

function longestText(value: unknown): number {
  if (typeof value === 'string') return value.length;
  return Math.max(0, ...Object.values(Object(value)).map(longestText));
}

function writeOf(completed: Completed, previous: Write | undefined, bytes: number): Write {
  const { op, endNs } = completed;
  const replaces = replacingOperations.includes(op.f);
  return {
    ...completed,
    bytes,
    replaced: replaces ? previous : undefined,
    presentSinceNs:
      op.f === 'delete' ? Infinity : Math.min(endNs, previous?.presentSinceNs ?? endNs),
    oldest: replaces ? undefined : (previous?.oldest ?? previous),
  };
}

/**
 * Returns the acknowledged writes of a history, and its reads with the writes that they had to
 * show.
 */
export function requestsIn(spec: TestSpec, history: History): Requests {
  const isPadded = 'valueSize' in spec.workloadOptions && shippedWorkloads.has(spec.workload);
  const padding = isPadded ? workloadOf({ spec }) : undefined;
  // In a workload without reads, such as a queue, the responses to updates show the state.
  const hasReads = history.some((one) => one.process !== 'nemesis' && isReadOnly(one));
  const latestByKey = new Map<unknown, Write>();
  const lastReplacement = new Map<unknown, Operation>();
  const pending = new Map<unknown, { op: Operation; expected: Write[] }>();
  const [writes, reads]: [Write[], Read[]] = [[], []];
  for (const one of history) {
    if (one.process === 'nemesis') continue;
    if (one.type === 'invoke') {
      if (replacingOperations.includes(one.f)) lastReplacement.set(one.key, one);
      const showsState = hasReads ? isReadOnly(one) : !replacingOperations.includes(one.f);
      const keys = showsState || one.f === 'txn' ? keysOf(one, true) : [];
      pending.set(one.process, {
        op: one,
        expected: keys.flatMap((key) => latestByKey.get(key) ?? []),
      });
      continue;
    }
    const { op = one, expected = [] } = pending.get(one.process) ?? {};
    const completed = { op, endNs: one.time, node: one.node ?? op.node ?? '' };
    for (const latest of expected) {
      const mayBeReplaced = (lastReplacement.get(latest.op.key)?.time ?? 0) > latest.op.time;
      reads.push({ ...completed, isOk: one.type === 'ok', latest, mayBeReplaced });
    }
    if (one.type !== 'ok' || isReadOnly(op)) continue;
    const keys = keysOf(op, false);
    const write = writeOf(
      completed,
      latestByKey.get(keys[0]),
      padding ? longestText(padding.call(op)) : 0,
    );
    writes.push(write);
    for (const key of [...keys, anyKey]) latestByKey.set(key, write);
  }
  return { writes, reads };
}
