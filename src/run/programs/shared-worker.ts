/**
 * One simulation process for many commands. A hunt otherwise starts a thread and up to three
 * processes, which for a small program cost several times as much as its runs. It has no
 * checkpoints, and no second process with which to check determinism.
 */

import { perCommand } from '#packages/core/command-scope';
import { serialQueue } from '#packages/core/serial-queue';
import type { ProgramJob, ProgramRun } from './jobs.ts';
import { type Observers, SimWorker } from './worker.ts';

const sharing = perCommand((): { worker?: SharedWorker | undefined; id: number } => ({ id: 0 }));

/** Returns the simulation process that commands currently share, if any. */
export const sharedWorker = (): SharedWorker | undefined => sharing().worker;

export class SharedWorker {
  readonly #enqueue = serialQueue();
  #process: SimWorker | undefined;
  #env = '';
  #uses = 0;
  readonly #v8Flags: readonly string[];

  constructor(v8Flags: readonly string[] = []) {
    this.#v8Flags = v8Flags;
  }

  /** Until the result is disposed of, simulations run here, and workers' jobs in this thread. */
  use(): Disposable {
    const state = sharing();
    const { worker, id } = state;
    Object.assign(state, { worker: this, id: ++this.#uses });
    return { [Symbol.dispose]: () => Object.assign(state, { worker, id }) };
  }

  run(job: ProgramJob, observers: Observers): Promise<ProgramRun> {
    const command = { id: sharing().id, cwd: process.cwd() };
    return this.#enqueue(() => this.#run({ ...job, command }, observers));
  }

  async #run(job: ProgramJob, observers: Observers): Promise<ProgramRun> {
    // The simulator reads some variables only at its start.
    const env = JSON.stringify(Object.entries(process.env).sort());
    if (env !== this.#env) this.#process?.[Symbol.dispose]();
    this.#env = env;
    if (!this.#process?.isAlive)
      this.#process = new SimWorker({ isShortLived: true, v8Flags: this.#v8Flags });
    let run: ProgramRun | undefined;
    try {
      run = await this.#process.run(job, observers);
    } finally {
      // After an escape, real work may still be pending in it.
      if (run === undefined) this.#process[Symbol.dispose]();
    }
    return run ?? this.#run(job, observers);
  }
}
