/**
 * Paces a workload in load steps. Unlike `stagger`, an open-loop step skips no request: one that
 * finds no free client waits, and its latency counts from its scheduled time. Each step drains
 * before the next begins.
 */

import type { Context, Generator, Next, Thread } from '#packages/core/generator/generator';
import { done, emit, pending, sooner } from '#packages/core/generator/source';
import type { Operation } from '#packages/core/history/operation';
import type { LoadStep } from '#packages/core/metrics/capacity';
import { type ClientPool, clientPool, pooledContext } from './client-pool.ts';
import { Step, type StepPlan, type Steps } from './step.ts';

export interface SteppedOptions {
  readonly steps: Steps;
  readonly clients: number;
  readonly servers: number;
  /** Adds what was observed of the cluster. */
  readonly annotate?: ((step: LoadStep) => LoadStep) | undefined;
  readonly onStep?: (step: LoadStep) => void;
}

/** A step ends on time even if its workload waits for an event. */
const pollNs = 100e6;

/**
 * A generator that paces a workload in load steps. Unlike other generators it has mutable state:
 * each step depends on the measurements so far.
 */
export class SteppedLoad implements Generator {
  readonly #options: SteppedOptions;
  readonly #pools = new Map<number, ClientPool>();
  #workload: Generator;
  #step: Step | undefined;
  /** Of the step that begins in the next turn. */
  #plan: StepPlan | undefined;
  /** The operation that was emitted last. It counts once it is invoked. */
  #emitted: { readonly dueNs: number; readonly workload: Generator } | undefined;

  constructor(workload: Generator, options: SteppedOptions) {
    this.#workload = workload;
    this.#options = options;
    this.#plan = options.steps.next().value ?? undefined;
  }

  /** The clients that were used, and at least one per server. */
  get used(): ClientPool {
    return this.#pool(Math.max(this.#options.servers, ...this.#pools.keys()));
  }

  /** The current step, for the status line. */
  get status(): string {
    if (this.#plan === undefined) return 'finishing';
    const { phase, offered, clients } = this.#plan;
    return offered === undefined
      ? `${phase}, ${clients} clients`
      : `${Math.round(offered)}/s offered${phase === 'confirm' ? ', long step' : ''}`;
  }

  next(context: Context): Next {
    const { timeNs } = context;
    if (this.#plan === undefined) return done;
    this.#step ??= new Step(this.#plan, timeNs);
    const step = this.#step;
    const wakeNs = step.plan.watch ? step.plan.watch(step, timeNs) : timeNs + pollNs;
    const dueNs = step.dueNs(timeNs);
    if (dueNs === undefined || wakeNs === undefined) return this.#drain(step, timeNs);
    if (dueNs > timeNs) return pending(this, Math.min(dueNs, wakeNs));
    const next = this.#workload.next(pooledContext(context, this.#pool(step.plan.clients)));
    if (next.kind === 'done') return done;
    if (next.kind === 'pending') {
      this.#workload = next.then;
      step.blocked();
      return pending(this, sooner(next.untilNs, wakeNs));
    }
    const { planned, then: workload } = next;
    if (planned.timeNs > timeNs) return pending(this, Math.min(planned.timeNs, wakeNs));
    if (planned.kind !== 'invoke') {
      this.#workload = workload;
      return emit(planned, this);
    }
    this.#emitted = { dueNs, workload };
    return emit({ kind: 'invoke', timeNs, dueNs, thread: planned.thread, op: planned.op }, this);
  }

  update(context: Context, event: Operation, thread: Thread): Generator {
    if (event.type !== 'invoke') this.#step?.completed(thread, event);
    else if (this.#emitted !== undefined) {
      this.#step?.sent(thread, this.#emitted.dueNs, event.time);
      this.#workload = this.#emitted.workload;
    }
    this.#workload = this.#workload.update(context, event, thread);
    return this;
  }

  #drain(step: Step, nowNs: number): Next {
    if (!step.isDrained) return pending(this);
    const own = step.measured();
    const measured = this.#options.annotate?.(own) ?? own;
    this.#options.onStep?.(measured);
    this.#plan = this.#options.steps.next(measured).value ?? undefined;
    this.#step = undefined;
    // The time that this took must not count as lag of the next step.
    return pending(this, nowNs + 1e6);
  }

  #pool(size: number): ClientPool {
    const { clients, servers } = this.#options;
    const pool = this.#pools.get(size) ?? clientPool(size, clients, servers);
    this.#pools.set(size, pool);
    return pool;
  }
}
