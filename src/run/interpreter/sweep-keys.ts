/**
 * The end of the final phase: every key of the run is read on every node that serves clients. Keys
 * that lack a write are read again, at growing intervals, until they converge or their time is up;
 * that is what separates a lost write from a stale read.
 */

import { isDeepStrictEqual } from 'node:util';
import { keysOf } from '#checkers/lost-writes/accesses';
import type { Context, Generator, Next, Thread } from '#packages/core/generator/generator';
import { emit, pending } from '#packages/core/generator/source';
import type { History, Invocation, Key, Operation } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { isRefusal } from '#packages/core/history/refusal';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { FinalReads } from '#workloads/workload';

/** The keys that a node had not served when the sweep gave up. */
export interface UnreadKeys {
  readonly node: string;
  readonly count: number;
  /** One of them, with its last read. */
  readonly key: Key;
  readonly read: Invocation;
  /** An error, or the response of another node. */
  readonly response: Operation;
}

export interface SweepPlan {
  readonly reads: FinalReads;
  /** Grows while the sweep runs. */
  readonly history: History;
  /** The position in the history where the final phase began. */
  readonly finalFrom: number;
  /** Only the first so many threads read. Default: all. */
  readonly clients?: number;
  nodeOf(thread: number): string;
  /** Whether the thread's node is gone for the rest of the run. */
  isLost(thread: number): boolean;
  /** How long a read may keep failing, and how long stale replicas may take to converge. */
  readonly patienceNs: number;
  /**
   * Whether to stop reading through a node that keeps redirecting to another, which reads every key
   * itself.
   */
  readonly skipsRedirecting?: boolean;
  /** Whether a read counts only if the node serves it itself, because replicas are compared. */
  readonly needsOwnReads?: boolean;
  onUnread?(unread: UnreadKeys): void;
  mark(phase: 'sweep' | 'settled'): void;
}

/**
 * Where reads must be fresh the verdict is certain at once, and a short wait only decides between
 * `lost-write` and a stale read.
 */
const freshWaitNs = 1e9;
const firstPauseNs = 50e6;
const pauseMaxNs = 2e9;
const pollNs = 5e6;
/** After this many consecutive failures, a node is skipped until the next round. */
const failuresMax = 3;
const redirectsMax = 2;

interface NodeWork {
  readonly node: string;
  /** The last response for each owed key that has had one. */
  readonly responses: Map<Key, Operation>;
  /** Keys that it has yet to read successfully. */
  readonly owed: Set<Key>;
  /** The keys that this round has yet to send, the next one last. */
  queue: Key[];
  failures: number;
  isSkipped?: true;
  /** The reads that another node has served for it; undefined once it has served one itself. */
  redirects: number | undefined;
}

/**
 * The keys that the run used, and by node those that its clients have already read in the final
 * phase.
 */
function coverage({ history, finalFrom, reads, needsOwnReads }: SweepPlan) {
  const keys = new Set<Key>();
  const readOn = new Map<string, Set<Key>>();
  for (const { invoke, completion } of pairs(history)) {
    if (invoke.index < finalFrom) {
      for (const key of keysOf(invoke)) keys.add(key);
    } else if (completion?.type === 'ok') {
      const node = invoke.node ?? '';
      const read = readOn.get(node) ?? new Set();
      const counts = !needsOwnReads || (completion.node ?? node) === node;
      for (const key of keysOf(invoke)) if (counts && reads.read(key).f === invoke.f) read.add(key);
      readOn.set(node, read);
    }
  }
  return { keys, readOn };
}

/**
 * Unlike other generators it has mutable state: it depends on the whole history, and only the
 * interpreter calls it.
 */
class Sweep implements Generator {
  readonly #plan: SweepPlan;
  readonly #nodes: ReadonlyMap<string, NodeWork>;
  readonly #open = new Map<number, { readonly work: NodeWork; readonly key: Key }>();
  #sent: { readonly work: NodeWork; readonly key: Key } | undefined;
  #notBeforeNs = 0;
  #pauseNs = firstPauseNs;
  #lastOkNs: number;
  /** Set when a write is first found missing. */
  #settlesNs: number | undefined;
  #isSettled = false;

  constructor(plan: SweepPlan, nodes: ReadonlyMap<string, NodeWork>, nowNs: number) {
    this.#plan = plan;
    this.#nodes = nodes;
    this.#lastOkNs = nowNs;
  }

  next(context: Context): Next {
    const { timeNs } = context;
    const concurrency = this.#plan.clients ?? context.concurrency;
    if (timeNs < this.#notBeforeNs) return pending(this, this.#notBeforeNs);
    if (!this.#isSettled && timeNs >= (this.#settlesNs ?? Infinity) && this.#open.size === 0) {
      this.#settle();
    }
    for (let thread = 0; thread < concurrency; thread += 1) {
      const work = context.isFree(thread) ? this.#workOf(thread) : undefined;
      if (work === undefined || work.failures >= failuresMax) continue;
      const key = work.queue.at(-1);
      // `isLost` comes last, because it is the most expensive.
      if (key === undefined || this.#plan.isLost(thread)) continue;
      this.#sent = { work, key };
      return emit({ kind: 'invoke', timeNs, thread, op: this.#plan.reads.read(key) }, this);
    }
    if (this.#open.size > 0) return pending(this, timeNs + pollNs);
    const alive = this.#alive(concurrency);
    if (this.#planRound(alive, timeNs)) return pending(this, this.#notBeforeNs);
    for (const work of alive) this.#reportUnread(work);
    return { kind: 'done' };
  }

  #reportUnread({ node, owed, responses }: NodeWork): void {
    const failed = [...responses].find(([key]) => owed.has(key));
    responses.clear();
    if (failed === undefined) return;
    const [key, response] = failed;
    const read = this.#plan.reads.read(key);
    this.#plan.onUnread?.({ node, count: owed.size, key, read, response });
  }

  #workOf(thread: number): NodeWork | undefined {
    return this.#nodes.get(this.#plan.nodeOf(thread));
  }

  #alive(concurrency: number): readonly NodeWork[] {
    const alive = new Set<NodeWork>();
    for (let thread = 0; thread < concurrency; thread += 1) {
      const work = this.#workOf(thread);
      if (work !== undefined && !this.#plan.isLost(thread)) alive.add(work);
    }
    return [...alive];
  }

  update(context: Context, event: Operation, thread: Thread): Generator {
    if (typeof thread !== 'number') return this;
    if (event.type === 'invoke' && this.#sent !== undefined) {
      this.#sent.work.queue.pop();
      this.#open.set(thread, this.#sent);
      this.#sent = undefined;
      return this;
    }
    const read = this.#open.get(thread);
    if (read === undefined) return this;
    this.#open.delete(thread);
    const isOwn = (event.node ?? read.work.node) === read.work.node;
    if (event.type !== 'ok' || (this.#plan.needsOwnReads && !isOwn)) {
      read.work.failures += 1;
      if (!isRefusal(event)) read.work.responses.set(read.key, event);
      return this;
    }
    read.work.failures = 0;
    read.work.responses.delete(read.key);
    read.work.owed.delete(read.key);
    this.#lastOkNs = context.timeNs;
    if (this.#plan.skipsRedirecting)
      this.#countRedirect(read.work, this.#nodes.get(event.node ?? ''));
    return this;
  }

  #countRedirect(work: NodeWork, responder: NodeWork | undefined): void {
    if (responder === work) work.redirects = undefined;
    // A key that lacks a write is read again on every node.
    if (work.redirects === undefined || this.#settlesNs !== undefined) return;
    work.redirects += 1;
    const isCovered = responder !== undefined && !responder.isSkipped;
    if (work.redirects < redirectsMax || !isCovered) return;
    work.isSkipped = true;
    work.owed.clear();
    work.queue = [];
  }

  /** The wait is over: the keys that still lack a write are read one last time. */
  #settle(): void {
    this.#isSettled = true;
    this.#plan.mark('settled');
    this.#readAgain(this.#missing());
  }

  #missing(): readonly Key[] {
    return this.#plan.reads.missing?.(this.#plan.history) ?? [];
  }

  #readAgain(keys: readonly Key[]): void {
    for (const work of this.#nodes.values()) {
      for (const key of keys) work.owed.add(key);
      work.queue = [...work.owed].reverse();
      work.failures = 0;
    }
  }

  /** Whether there is another round. */
  #planRound(alive: readonly NodeWork[], nowNs: number): boolean {
    const { patienceNs, reads } = this.#plan;
    const blockedNs = (reads.blockedMs ?? 0) * 1e6;
    // With a longer lease, every node would wait that long for every lock.
    const limitNs = patienceNs + pauseMaxNs + (blockedNs <= patienceNs ? blockedNs : 0);
    if (alive.length === 0 || nowNs - this.#lastOkNs > limitNs) return false;
    const missing = this.#isSettled ? [] : this.#missing();
    if (missing.length === 0 && alive.every(({ owed }) => owed.size === 0)) return false;
    if (missing.length > 0) {
      const waitNs = reads.mayBeStale === true ? patienceNs : Math.min(freshWaitNs, patienceNs);
      this.#settlesNs ??= nowNs + waitNs;
    }
    this.#readAgain(missing);
    const untilNs = this.#isSettled ? Infinity : (this.#settlesNs ?? Infinity);
    this.#notBeforeNs = Math.max(nowNs + 1, Math.min(nowNs + this.#pauseNs, untilNs));
    this.#pauseNs = Math.min(2 * this.#pauseNs, pauseMaxNs);
    return true;
  }
}

/** The operations, without the reads that the sweep of this history sends anyway. */
export function unswept(
  operations: readonly Invocation[],
  reads: FinalReads,
  history: History,
): readonly Invocation[] {
  const used = new Set(history.map(({ key }) => key));
  const isSwept = (op: Invocation): boolean =>
    op.key !== undefined && used.has(op.key) && isDeepStrictEqual(op, reads.read(op.key));
  return operations.filter((op) => !(isReadOnly(op) && isSwept(op)));
}

/**
 * Returns the generator that reads, at each node, the keys that it has not yet served in the final
 * phase. Does nothing if no node served a client in the final phase: such a run fails or is
 * inconclusive for that reason.
 */
export function sweepKeys(plan: SweepPlan, nowNs: number): Generator {
  const { keys, readOn } = coverage(plan);
  const nodes = new Map(
    [...readOn].map(([node, read]): [string, NodeWork] => {
      const owed = keys.difference(read);
      const queue = [...owed].reverse();
      return [node, { node, responses: new Map(), owed, queue, failures: 0, redirects: 0 }];
    }),
  );
  if (nodes.size > 0) plan.mark('sweep');
  return new Sweep(plan, nodes, nowNs);
}
