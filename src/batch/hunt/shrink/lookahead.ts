/**
 * Parallelizes a sequential search by speculation. Idle workers run the tests that come next if the
 * current one passes, as most do. The search takes the results in order, so its outcome does not
 * depend on the number of workers.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';

/** The most tests to look ahead. Those further ahead are seldom reached. */
const aheadMax = 32;

/** Yields each element together with those that follow it. */
export function* withUpcoming<T>(items: Iterable<T>): Generator<readonly [T, readonly T[]]> {
  const window: T[] = [];
  for (const item of items) {
    if (window.push(item) > aheadMax) yield [window.shift() as T, [...window]];
  }
  while (window.length > 0) yield [window.shift() as T, [...window]];
}

export class Lookahead<Result> {
  readonly #run: (spec: TestSpec) => Promise<Result>;
  readonly #workers: number;
  readonly #started = new Map<string, Promise<Result>>();
  #running = 0;

  constructor(run: (spec: TestSpec) => Promise<Result>, workers: number) {
    this.#run = run;
    this.#workers = workers;
  }

  /**
   * Runs the test, unless it has already started, and gives `upcoming` tests to the other workers.
   */
  run(spec: TestSpec, upcoming: readonly TestSpec[] = []): Promise<Result> {
    const tests = [spec, ...upcoming.slice(0, this.#workers - 1)];
    const wanted = new Map(tests.map((one) => [JSON.stringify(one), one]));
    const [first = ''] = wanted.keys();
    for (const key of this.#started.keys()) if (!wanted.has(key)) this.#started.delete(key);
    for (const [key, test] of wanted) {
      if (this.#started.has(key) || (key !== first && this.#running >= this.#workers)) continue;
      this.#running += 1;
      const result = this.#run(test).finally(() => {
        this.#running -= 1;
      });
      // A speculative run may never be awaited, so its rejection must not go unhandled.
      result.catch(() => undefined);
      this.#started.set(key, result);
    }
    return this.#started.get(first) as Promise<Result>;
  }
}
