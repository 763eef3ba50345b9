/**
 * Runs workers' jobs in this thread, one at a time. Values and errors are copied as for a thread.
 */

import { setImmediate } from 'node:timers/promises';
import { HarnessFailure } from '#packages/core/errors';
import { serialQueue } from '#packages/core/serial-queue';
import { stoppedBy } from '../../run/execute/job-signal.ts';
import { fromSentError, toSentError } from '../../run/execute/sent-error.ts';
import type { Job } from './jobs.ts';

export class InlinePool implements AsyncDisposable {
  readonly #enqueue = serialQueue();
  // Some jobs import this module.
  readonly #runner = import('./jobs.ts').then(({ jobRunner }) => jobRunner());
  readonly #closed = new AbortController();

  run(given: Job): Promise<unknown> {
    const job = structuredClone(given);
    return this.#enqueue(async () => {
      const runJob = await this.#runner;
      // Simulation only yields to promises, and timers and signals need a turn of the event loop.
      await setImmediate();
      if (this.#closed.signal.aborted) throw new HarnessFailure('called off');
      try {
        const { signal } = this.#closed;
        return structuredClone(await stoppedBy(signal, () => runJob(job, signal)));
      } catch (error) {
        throw fromSentError(toSentError(error, 'in a job'));
      }
    });
  }

  /** Rejects the queued jobs, stops the running one's simulation, and waits for that job. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#closed.abort(new HarnessFailure('called off'));
    return this.#enqueue(() => undefined);
  }
}
