/**
 * Owns the program's processes in one test, and performs the round trips to them. A round trip
 * sends one line with the queued inputs, and receives one line of effects. An `Exchange` holds the
 * queue of one process. All nodes of a build share a process, unless the test is `isolated`, which
 * gives each start of a node its own.
 */

import type { LoopContext } from '../../../system-kind/step-loop.ts';
import { type Program, programFor } from '../builds.ts';
import type { Exchange } from '../exchange.ts';
import { InputCounts } from '../input-counts.ts';
import type { ProgramOutput } from '../output.ts';
import { type ProgramHooks, type RunningProgram, testErrorOf } from '../program.ts';
import type { SteppedSystem } from '../system.ts';
import { type TraceRecorder, traceRecorder } from '../trace/recorder.ts';
import { startProgram } from './programs.ts';

export class RoundTrips {
  readonly output: ProgramOutput;
  readonly trace: TraceRecorder | undefined;
  readonly counts: InputCounts;
  readonly #stepped: SteppedSystem;
  readonly #context: LoopContext;
  readonly #hooks: ProgramHooks;
  readonly #isIsolated: boolean;
  /** The running programs: by node if each has its own process, and otherwise by build. */
  readonly #programs = new Map<string | Program, RunningProgram>();
  #wait: (PromiseWithResolvers<void> & { pending: number }) | undefined;
  #failure: Error | undefined;

  constructor(stepped: SteppedSystem, context: LoopContext, output: ProgramOutput) {
    this.#stepped = stepped;
    this.#context = context;
    this.output = output;
    // The simulated runtime has no real clock to measure with, and it has its own watchdog.
    this.counts = new InputCounts(context.simulation && (() => 0));
    this.#isIsolated = context.spec.sim?.stepLoop?.isolated === true;
    this.trace = traceRecorder(context.spec.env, () => context.timeline.nowNs());
    this.#hooks = {
      onTrace: this.trace?.record,
      nodes: [...context.nodes, ...(context.spares ?? [])],
      hasClients: stepped.clientNetwork !== undefined,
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

  /** Returns the exchange of a node that starts with these options. */
  attach(node: string, options: unknown = this.#context.spec.systemOptions): Exchange {
    const program = programFor(this.#stepped, options);
    const name = this.#isIsolated ? node : undefined;
    const running =
      this.#programs.get(name ?? program) ??
      startProgram({ ...this.#stepped, program }, this.#context, this.#hooks, name);
    this.#programs.set(name ?? program, running);
    return running.exchange;
  }

  detach(node: string): void {
    for (const { exchange } of this.#programs.values()) exchange.detach(node);
    this.#programs.get(node)?.close(false);
    this.#programs.delete(node);
  }

  close(isHealthy: boolean): void {
    for (const program of this.#programs.values()) program.close(isHealthy && !this.#failure);
    this.#programs.clear();
  }

  /** Throws the error of a program that has broken the contract between two round trips. */
  throwIfFailed(): void {
    if (this.#failure) throw this.#failure;
  }

  /** Returns the exchanges that have queued inputs. */
  due(): readonly Exchange[] {
    const due: Exchange[] = [];
    for (const { exchange } of this.#programs.values()) if (exchange.hasInputs) due.push(exchange);
    return due;
  }

  /**
   * Sends the inputs of these exchanges, and resolves once every process has returned its effects.
   */
  run(due: readonly Exchange[]): Promise<void> {
    const { spec, timeline, simulation } = this.#context;
    const wait = { ...Promise.withResolvers<void>(), pending: due.length };
    this.#wait = wait;
    this.counts.sent(due.map(({ queued }) => queued));
    const fire = (): void => {
      for (const exchange of due) exchange.flush();
    };
    const atNs = spec.sim?.stepLoop?.frozenClock ? 0 : timeline.nowNs();
    if (simulation) simulation.timeline.push(atNs, { fire });
    else fire();
    return wait.promise;
  }

  #onResponse(): void {
    const wait = this.#wait;
    if (wait === undefined || --wait.pending !== 0) return;
    this.counts.responded();
    wait.resolve();
  }

  #inHarness(run: () => void): void {
    const { simulation } = this.#context;
    if (simulation) simulation.harness.at(0, run);
    else run();
  }
}
