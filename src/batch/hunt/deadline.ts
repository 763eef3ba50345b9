/** Abandons the simulated tests that are still running well after a hunt's time budget. */

import { duration } from '#reports/kit/text';
import {
  followSlowTests,
  type SlowTest,
  slowTestMs,
  stateOf,
} from '../../run/programs/slow-tests.ts';
import { budgetClock } from '../budget-clock.ts';
import { type HuntCounts, noCounts } from '../formats/hunt-result.ts';

/**
 * The shortest time until the deadline. Even a tiny budget should finish one test, which may have
 * to start a large program first.
 */
const minLimitMs = 40_000;

/**
 * A slow test's progress report that is older than this is ignored. A running test reports every
 * `slowTestMs`, unless a single step takes longer.
 */
const staleMs = 2 * slowTestMs;

function remedyFor({ outage, virtualMs }: SlowTest, seconds: number): string {
  const budget = `--time-budget ${2 * seconds}s`;
  if (outage?.isElectionStorm)
    return `check that a candidate resets its election timer, and that \`electionTimeoutMs\` is right; for a verdict, use --runs 1 instead`;
  if (outage) return 'for a verdict, use --runs 1 instead';
  return virtualMs === undefined
    ? `use ${budget} or more, or --world real`
    : `use ${budget} or more, an optimized build, --nodes 3, or --world real`;
}

/** Options with a deadline. If it is set, the hunt's `signal` is the deadline's signal. */
export interface WithDeadline {
  readonly deadline?: Deadline | undefined;
}

export class Deadline implements Disposable {
  /** Aborts when the deadline expires, or when the hunt's own signal aborts. */
  readonly signal: AbortSignal;
  readonly #expired = new AbortController();
  readonly #limitMs: number;
  readonly #subscriptions = new DisposableStack();
  /** The latest report of each slow test that has not finished, by seed. */
  readonly #reports = new Map<number, { readonly test: SlowTest; readonly atMs: number }>();

  constructor(budgetSeconds: number, signal: AbortSignal | undefined) {
    const budgetMs = 1000 * budgetSeconds;
    this.#limitMs = Math.max(minLimitMs, budgetMs + Math.max(slowTestMs, budgetMs / 10));
    this.signal = AbortSignal.any([this.#expired.signal, ...(signal ? [signal] : [])]);
    this.#subscriptions.use(
      followSlowTests((test) => {
        if (typeof test !== 'string' && 'realMs' in test)
          this.#reports.set(test.seed, { test, atMs: performance.now() });
      }),
    );
    this.#subscriptions.use(
      budgetClock().after(this.#limitMs, () => {
        this.#subscriptions.dispose();
        if (!this.signal.aborted) this.#expired.abort();
      }),
    );
  }

  get hasExpired(): boolean {
    return this.#expired.signal.aborted;
  }

  /**
   * Records that a test has finished. A failure cancels the deadline, because it must be verified
   * and saved however long that takes.
   */
  onFinished(seed: number, hasFailed: boolean): void {
    this.#reports.delete(seed);
    if (hasFailed) this.#subscriptions.dispose();
  }

  /**
   * Returns the counts of the abandoned tests that are inconclusive: those that were in an outage
   * or ran for most of the time, or all of them if no test has finished. Tests that merely began
   * too late are not counted, which `onNote` reports. `runs` is the number of finished tests, and
   * `seed` is the hunt's first seed.
   */
  abandoned(runs: number, seed: number, onNote?: (text: string) => void): HuntCounts {
    const ended = `the time budget ended the hunt after ${duration(this.#limitMs)}`;
    const tests = [...this.#reports.values()].flatMap(({ test, atMs }) =>
      runs === 0 || performance.now() - atMs < staleMs ? test : [],
    );
    const isInconclusive = ({ outage, realMs, purpose }: SlowTest): boolean =>
      runs === 0 || (!purpose && (outage !== undefined || realMs > this.#limitMs / 2));
    const seconds = Math.round(this.#limitMs / 1000);
    const undecidedSeeds = tests.filter(isInconclusive).map((test) => ({
      seed: test.seed,
      reason: `${ended}; ${remedyFor(test, seconds)}. Last seen ${stateOf(test)}`,
    }));
    if (undecidedSeeds.length === 0 && runs === 0) {
      const reason = `${ended}, which its trial runs, its first test and the repetition of that test had used up; use --time-budget ${4 * seconds}s or more, or an optimized build`;
      undecidedSeeds.push({ seed, reason });
    }
    const undecided = undecidedSeeds.length;
    if (undecided > 0) return { ...noCounts, runs: undecided, undecided, undecidedSeeds };
    onNote?.(`note: ${ended}, so the tests that were still running do not count`);
    return noCounts;
  }

  [Symbol.dispose](): void {
    this.#subscriptions.dispose();
  }
}
