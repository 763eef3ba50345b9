/** A test that one worker runs several times: first to learn its course, then to inspect it. */

import { BadInput } from '#packages/core/errors';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import { SimWorker } from '../programs/worker.ts';
import type { DebugTask } from './tasks.ts';

export class DebugReplay {
  readonly worker: SimWorker = new SimWorker({ hasGdbPipe: true });
  readonly signal: AbortSignal;
  readonly #job: ProgramJob;

  constructor(job: ProgramJob, signal: AbortSignal) {
    this.#job = job;
    this.signal = signal;
    // A worker that is stopped cannot handle a request to abort.
    signal.addEventListener('abort', () => this[Symbol.dispose]());
  }

  async run(debug: DebugTask): Promise<ProgramRun> {
    const run = await this.worker
      .run({ ...this.#job, debug, usesCheckpoints: true })
      .finally(() => this.signal.throwIfAborted());
    if (run === undefined) throw new BadInput('a source file has changed during the replay');
    return run;
  }

  [Symbol.dispose](): void {
    this.worker[Symbol.dispose]();
  }
}
