/**
 * Reduces a failing test to the few faults and operations that matter. fast-check proposes what to
 * remove, and the caller says whether the rest still fails in the same way. The steps are:
 *
 * - Drop final checks and the kills in the first start, end earlier, and drop large values.
 * - Remove fault sequences and faults under the whole workload, with many seeds.
 * - Bisect the code sites at which goroutines or threads are delayed (`goroutines.stalls`).
 * - Remove chunks of faults and operations, so that later candidates run faster.
 * - Remove single faults, operations, nodes and clients, until nothing more can be removed.
 * - Replace each graceful shutdown with a plain kill.
 * - Start earlier, and shorten the faults.
 */

import * as fc from 'fast-check';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { namedNodes } from '#nemesis/schedule/targets';
import type { ScriptedOperation } from '#packages/core/generator/script';
import { rolesOf } from '../../../run/spec/roles.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { isElectionLayout } from '../situations/situation.ts';
import { leaveOutChunks } from './delta-debugging.ts';
import { withFewerFaults } from './fewer-faults.ts';
import { withHalfOfSites, withLowerRate } from './goroutines.ts';
import { ofKey, withSmallerValues } from './guesses.ts';
import { withUpcoming } from './lookahead.ts';

/** A test with a script of operations in place of a generator. */
export type ScriptedTest = TestSpec & { readonly operations: ScriptedOperation[] };

export interface ShrinkOptions {
  /**
   * Whether the test still fails in the same way. Called once per candidate and seed. `upcoming`
   * tests follow if it passes, and may be started in parallel.
   */
  readonly fails: (test: ScriptedTest, upcoming: readonly ScriptedTest[]) => Promise<boolean>;
  /** After this time, the smallest test so far is returned. */
  readonly budgetMs: number;
  /** A monotonic clock, ms. */
  readonly nowMs: () => number;
  /** How many seeds a candidate may try, since it may fail only with other delays. At least 1. */
  readonly seeds: number;
  /** When the failure showed, in ms since the start of the workload, if known. */
  readonly shownMs?: number;
  /**
   * Whether candidates take long to run. Chunks are then removed until that stops working, and
   * durations are shortened in coarse steps.
   */
  readonly isCostly?: boolean;
  readonly onProgress?: (best: ScriptedTest, tried: number) => void;
}

export interface Shrunk {
  readonly test: ScriptedTest;
  /** The number of candidate runs. */
  readonly tried: number;
  /** Whether nothing more could be removed, or the budget ran out. */
  readonly ended: 'minimal' | 'budget';
}

/** Returns the smallest test found that still fails. `test` must fail; it is not run again. */
export async function shrink(test: ScriptedTest, options: ShrinkOptions): Promise<Shrunk> {
  return shrinkWithHints(test, options);
}

/** What a failing run of a simulated program tells about its test. */
export interface Hints {
  /** Smaller tests that should have the same execution up to the failure. */
  readonly trimmed: readonly ScriptedTest[];
  /** When the failure showed, unless that was in the final phase. */
  readonly shownMs: number | undefined;
  /** The key on which a checker found the anomaly. */
  readonly key?: string | number | undefined;
}

interface HintedOptions extends ShrinkOptions {
  /** Returns hints from the last failing run, which was a run of `best`. */
  readonly hintsFor?: (best: ScriptedTest) => Hints | undefined;
  /**
   * An offset that is added to new seeds, so that this search does not repeat the seeds of an
   * earlier one.
   */
  readonly seedOffset?: number;
}

/** Shrinks as `shrink` does, and also tries the candidates that `hintsFor` suggests. */
export async function shrinkWithHints(test: ScriptedTest, options: HintedOptions): Promise<Shrunk> {
  const shrinker = new Shrinker(test, options);
  await shrinker.run();
  return { test: shrinker.best, tried: shrinker.tried, ended: shrinker.ended };
}

/** The size that shrinking minimizes. A fault counts as four operations. */
export const sizeOf = ({ schedule, operations, nodes, clients }: ScriptedTest): number =>
  4 * schedule.length + operations.length + nodes + clients;

/** The durations that the last step shortens. */
interface Durations {
  readonly timeMs: number;
  /** How long each fault lasts, ms. */
  readonly lengths: readonly number[];
}

/**
 * How many runs each half of the delay sites gets in a bisection. One is too few, because any
 * change to the goroutine delays gives another execution.
 */
const runsPerHalf = 6;

/**
 * How many runs a candidate with few or no operations gets. They are cheap, and one failure makes
 * all later runs cheap too.
 */
const runsWithoutClients = 6;

/** A test with at most this many faults is easy to read, so less effort goes into removing more. */
export const fewFaults = 6;

/**
 * The search for fewer faults ends after `runs` passing runs, or after this `share` of the budget.
 * A test with few faults gets only `runsPerFaultIfFew` runs for each fault.
 */
const faultSearch = { runs: 200, runsPerFaultIfFew: 2, share: 0.6 };

/**
 * If runs are costly, durations are rounded up to a multiple of this. Bisecting down to the
 * millisecond would take seven more runs.
 */
const costlyStepMs = 100;

class Shrinker {
  best: ScriptedTest;
  tried = 0;
  ended: Shrunk['ended'] = 'minimal';
  readonly #options: HintedOptions;
  readonly #deadlineMs: number;
  /** Caches the result of each candidate: its failing test, or undefined if it passed. */
  readonly #results = new Map<string, ScriptedTest | undefined>();

  constructor(test: ScriptedTest, options: HintedOptions) {
    this.best = test;
    this.#options = options;
    this.#deadlineMs = options.nowMs() + options.budgetMs;
  }

  async run(): Promise<void> {
    await this.#removeFinalChecks();
    await this.#removeStartCrash();
    if (this.#hints?.shownMs === undefined) await this.#endSooner();
    await this.#reduceValues();
    await this.#cutFaults();
    await this.#cutWorkload();
    // Try to turn off goroutine delays and yields. If the failure needs neither, it survives more
    // of the later steps without them. The rates are only halved at the end, because that makes a
    // failure that needs them rarer.
    await this.#lowerRates([0]);
    await this.#bisectDelaySites();
    await this.#removeChunks();
    // Fewer operations execute fewer source lines, so a bisection of lines that was stuck may now
    // succeed.
    if (this.best.sim?.goroutines?.lines)
      while (await this.#tryInRounds(withHalfOfSites(this.best)));
    for (let before = Number.POSITIVE_INFINITY; sizeOf(this.best) < before;) {
      before = sizeOf(this.best);
      await this.#removeFaults();
      await this.#removeOperations();
      await this.#removeNodes();
      await this.#removeClients();
      if (this.#isOver()) return;
    }
    await this.#replaceShutdownsWithKills();
    await this.#beginSooner();
    await this.#shorten();
    await this.#lowerRates([0, 0.5, 0.5, 0.5]);
    await this.#removeBackgroundFaults();
  }

  /**
   * Turns off the network's background faults one by one. The failure's evidence names those that
   * remain.
   */
  async #removeBackgroundFaults(): Promise<void> {
    for (const fault of [
      'lateDuplicates',
      'duplicates',
      'reordered',
      'stragglers',
      'loss',
      'stalledBufferBytes',
    ] as const) {
      const { sim } = this.best;
      if (sim?.network?.[fault] && !this.#isOver())
        await this.#tryCandidate({
          ...this.best,
          sim: { ...sim, network: { ...sim.network, [fault]: 0 } },
        });
    }
  }

  get #hints(): Hints | undefined {
    return this.#options.hintsFor?.(this.best);
  }

  /**
   * Ends the test earlier. This step comes early, since all later candidates then run in less time.
   */
  async #endSooner(): Promise<void> {
    const { time } = this.best;
    const { shownMs, seeds, isCostly } = this.#options;
    // With the same seed, a test that ends before its failure only repeats the start of the run.
    const isFutile = isCostly && seeds === 1 && (shownMs ?? Infinity) <= time * 1000;
    const shares = isFutile ? [] : [0.25, 0.5, 0.75];
    const ends = shownMs === undefined ? [] : [shownMs + 1];
    for (const ms of [...ends, ...shares.map((share) => share * time * 1000)]) {
      const timeMs = Math.max(100, Math.ceil(ms));
      if (timeMs >= time * 1000 || this.#isOver()) continue;
      const isBefore = ({ at }: { readonly at: number }): boolean => at < timeMs;
      const { schedule, operations } = this.best;
      const sooner = {
        ...this.best,
        time: timeMs / 1000,
        schedule: schedule.filter(isBefore),
        operations: operations.filter(isBefore),
      };
      if (await this.#tryCandidate(sooner)) return;
    }
  }

  /**
   * Removes final checks, which can cost more than the rest of a run, and which few failures need.
   */
  async #removeFinalChecks(): Promise<void> {
    const { finalChecks = [] } = this.best;
    await leaveOutChunks(finalChecks, (kept) =>
      this.#tryCandidate({ ...this.best, finalChecks: kept }),
    );
  }

  async #removeStartCrash(): Promise<void> {
    const { startCrash, ...test } = this.best;
    if (startCrash !== undefined) await this.#tryCandidate(test);
  }

  async #reduceValues(): Promise<void> {
    while (await this.#tryInRounds(withSmallerValues(this.best), 1));
  }

  /** Tries to keep only the operations on the failing key, and then no operations at all. */
  async #cutWorkload(): Promise<void> {
    const key = this.#hints?.key;
    if (key !== undefined && this.best.operations.some((one) => one.key !== key)) {
      await this.#tryInRounds([ofKey(this.best, key)], runsWithoutClients);
    }
    const { isCostly, shownMs } = this.#options;
    // An invariant or a crash may need no client. Several seeds are tried, because the execution
    // changes without clients.
    if (isCostly && shownMs !== undefined && this.best.operations.length > 0) {
      await this.#tryInRounds([{ ...this.best, operations: [] }], runsWithoutClients);
    }
  }

  /**
   * Removes faults, and tries many seeds for each candidate. This step runs while the test still
   * has its whole workload, because with few operations the failure would not recur with another
   * seed.
   */
  async #cutFaults(): Promise<void> {
    if (this.#hints === undefined && !isElectionLayout(this.best.focus)) return;
    const { nowMs, budgetMs, seedOffset = 0 } = this.#options;
    const untilMs = nowMs() + faultSearch.share * budgetMs;
    for (;;) {
      await this.#tryInOrder(this.#hints?.trimmed ?? [], 1);
      const [hints, { length }] = [this.#hints, this.best.schedule];
      const isSmall = hints !== undefined && length <= fewFaults;
      const runs = isSmall ? faultSearch.runsPerFaultIfFew * length : faultSearch.runs;
      const cuts = withFewerFaults(this.best, hints?.shownMs, seedOffset);
      if (!(await this.#tryInOrder(cuts.take(runs), 1, untilMs))) return;
    }
  }

  async #removeChunks(): Promise<void> {
    const reduce = <T>(list: readonly T[], make: (kept: T[]) => ScriptedTest) =>
      leaveOutChunks(list, (kept, upcoming) => this.#tryCandidate(make(kept), upcoming.map(make)));
    const removeFaults = () =>
      reduce(this.best.schedule, (schedule) => ({ ...this.best, schedule }));
    // If goroutines are delayed, remove faults first. Under the whole load most crashes hit a
    // delayed goroutine, so few faults are needed, and they are the costly part of a run.
    if ((this.best.sim?.goroutines?.stalls ?? 0) > 0) await removeFaults();
    let before: number;
    do {
      before = sizeOf(this.best);
      await reduce(this.best.operations, (operations) => ({ ...this.best, operations }));
      await removeFaults();
    } while (this.#options.isCostly === true && sizeOf(this.best) < before);
  }

  /**
   * Multiplies the rates of goroutine delays and of yields by each factor in turn, and keeps each
   * change with which the test still fails.
   */
  async #lowerRates(factors: readonly number[]): Promise<void> {
    for (const rate of ['stalls', 'yields'] as const) {
      for (const factor of factors) {
        const candidate = withLowerRate(this.best, rate, factor);
        if (candidate !== undefined && !this.#isOver()) await this.#tryCandidate(candidate);
      }
    }
  }

  async #bisectDelaySites(): Promise<void> {
    while (await this.#tryInRounds(withHalfOfSites(this.best)));
    // Bisection also succeeds when the failure needs no delay, so retry with delays disabled.
    const without = withLowerRate(this.best, 'stalls', 0);
    if (without !== undefined) await this.#tryInRounds([without], runsPerHalf / 2);
  }

  /**
   * Tries the candidates in rotation, with new seeds in each round, until one fails or each has had
   * `runs` runs. Keeps the one that fails, and returns whether there was one.
   */
  #tryInRounds(candidates: readonly ScriptedTest[], runs = runsPerHalf): Promise<boolean> {
    const { seeds } = this.#options;
    const tests = Array.from({ length: Math.ceil(runs / seeds) }, (_, round) =>
      candidates.map((one) => ({ ...one, seed: one.seed + round * seeds })),
    );
    return this.#tryInOrder(tests.flat(), seeds);
  }

  /**
   * Tries each test with `seeds` seeds, until one fails or the clock passes `untilMs`. Keeps the
   * one that fails, and returns whether there was one.
   */
  async #tryInOrder(
    tests: Iterable<ScriptedTest>,
    seeds: number,
    untilMs = Infinity,
  ): Promise<boolean> {
    for (const [candidate, upcoming] of withUpcoming(tests)) {
      if (this.#isOver() || this.#options.nowMs() > untilMs) return false;
      if (await this.#tryCandidate(candidate, upcoming, seeds)) return true;
    }
    return false;
  }

  /** Runs a candidate, and keeps it as the best test if it fails. Returns whether it did. */
  async #tryCandidate(
    candidate: ScriptedTest,
    upcoming: readonly ScriptedTest[] = [],
    seeds = this.#options.seeds,
  ): Promise<boolean> {
    if (this.#isOver()) return false;
    const failing = await this.#findFailingSeed(candidate, upcoming, seeds);
    if (failing === undefined) return false;
    this.best = failing;
    this.#options.onProgress?.(failing, this.tried);
    return true;
  }

  /**
   * Removes single faults. The empty schedule is tried first, because many violations need no fault
   * at all.
   */
  async #removeFaults(): Promise<void> {
    const { schedule } = this.best;
    await this.#shrinkValue(fc.subarray(schedule), schedule, (kept) => ({
      ...this.best,
      schedule: kept,
    }));
  }

  /**
   * Replaces graceful shutdowns by plain kills, so that a SIGTERM that remains in a repro points to
   * the shutdown path.
   */
  async #replaceShutdownsWithKills(): Promise<void> {
    for (const [i, entry] of this.best.schedule.entries()) {
      const { graceMs, ...fault } = entry.fault;
      if (fault.kind !== 'kill' || graceMs === undefined) continue;
      await this.#tryCandidate({
        ...this.best,
        schedule: this.best.schedule.with(i, { ...entry, fault }),
      });
    }
  }

  async #removeOperations(): Promise<void> {
    const { operations } = this.best;
    await this.#shrinkValue(fc.subarray(operations), operations, (kept) => ({
      ...this.best,
      operations: kept,
    }));
  }

  async #removeNodes(): Promise<void> {
    const { nodes, system } = this.best;
    if (systems.get(system)?.fixedNodes !== undefined) return;
    const needed = Math.max(3, ...this.best.schedule.map(highestNode));
    // A cluster with several groups keeps its size, because the nodes of the later groups would
    // change their roles.
    if (needed >= nodes || Object.keys(rolesOf(this.best).groups ?? {}).length > 1) return;
    await this.#shrinkValue(fc.integer({ min: needed, max: nodes }), nodes, (kept) => ({
      ...this.best,
      nodes: kept,
    }));
  }

  /** Removes the clients that have no operations, since each still adds final reads. */
  async #removeClients(): Promise<void> {
    const { clients, operations } = this.best;
    const needed = Math.max(1, ...operations.map(({ thread }) => thread + 1));
    if (needed < clients) {
      const bounds = { min: needed, max: clients };
      await this.#shrinkValue(fc.integer(bounds), clients, (kept) => ({
        ...this.best,
        clients: kept,
      }));
    }
    // Renumbers the clients without gaps, which moves operations to other nodes.
    const usedClients = [...new Set(this.best.operations.map(({ thread }) => thread))].toSorted(
      (a, b) => a - b,
    );
    if (usedClients.length === 0 || usedClients.length >= this.best.clients) return;
    const renumbered: ScriptedTest = {
      ...this.best,
      clients: usedClients.length,
      operations: this.best.operations.map((one) => ({
        ...one,
        thread: usedClients.indexOf(one.thread),
      })),
    };
    await this.#shrinkValue(fc.boolean(), true, (kept) => (kept ? this.best : renumbered));
  }

  /** Removes the time before the first fault or operation. */
  async #beginSooner(): Promise<void> {
    const { schedule, operations, time } = this.best;
    const firstMs = Math.floor(Math.min(...[...schedule, ...operations].map(({ at }) => at)));
    if (!Number.isFinite(firstMs) || firstMs < 1) return;
    const keep = fc.integer({ min: 0, max: firstMs });
    await this.#shrinkValue(keep, firstMs, (kept) => {
      const sooner = firstMs - this.#rounded(kept, firstMs);
      return {
        ...this.best,
        time: Math.max(100, time * 1000 - sooner) / 1000,
        schedule: schedule.map((entry) => ({ ...entry, at: entry.at - sooner })),
        operations: operations.map((one) => ({ ...one, at: one.at - sooner })),
      };
    });
  }

  /**
   * Shortens the faults and the run, which makes the repro easier to read and quicker to replay.
   */
  async #shorten(): Promise<void> {
    const { schedule, time } = this.best;
    const start: Durations = {
      timeMs: Math.ceil(time * 1000),
      lengths: schedule.map((entry) => Math.ceil(entry.for)),
    };
    const arbitrary = fc.record({
      timeMs: fc.integer({
        min: Math.min(start.timeMs, lastStartMs(this.best)),
        max: start.timeMs,
      }),
      lengths: fc.tuple(...start.lengths.map((max) => fc.integer({ min: Math.min(max, 50), max }))),
    });
    await this.#shrinkValue<Durations>(arbitrary, start, ({ timeMs, lengths }) => ({
      ...this.best,
      time: this.#rounded(timeMs, start.timeMs) / 1000,
      schedule: schedule.map((entry, i) => ({
        ...entry,
        for: this.#rounded(lengths[i] ?? entry.for, Math.ceil(entry.for)),
      })),
    }));
  }

  /** Rounds a duration up to a step. Candidates that become equal run only once. */
  #rounded(ms: number, maxMs: number): number {
    const stepMs = this.#options.isCostly === true ? costlyStepMs : 1;
    return Math.min(maxMs, Math.ceil(ms / stepMs) * stepMs);
  }

  #isOver(): boolean {
    if (this.#options.nowMs() < this.#deadlineMs) return false;
    this.ended = 'budget';
    return true;
  }

  /**
   * Lets fast-check shrink `start`, which is known to fail, and keeps the smallest test that fails.
   */
  async #shrinkValue<T>(
    arbitrary: fc.Arbitrary<T>,
    start: T,
    make: (value: T) => ScriptedTest,
  ): Promise<void> {
    if (!arbitrary.canShrinkWithoutContext(start)) return;
    const smallerThan = async ({ value, context }: fc.Value<T>) => {
      const steps = arbitrary
        .shrink(value, context)
        .map((step) => ({ step, test: make(step.value) }));
      for (const [{ step, test }, upcoming] of withUpcoming(steps)) {
        if (this.#isOver()) break;
        if (
          await this.#tryCandidate(
            test,
            upcoming.map((one) => one.test),
          )
        )
          return step;
      }
      return undefined;
    };
    let smallest: fc.Value<T> | undefined = new fc.Value(start, undefined);
    while (smallest !== undefined) smallest = await smallerThan(smallest);
  }

  /**
   * Tries the candidate with each seed in turn. Returns the first test that fails, or undefined.
   */
  async #findFailingSeed(
    candidate: ScriptedTest,
    upcoming: readonly ScriptedTest[],
    seeds: number,
  ): Promise<ScriptedTest | undefined> {
    const key = JSON.stringify([candidate, seeds]);
    if (this.#results.has(key)) return this.#results.get(key);
    let found: ScriptedTest | undefined;
    const { fails } = this.#options;
    const tests = [candidate, ...upcoming]
      .values()
      .flatMap((one) => Array.from({ length: seeds }, (_, i) => ({ ...one, seed: one.seed + i })));
    for (const [test, later] of withUpcoming(tests).take(seeds)) {
      this.tried += 1;
      if (await fails(test, later)) found = test;
      if (found !== undefined || this.#isOver()) break;
    }
    this.#results.set(key, found);
    return found;
  }
}

/** Returns the number of the highest node that an entry names, or 0 if it names only roles. */
const highestNode = ({ target, fault }: ScheduleEntry): number =>
  Math.max(
    0,
    ...namedNodes(target).map((node) => Number(node.slice(1))),
    ...[...JSON.stringify(fault).matchAll(/"n(\d+)"/g)].map(([, digits]) => Number(digits)),
  );

/** When the last fault or operation starts. A fault must start before the workload ends. */
const lastStartMs = ({ schedule, operations }: ScriptedTest): number =>
  Math.ceil(
    Math.max(100, ...schedule.map(({ at }) => at + 1), ...operations.map(({ at }) => at + 1)),
  );
