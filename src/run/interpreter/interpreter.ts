/**
 * The interpreter takes operations from a generator, has clients execute them, and records the
 * history. It works in turns:
 *
 *     record the completions that have arrived -> invoke operations until the generator has none that is due
 *
 * Completions come first, so that an operation that has ended never looks concurrent with one that
 * begins. An invocation is recorded before its client receives it, and a completion after the
 * client has returned it. The event loop runs between turns, so responses that arrive together are
 * recorded together and nothing starves. The same code runs in real and in virtual time.
 *
 *     ok, fail             the process continues
 *     info, or it threw    info; the thread continues as process + concurrency, with a new client
 *     open() threw         fail, since nothing was sent; the next operation opens again
 */

import { BadInput, messageOf } from '#packages/core/errors';
import { describeThreads, ThreadBoard } from '#packages/core/generator/context';
import type { Generator, Next, Planned, Thread } from '#packages/core/generator/generator';
import { problemsOf } from '#packages/core/generator/validate';
import type { Invocation, Operation, Process } from '#packages/core/history/operation';
import { isRefusal } from '#packages/core/history/refusal';
import type { Random } from '#packages/core/random/random';
import type { Timeline, Wake } from '../../system-kind/timeline.ts';
import type { Recorder } from './recorder.ts';
import { type Answer, type Client, type Open, ThreadWorker } from './worker.ts';

export type { Client, Open } from './worker.ts';

export interface InterpreterOptions {
  readonly generator: Generator;
  /** The number of client threads, 0 or more. */
  readonly concurrency: number;
  /** The first process of each thread, if it is not the thread's number. */
  readonly processes?: readonly number[] | undefined;
  /** The generator's source of randomness. */
  readonly random: Random;
  readonly timeline: Timeline;
  /** Not closed by the interpreter. */
  readonly recorder: Recorder;
  readonly open: Open;
  /**
   * Whether clients are prepared at the start and after each unsuccessful operation. Their threads
   * are busy meanwhile.
   */
  readonly preparesClients?: boolean;
  /**
   * The node to which a process is bound. Called before every operation; if the result changes, the
   * thread continues as a new process.
   */
  readonly node?: (process: number, thread: number) => string | undefined;
  /**
   * Executes the operations of the thread `nemesis`, which exists only if this is given. Closed at
   * the end.
   */
  readonly nemesis?: Client;
  /** Called when a time has come for which the generator was waiting. */
  readonly onWake?: (() => void) | undefined;
  /** Aborting it ends the run at once, as if the generator were exhausted. */
  readonly signal?: AbortSignal;
  /**
   * How long pending operations may take after the end before they are recorded as `info`; 5000 by
   * default.
   */
  readonly graceMs?: number;
  /** Called every `progressEveryMs`, 200 by default, and at the end. */
  readonly onProgress?: (progress: Progress) => void;
  readonly progressEveryMs?: number;
  /** Receives the generator's `log` lines, and harmless errors. */
  readonly onLog?: (message: string, timeNs: number) => void;
}

/** The counts are of client operations. */
export interface Progress {
  readonly timeNs: number;
  readonly invoked: number;
  readonly ok: number;
  readonly fail: number;
  /** Those of `fail` that are responses, such as a failed precondition; see `isRefusal`. */
  readonly refused: number;
  readonly info: number;
  /** Pending operations, including the nemesis's. */
  readonly running: number;
}

/** Why the interpreter has ended, and its final counts. */
export interface Interpreted {
  readonly ended: 'exhausted' | 'aborted';
  readonly progress: Progress;
}

const limits = {
  /** Generator steps in one turn: a few milliseconds of work. */
  stepsPerTurn: 256,
  /**
   * The polling interval of a generator that is pending without a deadline while no operation is
   * pending.
   */
  idlePollNs: 1_000_000,
  /**
   * How long it may stay so. No event will come, so only a generator that reads outside state could
   * continue.
   */
  idleMaxNs: 60e9,
  /**
   * An operation that is invoked at least this late records when it was due, to correct for
   * coordinated omission.
   */
  lateFromNs: 1_000_000,
} as const;

/**
 * Runs until the generator is exhausted and all operations have completed.
 *
 * Rejects with BadInput if the generator violates its contract, and with HarnessFailure if the
 * history cannot be written. Even then, pending operations are recorded as `info` where possible,
 * and all clients are closed.
 */
export const interpret = (options: InterpreterOptions): Promise<Interpreted> =>
  new Interpreter(options).run();

class Interpreter {
  readonly #options: InterpreterOptions;
  readonly #timeline: Timeline;
  readonly #recorder: Recorder;
  readonly #board: ThreadBoard;
  readonly #workers: readonly ThreadWorker[];
  readonly #counts = { invoked: 0, ok: 0, fail: 0, refused: 0, info: 0 };
  readonly #closing = new Set<Promise<void>>();
  readonly #ended = Promise.withResolvers<void>();
  #generator: Generator;
  #phase: 'generating' | 'finishing' | 'ended' = 'generating';
  #ending: Interpreted['ended'] = 'exhausted';
  /** The threads whose completions the next turn records. */
  #answered: ThreadWorker[] = [];
  /** The numbers of threads with a pending operation, and in a generator's `sleep`. */
  #running = 0;
  #sleeping = 0;
  #preparing = 0;
  #isTurnScheduled = false;
  #draining = false;
  /** Whether this turn may have settled a promise; see `Run`. */
  #mayHaveSettled = false;
  #idleSinceNs: number | undefined;
  #wake: Wake | undefined;
  #wakeNs = 0;
  #graceWake: Wake | undefined;
  #progressWake: Wake | undefined;

  constructor(options: InterpreterOptions) {
    this.#options = options;
    this.#timeline = options.timeline;
    this.#recorder = options.recorder;
    this.#generator = options.generator;
    const { concurrency, random, nemesis, processes = [] } = options;
    this.#board = new ThreadBoard({ concurrency, random, nemesis: nemesis !== undefined });
    for (const [thread, process] of processes.entries())
      while (Number(this.#board.processOf(thread)) < process) this.#board.retire(thread);
    this.#workers = this.#board.context.threads.map((thread) => this.#worker(thread));
  }

  async run(): Promise<Interpreted> {
    const { signal } = this.#options;
    const abort = (): void => this.#abort();
    signal?.addEventListener('abort', abort);
    try {
      this.#scheduleProgress();
      if (signal?.aborted === true) this.#abort();
      for (const worker of this.#workers) this.#prepare(worker);
      this.#soon();
      await this.#ended.promise;
    } finally {
      signal?.removeEventListener('abort', abort);
      await this.#closeAll();
    }
    const progress = this.#progress();
    this.#options.onProgress?.(progress);
    return { ended: this.#ending, progress };
  }

  #worker(thread: Thread): ThreadWorker {
    const worker = new ThreadWorker(thread, this.#board.processOf(thread), {
      nowNs: () => this.#timeline.nowNs(),
      answered: (answered) => {
        this.#answered.push(answered);
        this.#soon();
      },
      discard: (client, process) => this.#close(client, process),
    });
    if (thread === 'nemesis') worker.client = this.#options.nemesis;
    else worker.node = this.#options.node?.(thread, thread);
    return worker;
  }

  // ---- turns

  #soon(): void {
    if (this.#isTurnScheduled) return;
    this.#isTurnScheduled = true;
    this.#timeline.soon(this.#turn);
  }

  /** Returns whether it may have settled a promise. */
  readonly #turn = (): boolean => {
    this.#isTurnScheduled = false;
    if (this.#phase === 'ended') return false;
    this.#mayHaveSettled = false;
    try {
      this.#recordAnswers();
      if (this.#phase === 'generating') this.#invokeDue();
      if (this.#phase === 'finishing') this.#finish();
    } catch (error) {
      this.#fail(error);
    }
    return this.#mayHaveSettled;
  };

  readonly #onWake = (): boolean => {
    this.#wake = undefined;
    this.#options.onWake?.();
    return this.#turn();
  };

  /** An early wake-up only costs an empty turn, so a pending earlier one is kept. */
  #wakeAt(ns: number): void {
    if (this.#wake !== undefined && this.#wakeNs <= ns) return;
    this.#wake?.cancel();
    this.#wakeNs = ns;
    this.#wake = this.#timeline.at(ns, this.#onWake);
  }

  // ---- completions

  #recordAnswers(): void {
    if (this.#answered.length === 0) return;
    const answered = this.#answered;
    this.#answered = [];
    for (const worker of answered) {
      const { op, answer } = worker;
      if (op !== undefined && answer !== undefined) this.#complete(worker, op, answer);
    }
  }

  #complete(worker: ThreadWorker, op: Invocation, answer: Answer): void {
    const { thread } = worker;
    const event = this.#recordAnswer(worker, op, answer);
    worker.op = undefined;
    worker.answer = undefined;
    this.#running -= 1;
    this.#board.timeNs = event.time;
    this.#board.release(thread);
    if (thread !== 'nemesis') {
      this.#counts[answer.type] += 1;
      if (isRefusal(event)) this.#counts.refused += 1;
      if (event.type === 'info') this.#retire(worker, thread);
    }
    if (this.#phase === 'generating') this.#update(event, thread);
    if (event.type !== 'ok') this.#prepare(worker);
  }

  #recordAnswer(worker: ThreadWorker, op: Invocation, answer: Answer): Operation {
    const { process, answeredNs } = worker;
    const { type, value, error, node = worker.node, rawResponse: raw } = answer;
    try {
      return this.#recorder.add(answeredNs, type, process, op, value, error, node, undefined, raw);
    } catch (cause) {
      if (!(cause instanceof TypeError)) throw cause;
      // The result is lost, so an `ok` becomes indeterminate.
      const known = type === 'fail' ? 'fail' : 'info';
      const why = `indeterminate: the result cannot be written as JSON: ${cause.message}`;
      return this.#recorder.add(answeredNs, known, process, op, op.value, why, node);
    }
  }

  #hasMoved({ process, node }: ThreadWorker, thread: number): boolean {
    return this.#options.node?.(Number(process), thread) !== node;
  }

  /**
   * The old process may still have an operation in flight, so the thread continues as a new one,
   * with a new client.
   */
  #retire(worker: ThreadWorker, thread: number): void {
    if (worker.client !== undefined) this.#close(worker.client, worker.process);
    worker.client = undefined;
    const process = this.#board.retire(thread);
    worker.process = process;
    worker.node = this.#options.node?.(process, thread);
  }

  // ---- the generator

  /** Also called when no thread is free: a stuck thread must not delay the end of the generator. */
  #invokeDue(): void {
    for (let step = 0; step < limits.stepsPerTurn; step += 1) {
      if (this.#recorder.congested) return this.#drain();
      const nowNs = this.#timeline.nowNs();
      this.#board.timeNs = nowNs;
      const next = this.#next();
      if (next.kind === 'op' && next.planned.timeNs > nowNs) {
        return this.#wakeAt(next.planned.timeNs);
      }
      if (next.kind === 'done') {
        this.#mayHaveSettled = true;
        this.#phase = 'finishing';
        return;
      }
      this.#generator = next.then;
      if (next.kind === 'pending') {
        // A pending generator may have side effects.
        this.#mayHaveSettled = true;
        return this.#wait(next.untilNs, nowNs);
      }
      this.#idleSinceNs = undefined;
      this.#perform(next.planned, nowNs);
    }
    this.#soon();
  }

  #next(): Next {
    const { context } = this.#board;
    let next: Next;
    try {
      next = this.#generator.next(context);
    } catch (error) {
      throw this.#contractError(`next() threw: ${messageOf(error)}`, error);
    }
    const problems = problemsOf(next, context);
    if (problems.length > 0) throw this.#contractError(problems.join('; '));
    return next;
  }

  #update(event: Operation, thread: Thread): void {
    try {
      this.#generator = this.#generator.update(this.#board.context, event, thread);
    } catch (error) {
      throw this.#contractError(`update() threw: ${messageOf(error)}`, error);
    }
  }

  #contractError(problems: string, cause?: unknown): BadInput {
    const { timeNs, freeCount, threads } = this.#board.context;
    const when = `${timeNs / 1e6} ms after the start, ${freeCount} of ${threads.length} threads (${describeThreads(threads)}) free`;
    return new BadInput(`the generator cannot be used: ${problems} (${when})`, { cause });
  }

  /** Waits until a time, or for an event. */
  #wait(untilNs: number | undefined, nowNs: number): void {
    if (untilNs !== undefined && untilNs > nowNs) {
      this.#idleSinceNs = undefined;
      // Infinity means that the generator waits for an event.
      if (untilNs !== Number.POSITIVE_INFINITY) return this.#wakeAt(untilNs);
    }
    if (this.#running + this.#sleeping + this.#preparing > 0) return;
    this.#idleSinceNs ??= nowNs;
    if (nowNs - this.#idleSinceNs >= limits.idleMaxNs) {
      throw this.#contractError(
        `it has been pending for ${limits.idleMaxNs / 1e9} s while nothing was at work; say untilNs where it waits for a time`,
      );
    }
    this.#wakeAt(nowNs + limits.idlePollNs);
  }

  #perform(planned: Planned, nowNs: number): void {
    if (planned.kind === 'log') {
      // The log's listener may have side effects.
      this.#mayHaveSettled = true;
      this.#options.onLog?.(planned.message, nowNs);
      return;
    }
    const worker = this.#workers[this.#board.slotOf(planned.thread)];
    if (worker === undefined) throw this.#contractError(`thread ${planned.thread} does not exist`);
    if (planned.kind === 'sleep') this.#sleep(worker, nowNs + planned.forNs);
    else this.#invoke(worker, planned.op, nowNs, planned.dueNs);
  }

  #invoke(worker: ThreadWorker, op: Invocation, nowNs: number, dueNs = nowNs): void {
    const { thread } = worker;
    if (thread !== 'nemesis' && this.#hasMoved(worker, thread)) {
      this.#retire(worker, thread);
    }
    const { process, node } = worker;
    let event: Operation;
    try {
      const fromNs = dueNs + worker.preparingSince(dueNs);
      const due = nowNs - fromNs >= limits.lateFromNs ? fromNs : undefined;
      event = this.#recorder.add(nowNs, 'invoke', process, op, op.value, undefined, node, due);
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      throw this.#contractError(`value cannot be written as JSON: ${error.message}`, error);
    }
    this.#running += 1;
    if (thread !== 'nemesis') this.#counts.invoked += 1;
    this.#board.occupy(thread);
    if (worker.start(op, this.#options.open)) this.#mayHaveSettled = true;
    this.#update(event, thread);
  }

  #sleep(worker: ThreadWorker, untilNs: number): void {
    this.#board.occupy(worker.thread);
    this.#sleeping += 1;
    worker.sleep = this.#timeline.at(untilNs, () => {
      this.#awaken(worker);
      return this.#turn();
    });
  }

  #awaken(worker: ThreadWorker): void {
    worker.sleep?.cancel();
    worker.sleep = undefined;
    this.#sleeping -= 1;
    this.#board.release(worker.thread);
  }

  /**
   * Backpressure: resumes when the disk has caught up. Completions are still recorded; without new
   * invocations there are few.
   */
  #drain(): void {
    if (this.#draining) return;
    this.#draining = true;
    this.#mayHaveSettled = true;
    this.#recorder.drained().then(
      () => {
        this.#draining = false;
        this.#soon();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  // ---- the end

  #abort(): void {
    if (this.#phase === 'ended') return;
    if (this.#phase === 'generating') this.#ending = 'aborted';
    this.#phase = 'finishing';
    for (const worker of this.#workers) if (worker.sleep !== undefined) this.#awaken(worker);
    this.#soon();
  }

  /** Ends the run when no thread is busy, or else after the grace period. */
  #finish(): void {
    this.#wake?.cancel();
    if (this.#running + this.#sleeping === 0) return this.#end();
    if (this.#sleeping > 0 || this.#graceWake !== undefined) return;
    this.#graceWake = this.#timeline.at(this.#timeline.nowNs() + this.#graceNs, () => {
      try {
        this.#recordAnswers();
        this.#abandonPending(
          `no response within ${this.#graceNs / 1e6} ms after the end of the run`,
        );
        this.#end();
      } catch (error) {
        this.#fail(error);
      }
    });
  }

  get #graceNs(): number {
    return (this.#options.graceMs ?? 5000) * 1e6;
  }

  /**
   * Completes all pending operations. They may still take effect, but their late responses are
   * ignored.
   */
  #abandonPending(why: string): void {
    const nowNs = this.#timeline.nowNs();
    for (const worker of this.#workers) {
      const { op } = worker;
      if (op === undefined) continue;
      // If its client is still opening, the operation was never sent and never will be.
      const type = worker.client === undefined ? 'fail' : 'info';
      const error = type === 'fail' ? `no client: still opening, ${why}` : `indeterminate: ${why}`;
      if (worker.answer === undefined) worker.answeredNs = nowNs;
      this.#complete(worker, op, worker.answer ?? { type, value: op.value, error });
    }
  }

  #end(): void {
    this.#stop();
    this.#ended.resolve();
  }

  #fail(error: unknown): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'finishing';
    try {
      this.#recordAnswers();
      this.#abandonPending('the run was broken off');
    } catch {
      // The disk has failed, which is the error about to be reported.
    }
    this.#stop();
    this.#ended.reject(error);
  }

  #stop(): void {
    this.#phase = 'ended';
    this.#mayHaveSettled = true;
    this.#wake?.cancel();
    this.#graceWake?.cancel();
    this.#progressWake?.cancel();
    for (const worker of this.#workers) {
      worker.op = undefined;
      worker.sleep?.cancel();
    }
  }

  // ---- clients

  #prepare(worker: ThreadWorker): void {
    const { preparesClients = false, open } = this.#options;
    if (!preparesClients || worker.thread === 'nemesis' || this.#phase !== 'generating') return;
    this.#board.occupy(worker.thread);
    this.#preparing += 1;
    void worker.prepare(open).then(() => {
      this.#preparing -= 1;
      this.#board.release(worker.thread);
      this.#soon();
    });
  }

  #close(client: Client, process: Process): void {
    this.#mayHaveSettled = true;
    const closing = (async () => client.close())().catch((error: unknown) => {
      this.#log(`closing the client of process ${process}: ${messageOf(error)}`);
    });
    this.#closing.add(closing);
    void closing.then(() => this.#closing.delete(closing));
  }

  /** Abandons a client that does not close within the grace period. */
  async #closeAll(): Promise<void> {
    for (const worker of this.#workers) {
      if (worker.client !== undefined) this.#close(worker.client, worker.process);
      worker.client = undefined;
    }
    if (this.#closing.size === 0) return;
    const late = Promise.withResolvers<void>();
    const wake = this.#timeline.at(this.#timeline.nowNs() + this.#graceNs, () => {
      this.#log(`${this.#closing.size} clients did not close within ${this.#graceNs / 1e6} ms`);
      late.resolve();
    });
    await Promise.race([Promise.all(this.#closing), late.promise]);
    wake.cancel();
  }

  // ---- progress and logging

  #log(message: string): void {
    this.#options.onLog?.(message, this.#timeline.nowNs());
  }

  #progress(): Progress {
    return { timeNs: this.#timeline.nowNs(), ...this.#counts, running: this.#running };
  }

  #scheduleProgress(): void {
    const { onProgress, progressEveryMs = 200 } = this.#options;
    if (onProgress === undefined) return;
    this.#progressWake = this.#timeline.at(this.#timeline.nowNs() + progressEveryMs * 1e6, () => {
      try {
        onProgress(this.#progress());
        this.#scheduleProgress();
      } catch (error) {
        this.#fail(error);
      }
    });
  }
}
