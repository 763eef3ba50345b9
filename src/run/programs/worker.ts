/**
 * A simulation worker as its parent sees it. It is a process of its own because it replaces its
 * globals permanently.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { addAbortListener } from 'node:events';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { HarnessFailure, Undecided } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import { unreaped } from '../../cluster/unreaped.ts';
import { gdbDescriptor } from '../debug/tasks.ts';
import type { OnProgress } from '../execute/running-test.ts';
import { fromSentError } from '../execute/sent-error.ts';
import {
  busyMarker,
  type ProgramJob,
  type ProgramRun,
  type Request,
  type Response,
} from './jobs.ts';
import { announceSlowTest } from './slow-tests.ts';

export interface WorkerOptions {
  /**
   * Waits for a debugger on this port of 127.0.0.1 before it runs anything; 0 chooses a free one.
   */
  readonly inspectPort?: number | undefined;
  readonly hasGdbPipe?: boolean;
  /** Prefers a quick start to the speed of many runs. */
  readonly isShortLived?: boolean;
  readonly v8Flags?: readonly string[];
}

export interface Observers {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: OnProgress | undefined;
}

/**
 * Uninitialized buffers would differ from run to run. The resolver flag lets `import.meta.resolve`
 * take a parent.
 */
const nodeFlags = [
  '--zero-fill-buffers',
  '--experimental-import-meta-resolve',
  '--no-warnings',
  // Short-lived objects dominate, and hunts already use every core.
  '--min-semi-space-size=16',
  '--single-threaded-gc',
];

/**
 * These slow down the start. In particular, most V8 flags invalidate the code cache of Node's own
 * modules.
 */
export const longLivedFlags: readonly string[] = [
  // Pauses do not matter in virtual time, and one full collection costs a fraction of an
  // incremental one.
  '--no-incremental-marking',
  // Checkpoints fork the worker, and a fork has only one thread. V8's scavenger still signals the
  // thread pool. If that had several waiters, glibc would wait forever for one that the fork lacks.
  ...(process.platform === 'linux'
    ? ['--single-threaded', '--wasm-sync-tier-up', '--v8-pool-size=1']
    : []),
  // Each switch to a native program evicts TLB entries, and Node's code then needs far fewer.
  ...(process.platform === 'linux' && process.arch === 'x64' ? ['--use-largepages=silent'] : []),
];

/** So that a run repeats on another machine. */
const fixedEnvironment = { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' };

const stderrCharacters = 20_000;

export class SimWorker {
  /** Relative paths in jobs are resolved against it. */
  readonly cwd = process.cwd();
  readonly #child: ChildProcess;
  /** Not a promise: a race with one would retain every response until the worker exits. */
  readonly #closed = new AbortController();
  #stderr = '';
  #isAlive = true;
  #busyLoop: ProgramJob['busyLoop'];

  constructor({ inspectPort, hasGdbPipe, isShortLived, v8Flags = [] }: WorkerOptions = {}) {
    const inspect = inspectPort === undefined ? [] : [`--inspect-wait=127.0.0.1:${inspectPort}`];
    this.#child = fork(fileURLToPath(import.meta.resolve('#src/run/programs/worker-main')), {
      execArgv: [...nodeFlags, ...(isShortLived ? [] : longLivedFlags), ...v8Flags, ...inspect],
      env: { ...process.env, ...fixedEnvironment },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc', hasGdbPipe ? 'pipe' : 'ignore'],
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-stderrCharacters);
      if (inspectPort !== undefined) invocation().stderr.write(text);
    });
    if (this.#child.pid !== undefined) unreaped.add(this.#child);
    this.#child.on('exit', () => unreaped.delete(this.#child));
    this.#child.on('error', (error) => this.#onExit(error.message));
    this.#child.on('close', (code, signal) => this.#onExit(signal ?? `code ${code}`));
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Carries gdb's packets. The worker blocks on it while it is stopped. */
  get gdbPipe(): Socket {
    return this.#child.stdio[gdbDescriptor] as Socket;
  }

  /** Stops a run that gdb has resumed. */
  interrupt(): void {
    this.#child.send('interrupt' satisfies Request, () => undefined);
  }

  /** Resolves with undefined if the job needs a new worker, as after an edit of the program. */
  async run(
    job: ProgramJob,
    { signal, onProgress }: Observers = {},
  ): Promise<ProgramRun | undefined> {
    const abort = (): void => void this.#child.send('abort' satisfies Request, () => undefined);
    const responding = this.#request({ job }, onProgress);
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    const response = await responding
      .finally(() => signal?.removeEventListener('abort', abort))
      .catch(async (error: unknown) => {
        if (this.#busyLoop === undefined || job.busyLoop) throw error;
        using worker = new SimWorker({ isShortLived: true });
        return await worker.#request({ job: { ...job, busyLoop: this.#busyLoop } }, onProgress);
      });
    if (response.kind === 'failed') throw fromSentError(response.error);
    if (response.kind === 'rewind') return this.run(response.job, { signal, onProgress });
    return response.kind === 'done' ? response.run : undefined;
  }

  /** After a full garbage collection. The memories of WebAssembly programs are outside the heap. */
  async memoryBytes(): Promise<{ readonly heap: number; readonly resident: number }> {
    const response = await this.#request('heap');
    if (response.kind !== 'heap') throw new HarnessFailure('a simulation worker is still busy');
    return { heap: response.bytes, resident: response.residentBytes };
  }

  [Symbol.dispose](): void {
    this.#isAlive = false;
    this.#child.kill('SIGKILL');
  }

  /** An idle worker does not keep its parent alive. */
  async #request(request: Request, onProgress?: OnProgress): Promise<Response> {
    const [child, { signal }] = [this.#child, this.#closed];
    signal.throwIfAborted();
    const handles = [child, child.channel, child.stderr as Socket | null];
    const { promise, resolve, reject } = Promise.withResolvers<Response>();
    using _ = addAbortListener(signal, () => reject(signal.reason));
    const receive = (response: Response): void => {
      if (response.kind === 'progress') onProgress?.(...response.progress);
      else if (response.kind === 'print') invocation().stderr.write(response.text);
      else if (response.kind === 'slow') announceSlowTest(response.test);
      else if (response.kind === 'slow-build') announceSlowTest(response.text);
      else resolve(response);
    };
    for (const handle of handles) handle?.ref();
    child.on('message', receive);
    // A failure to send shows as the exit of the worker.
    child.send(request, () => undefined);
    try {
      return await promise;
    } finally {
      child.off('message', receive);
      for (const handle of handles) handle?.unref();
    }
  }

  #onExit(how: string): void {
    this.#isAlive = false;
    this.#closed.abort(this.#failure(how));
  }

  #failure(how: string): Error {
    const [, busy] = this.#stderr.split(busyMarker);
    const loop = busy && JSON.parse(busy.split('\n')[0] ?? '');
    if (typeof loop === 'string') return new Undecided(loop);
    this.#busyLoop = loop;
    return new HarnessFailure(
      `a simulation worker exited (${how}): ${this.#stderr.trim().slice(-2000)}`,
    );
  }
}
