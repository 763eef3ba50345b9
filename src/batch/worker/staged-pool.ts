/**
 * A pool whose further workers start only once the work has lasted a while. Each would load and
 * compile the harness again, which costs more than a short hunt.
 */

import { budgetClock } from '../budget-clock.ts';

export interface JobPool<Job> extends AsyncDisposable {
  run(job: Job): Promise<unknown>;
}

/** For this long, one worker does everything. */
export const aloneMs = 4000;

export class StagedPool<Job> implements JobPool<Job> {
  readonly #first: JobPool<Job>;
  readonly #others: JobPool<Job>;
  readonly #grown = Promise.withResolvers<void>();
  readonly #timer: Disposable | undefined;
  #isAlone = true;
  /** Defined while the first worker has a job. */
  #busy: Promise<void> | undefined;

  constructor(first: JobPool<Job>, others: JobPool<Job>) {
    this.#first = first;
    this.#others = others;
    this.#timer = budgetClock().after(aloneMs, () => {
      this.#isAlone = false;
      this.#grown.resolve();
    });
  }

  async run(job: Job): Promise<unknown> {
    while (this.#busy && this.#isAlone) await Promise.race([this.#busy, this.#grown.promise]);
    if (this.#busy) return this.#others.run(job);
    const result = this.#first.run(job);
    const release = (): void => {
      this.#busy = undefined;
    };
    this.#busy = result.then(release, release);
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#timer?.[Symbol.dispose]();
    await Promise.all([this.#first, this.#others].map((pool) => pool[Symbol.asyncDispose]()));
  }
}
