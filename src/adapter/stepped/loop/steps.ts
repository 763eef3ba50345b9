/**
 * The loop itself. In each step, every process gets the inputs that its nodes have collected, and
 * the nodes then perform their effects in turn. So a run does not depend on whether nodes share a
 * process, unless they share state in it.
 */

import { type LoopContext, shortStepMs } from '../../../system-kind/step-loop.ts';
import type { Exchange } from '../exchange.ts';
import type { ProgramOutput } from '../output.ts';
import { type ProgramHooks, type RunningProgram, testErrorOf } from '../program.ts';
import type { SteppedSystem } from '../system.ts';
import { type TraceRecorder, traceRecorder } from '../trace/recorder.ts';
import { startProgram } from './programs.ts';

export interface StepParts {
  readonly output: ProgramOutput;
  /** How long after the last round trip the nodes' ticks may wait for another input. */
  idleMs(): number;
  /** Has every node tick. */
  tick(): void;
  /** Has every node perform its effects. */
  perform(): void;
  awaitsSync(): boolean;
  /** Whether a stall is being confirmed with short steps. */
  isShort(): boolean;
  /** Called before each step. */
  isStopped(): boolean;
}

/**
 * While a node waits for a write, steps are this much shorter. An election takes several writes in
 * turn, and a whole step for each would leave a test few commits.
 */
const syncStep = 1 / 4;

export class Steps {
  readonly output: ProgramOutput;
  readonly trace: TraceRecorder | undefined;
  stepMs = 1;
  readonly #stepped: SteppedSystem;
  readonly #context: LoopContext;
  readonly #parts: StepParts;
  readonly #hooks: ProgramHooks;
  readonly #isIsolated: boolean;
  /** By node, or with the empty name if they share it. */
  readonly #programs = new Map<string, RunningProgram>();
  #wait: (PromiseWithResolvers<void> & { pending: number }) | undefined;
  #failure: Error | undefined;
  /** The time of the last round trip. */
  #lastNs = 0;

  constructor(stepped: SteppedSystem, context: LoopContext, parts: StepParts) {
    this.#stepped = stepped;
    this.#context = context;
    this.#parts = parts;
    this.output = parts.output;
    this.#isIsolated = context.spec.sim?.stepLoop?.isolated === true;
    this.trace = traceRecorder(context.spec.env, () => context.timeline.nowNs());
    this.#hooks = {
      onTrace: this.trace?.record,
      nodes: [...context.nodes, ...(context.spares ?? [])],
      output: this.output,
      schedule: () => undefined,
      onResponse: () => this.#inHarness(() => this.#onResponse()),
      onError: (error) =>
        this.#inHarness(() => {
          this.#failure ??= testErrorOf(stepped.file, error);
          this.#wait?.reject(this.#failure);
        }),
    };
  }

  /** Returns the exchange of a node that starts. */
  attach(node: string): Exchange {
    const name = this.#isIsolated ? node : '';
    const program =
      this.#programs.get(name) ??
      startProgram(this.#stepped, this.#context, this.#hooks, name || undefined);
    this.#programs.set(name, program);
    return program.exchange;
  }

  detach(node: string): void {
    this.#programs.get('')?.exchange.detach(node);
    this.#programs.get(node)?.close(false);
    this.#programs.delete(node);
  }

  close(isSound: boolean): void {
    for (const program of this.#programs.values()) program.close(isSound && !this.#failure);
    this.#programs.clear();
  }

  /** One step. It schedules the next. */
  fire(): void {
    if (this.#failure) throw this.#failure;
    if (this.#parts.isStopped()) return;
    const { timeline, simulation } = this.#context;
    this.#parts.tick();
    const due: Exchange[] = [];
    for (const { exchange } of this.#programs.values()) if (exchange.hasInputs) due.push(exchange);
    // A round trip costs more than a few ticks, which nodes get at different times.
    const canWait =
      !this.#parts.isShort() && timeline.nowNs() < this.#lastNs + this.#parts.idleMs() * 1e6 - 1;
    if (due.length === 0 || (canWait && due.every(({ hasOnlyTicks }) => hasOnlyTicks)))
      return this.#scheduleNext();
    this.#lastNs = timeline.nowNs();
    const wait = { ...Promise.withResolvers<void>(), pending: due.length };
    this.#wait = wait;
    timeline.waitFor(
      wait.promise.then(() => {
        this.#parts.perform();
        this.#scheduleNext();
      }),
    );
    const fire = (): void => {
      for (const exchange of due) exchange.flush();
    };
    if (simulation) simulation.timeline.push(timeline.nowNs(), { fire });
    else fire();
  }

  #scheduleNext(): void {
    const { timeline } = this.#context;
    const usualMs = this.stepMs * (this.#parts.awaitsSync() ? syncStep : 1);
    const ms = this.#parts.isShort() ? Math.min(usualMs, shortStepMs) : usualMs;
    timeline.push(timeline.nowNs() + Math.ceil(ms * 1e6), this);
  }

  #onResponse(): void {
    const wait = this.#wait;
    if (wait !== undefined && --wait.pending === 0) wait.resolve();
  }

  #inHarness(run: () => void): void {
    const { simulation } = this.#context;
    if (simulation) simulation.harness.at(0, run);
    else run();
  }
}
