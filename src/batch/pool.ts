/** A pool of worker threads that run one job at a time each. */

import module from 'node:module';
import { parentPort, Worker } from 'node:worker_threads';
import { defaultCompileCache } from '#packages/core/compile-cache';
import { HarnessFailure } from '#packages/core/errors';
import { skipBuilds } from '../adapter/build.ts';
import { skipGlueNotices } from '../adapter/sdk/notice.ts';
import { reapChildren } from '../cluster/unreaped.ts';
import { fromSentError, type SentError, toSentError } from '../run/execute/sent-error.ts';

/** A worker's reply to the message with a job. */
export type Reply<Answer> =
  | { readonly kind: 'answer'; readonly answer: Answer }
  | { readonly kind: 'error'; readonly error: SentError };

const stopRequest = 'stop';

/** A busy thread may be in a simulation that never yields to its event loop. */
const graceMs = { busy: 200, idle: 5000 };

/** The worker's side: call it once in its module. */
export function serveJobs(respond: (job: never) => Promise<unknown>): void {
  skipBuilds();
  skipGlueNotices();
  // The cache is otherwise written at exit, and a thread may be terminated.
  module.flushCompileCache();
  const send = (reply: Reply<unknown>): void => parentPort?.postMessage(reply);
  parentPort?.on('message', (job: unknown) => {
    if (job === stopRequest) return void reapChildren().then(() => process.exit());
    respond(job as never).then(
      (answer) => send({ kind: 'answer', answer }),
      (error: unknown) => send({ kind: 'error', error: toSentError(error, 'in a worker thread') }),
    );
  });
}

interface Waiting<Job, Answer> {
  readonly job: Job;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: unknown) => void;
}

/** Runs jobs in order of submission. Disposing of it ends the threads and rejects their jobs. */
export class Pool<Job, Answer> implements AsyncDisposable {
  readonly #idle: Worker[] = [];
  readonly #all: Worker[] = [];
  readonly #queue: Waiting<Job, Answer>[] = [];
  readonly #busy = new Map<Worker, Waiting<Job, Answer>>();
  readonly #start: () => void;
  #unstarted: number;
  #closed = false;

  /** `program` is the worker's module; every worker gets `workerData`. Threads start on demand. */
  constructor(program: URL, workers: number, workerData: unknown) {
    this.#start = () => {
      const env = { ...defaultCompileCache, ...process.env };
      const worker = new Worker(program, { workerData, env });
      worker.on('message', (reply: Reply<Answer>) => this.#settle(worker, reply));
      worker.on('error', (error) => this.#lost(worker, error));
      worker.on('exit', (code) => this.#lost(worker, new Error(`it ended with code ${code}`)));
      this.#all.push(worker);
      this.#idle.push(worker);
    };
    this.#unstarted = workers;
  }

  /**
   * Rejects with HarnessFailure when the worker failed, which is never the fault of a system under
   * test.
   */
  run(job: Job): Promise<Answer> {
    if (this.#idle.length === 0 && this.#unstarted > 0 && !this.#closed) {
      this.#unstarted -= 1;
      this.#start();
    }
    if (this.#all.length === 0)
      return Promise.reject(new HarnessFailure('no worker thread is left'));
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    this.#queue.push({ job, resolve, reject });
    this.#next();
    return promise;
  }

  get isIdle(): boolean {
    return this.#busy.size + this.#queue.length === 0;
  }

  /** Lets the process exit although the threads remain. A thread's next job reverts that. */
  unref(): void {
    for (const worker of this.#all) worker.unref();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    await Promise.all(this.#all.splice(0).map((worker) => this.#stop(worker)));
    for (const waiting of this.#queue.splice(0)) waiting.reject(new HarnessFailure('called off'));
  }

  async #stop(worker: Worker): Promise<void> {
    const waitMs = this.#busy.has(worker) ? graceMs.busy : graceMs.idle;
    using _ = setTimeout(() => void worker.terminate(), waitMs);
    worker.postMessage(stopRequest);
    await new Promise((resolve) => worker.once('exit', resolve));
  }

  #next(): void {
    if (this.#closed) return;
    while (this.#queue.length > 0 && this.#idle.length > 0) {
      const worker = this.#idle.pop() as Worker;
      const waiting = this.#queue.shift() as Waiting<Job, Answer>;
      this.#busy.set(worker, waiting);
      worker.ref();
      worker.postMessage(waiting.job);
    }
  }

  #settle(worker: Worker, reply: Reply<Answer>): void {
    const waiting = this.#busy.get(worker);
    this.#busy.delete(worker);
    this.#idle.push(worker);
    if (reply.kind === 'answer') waiting?.resolve(reply.answer);
    else waiting?.reject(fromSentError(reply.error));
    this.#next();
  }

  #lost(worker: Worker, error: unknown): void {
    const waiting = this.#busy.get(worker);
    this.#busy.delete(worker);
    const failure = new HarnessFailure(`a worker thread failed: ${String(error)}`, {
      cause: error,
    });
    waiting?.reject(failure);
    if (this.#closed) return;
    const place = this.#idle.indexOf(worker);
    if (place >= 0) this.#idle.splice(place, 1);
    this.#all.splice(0, this.#all.length, ...this.#all.filter((one) => one !== worker));
    // A job may have killed it, as by using up its memory. One that dies idle would do so again.
    if (waiting !== undefined) this.#start();
    this.#next();
    // Without any thread left, the queued jobs would never finish.
    if (this.#all.length === 0) for (const one of this.#queue.splice(0)) one.reject(failure);
  }
}
