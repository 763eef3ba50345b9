/**
 * Generators for the phases of a run:
 *
 *     main: the workload under faults | heal: all faults end | final: every client is served again
 *     0 ........................ time                          ............... recovery deadline
 */

import type { Context, Generator, Next, Thread } from '#packages/core/generator/generator';
import { emit, pending } from '#packages/core/generator/source';
import type { Invocation, Operation } from '#packages/core/history/operation';
import type { FollowUp } from '#workloads/workload';
import type { Timeline } from '../../system-kind/timeline.ts';
import type { Backoff } from './backoff.ts';

/** The polling interval of a gate. */
const gatePollNs = 5_000_000;

/**
 * Pending until `isOpen`, then done. Unlike a pure generator it reads outside state, such as
 * whether the nemesis has healed.
 */
export function gate(isOpen: () => boolean): Generator {
  const self: Generator = {
    next: (context) => (isOpen() ? { kind: 'done' } : pending(self, context.timeNs + gatePollNs)),
    update: () => self,
  };
  return self;
}

/** Emits the operations of `inner`, but ends as soon as `isOver`. */
export function unless(isOver: () => boolean, inner: Generator): Generator {
  return {
    next(context) {
      if (isOver()) return { kind: 'done' };
      const next = inner.next(context);
      if (next.kind === 'done') return next;
      const then = unless(isOver, next.then);
      return next.kind === 'op' ? emit(next.planned, then) : pending(then, next.untilNs);
    },
    update: (context, event, thread) => unless(isOver, inner.update(context, event, thread)),
  };
}

/** Pending until this time on the run's clock. */
export function pause(untilNs: number): Generator {
  const self: Generator = {
    next: (context) => (context.timeNs >= untilNs ? { kind: 'done' } : pending(self, untilNs)),
    update: () => self,
  };
  return self;
}

/** Runs `act` as an event of its own, and is done afterwards. */
export function once(timeline: Pick<Timeline, 'soon'>, act: () => void): Generator {
  let isDone = false;
  timeline.soon(() => {
    act();
    isDone = true;
  });
  return gate(() => isDone);
}

/** Creates the generator at its first use, for phases that depend on the earlier ones. */
export function lazily(make: () => Generator): Generator {
  let made: Generator | undefined;
  const self: Generator = {
    next(context) {
      made ??= make();
      return made.next(context);
    },
    update: () => self,
  };
  return self;
}

/** The least pause between a thread's probes. */
const retryEveryNs = 50_000_000;

/** The state of one client thread in the final phase. */
type Progress =
  | { readonly kind: 'probing'; readonly notBeforeNs: number }
  /** `followUp` continues the operation after those that are `done`. */
  | {
      readonly kind: 'reading';
      readonly done: number;
      readonly followUp?: { readonly op: Invocation; readonly notBeforeNs: number };
    }
  | { readonly kind: 'probe-open'; readonly notBeforeNs: number }
  | { readonly kind: 'read-open'; readonly done: number; readonly op: Invocation };

/**
 * Each client thread invokes `probe` until it succeeds, which shows that its node serves again, and
 * then each of `operations` once. Ends when all threads have finished, or at `deadlineNs` on the
 * run's clock. A thread whose node `isLost` keeps probing, but is not waited for.
 */
export function finalPhase(
  concurrency: number,
  probe: Invocation,
  operations: readonly Invocation[],
  deadlineNs: number,
  isLost: (thread: number, isServed: boolean) => boolean = () => false,
  followUp?: FollowUp,
  backoff?: Backoff,
): Generator {
  const start: Progress = { kind: 'probing', notBeforeNs: 0 };
  return new FinalPhase(
    Array.from({ length: concurrency }, () => start),
    { probe, operations, deadlineNs, isLost, followUp, backoff },
  );
}

interface Plan {
  readonly probe: Invocation;
  readonly operations: readonly Invocation[];
  readonly deadlineNs: number;
  readonly isLost: (thread: number, isServed: boolean) => boolean;
  readonly followUp: FollowUp | undefined;
  readonly backoff: Backoff | undefined;
  /** When the first operation was invoked. */
  readonly startNs?: number;
}

class FinalPhase implements Generator {
  readonly #threads: readonly Progress[];
  readonly #plan: Plan;

  constructor(threads: readonly Progress[], plan: Plan) {
    this.#threads = threads;
    this.#plan = plan;
  }

  next(context: Context): Next {
    const { operations, isLost } = this.#plan;
    const through = this.#threads.every(
      (progress, thread) =>
        (progress.kind === 'reading' && progress.done === operations.length) ||
        isLost(thread, progress.kind === 'reading' || progress.kind === 'read-open'),
    );
    if (through || context.timeNs >= this.#plan.deadlineNs) return { kind: 'done' };
    for (let thread = 0; thread < this.#threads.length; thread += 1) {
      const step = context.isFree(thread) ? this.#step(thread, context.timeNs) : undefined;
      if (step === undefined) continue;
      const planned = { kind: 'invoke', timeNs: context.timeNs, thread, op: step.op } as const;
      const plan = { startNs: context.timeNs, ...this.#plan };
      return emit(planned, new FinalPhase(this.#threads.with(thread, step.after), plan));
    }
    return pending(this, context.timeNs + gatePollNs);
  }

  #step(thread: number, nowNs: number): { op: Invocation; after: Progress } | undefined {
    const progress = this.#threads[thread] as Progress;
    if (progress.kind === 'probing' && nowNs >= progress.notBeforeNs) {
      // Jitter: retries that arrive together would overload the cluster again.
      const share = 1 - thread / (2 * this.#threads.length);
      const notBeforeNs = nowNs + share * (this.#plan.backoff?.intervalNs(nowNs) ?? 0);
      return { op: this.#plan.probe, after: { kind: 'probe-open', notBeforeNs } };
    }
    if (progress.kind !== 'reading') return undefined;
    const { done, followUp } = progress;
    if (followUp !== undefined && nowNs < followUp.notBeforeNs) return undefined;
    const op = followUp?.op ?? this.#plan.operations[done];
    return op === undefined ? undefined : { op, after: { kind: 'read-open', done, op } };
  }

  update(context: Context, event: Operation, thread: Thread): Generator {
    if (event.type === 'invoke' || typeof thread !== 'number') return this;
    const progress = this.#threads[thread];
    if (progress?.kind === 'probe-open') {
      const notBeforeNs = Math.max(progress.notBeforeNs, context.timeNs + retryEveryNs);
      return this.#with(
        thread,
        event.type === 'ok' ? { kind: 'reading', done: 0 } : { kind: 'probing', notBeforeNs },
      );
    }
    // A failed final read is not retried: the probe has shown that the node serves.
    if (progress?.kind === 'read-open') {
      const { done, op } = progress;
      const elapsedMs = (context.timeNs - (this.#plan.startNs ?? 0)) / 1e6;
      const next = this.#plan.followUp?.(op, event, elapsedMs);
      if (next === undefined) return this.#with(thread, { kind: 'reading', done: done + 1 });
      const followUp = { op: next.op, notBeforeNs: context.timeNs + next.afterMs * 1e6 };
      return this.#with(thread, { kind: 'reading', done, followUp });
    }
    return this;
  }

  #with(thread: number, progress: Progress): FinalPhase {
    return new FinalPhase(this.#threads.with(thread, progress), this.#plan);
  }
}
