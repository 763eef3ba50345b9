/**
 * Reduces a failing test to the few faults and operations that matter. fast-check proposes what to
 * remove, and the caller says whether the rest still fails in the same way.
 *
 *     drop final checks, end earlier, drop large values
 *     remove fault sequences and faults under the whole workload, with many seeds
 *     remove chunks of faults and operations, so that later candidates run faster
 *     bisect the sites at which a Go server's goroutines stall
 *     remove single faults, operations, nodes and clients, until nothing more can be removed
 *     replace each graceful shutdown with a plain kill
 *     start earlier, and shorten the faults
 */

import fc from 'fast-check';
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
  /**
   * How many seeds a candidate may try: other delays may show in a smaller test what these do not.
   * At least 1.
   */
  readonly seeds: number;
  /** When the failure showed, in ms since the start of the workload, if known. */
  readonly shownMs?: number;
  /**
   * Candidates take long to run: chunks are removed until that stops working, and durations are
   * shortened in coarse steps.
   */
  readonly isCostly?: boolean;
  readonly onProgress?: (best: ScriptedTest, tried: number) => void;
}

export interface Shrunk {
  readonly test: ScriptedTest;
  /** Candidates that were run. */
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
  readonly key?: string | number | undefined;
}

interface HintedOptions extends ShrinkOptions {
  /** For the test that failed last. */
  readonly hintsFor?: (best: ScriptedTest) => Hints | undefined;
  /** Keeps a later search from repeating the seeds of an earlier one. */
  readonly seedOffset?: number;
}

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
 * Any change to the stalls gives another execution, so each half of the sites gets this many runs.
 */
const runsPerHalf = 6;

/** These runs are cheap, and one failure makes all later ones cheap too. */
const runsWithoutClients = 6;

/** A reader can follow this many faults. */
export const fewFaults = 6;

/** The search for fewer faults ends after this many passing runs, or this part of the budget. */
const faultSearch = { runs: 200, runsPerFewFaults: 2, share: 0.6 };

/** Bisecting a duration down to the millisecond would take seven more runs. */
const costlyStepMs = 100;

class Shrinker {
  best: ScriptedTest;
  tried = 0;
  ended: Shrunk['ended'] = 'minimal';
  readonly #options: HintedOptions;
  readonly #deadlineMs: number;
  readonly #known = new Map<string, ScriptedTest | undefined>();

  constructor(test: ScriptedTest, options: HintedOptions) {
    this.best = test;
    this.#options = options;
    this.#deadlineMs = options.nowMs() + options.budgetMs;
  }

  async run(): Promise<void> {
    await this.#removeFinalChecks();
    if (this.#hints?.shownMs === undefined) await this.#endSooner();
    await this.#reduceValues();
    await this.#cutFaults();
    await this.#cutWorkload();
    // A failure that needs neither yields nor stalls survives more steps without them. One that
    // needs them would survive fewer.
    await this.#lowerRates([0]);
    await this.#narrowStalls();
    await this.#removeChunks();
    // Few operations reach few lines, so a bisection that was stuck can now go on.
    if (this.best.sim?.goroutines?.lines) while (await this.#keepsAny(withHalfOfSites(this.best)));
    for (let before = Number.POSITIVE_INFINITY; sizeOf(this.best) < before; ) {
      before = sizeOf(this.best);
      await this.#removeFaults();
      await this.#removeOperations();
      await this.#removeNodes();
      await this.#removeClients();
      if (this.#isOver()) return;
    }
    await this.#killAtOnce();
    await this.#beginSooner();
    await this.#shorten();
    await this.#lowerRates([0, 0.5, 0.5, 0.5]);
    await this.#removeBackgroundFaults();
  }

  /** The evidence names those that remain. */
  async #removeBackgroundFaults(): Promise<void> {
    for (const fault of [
      'lateDuplicates',
      'duplicates',
      'reordered',
      'stragglers',
      'loss',
    ] as const) {
      const { sim } = this.best;
      if (sim?.network?.[fault] && !this.#isOver())
        await this.#keeps({
          ...this.best,
          sim: { ...sim, network: { ...sim.network, [fault]: 0 } },
        });
    }
  }

  get #hints(): Hints | undefined {
    return this.#options.hintsFor?.(this.best);
  }

  /** Early, since all later candidates then run in less time. */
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
      if (await this.#keeps(sooner)) return;
    }
  }

  /** They can cost more than the rest of a run, and few failures need them. */
  async #removeFinalChecks(): Promise<void> {
    const { finalChecks = [] } = this.best;
    await leaveOutChunks(finalChecks, (kept) => this.#keeps({ ...this.best, finalChecks: kept }));
  }

  async #reduceValues(): Promise<void> {
    while (await this.#keepsAny(withSmallerValues(this.best), 1));
  }

  async #cutWorkload(): Promise<void> {
    const key = this.#hints?.key;
    if (key !== undefined && this.best.operations.some((one) => one.key !== key)) {
      await this.#keepsAny([ofKey(this.best, key)], runsWithoutClients);
    }
    const { isCostly, shownMs } = this.#options;
    // An invariant or a crash may need no client, but the execution changes without them.
    if (isCostly && shownMs !== undefined && this.best.operations.length > 0) {
      await this.#keepsAny([{ ...this.best, operations: [] }], runsWithoutClients);
    }
  }

  /** Before the operations, without which the failure would not recur with another seed. */
  async #cutFaults(): Promise<void> {
    if (this.#hints === undefined && !isElectionLayout(this.best.focus)) return;
    const { nowMs, budgetMs, seedOffset = 0 } = this.#options;
    const untilMs = nowMs() + faultSearch.share * budgetMs;
    for (;;) {
      await this.#keepsFirst(this.#hints?.trimmed ?? [], 1);
      const [hints, { length }] = [this.#hints, this.best.schedule];
      const isSmall = hints !== undefined && length <= fewFaults;
      const runs = isSmall ? faultSearch.runsPerFewFaults * length : faultSearch.runs;
      const cuts = withFewerFaults(this.best, hints?.shownMs, seedOffset);
      if (!(await this.#keepsFirst(cuts.take(runs), 1, untilMs))) return;
    }
  }

  async #removeChunks(): Promise<void> {
    const reduce = <T>(list: readonly T[], make: (kept: T[]) => ScriptedTest) =>
      leaveOutChunks(list, (kept, upcoming) => this.#keeps(make(kept), upcoming.map(make)));
    const removeFaults = () =>
      reduce(this.best.schedule, (schedule) => ({ ...this.best, schedule }));
    // Under the whole load, most crashes hit a stalled goroutine, so few are needed. They are also
    // the costly part of a run.
    if ((this.best.sim?.goroutines?.stalls ?? 0) > 0) await removeFaults();
    let before: number;
    do {
      before = sizeOf(this.best);
      await reduce(this.best.operations, (operations) => ({ ...this.best, operations }));
      await removeFaults();
    } while (this.#options.isCostly === true && sizeOf(this.best) < before);
  }

  /**
   * Multiplies each rate of a Go server's scheduler by each factor in turn, wherever the failure
   * remains.
   */
  async #lowerRates(factors: readonly number[]): Promise<void> {
    for (const rate of ['stalls', 'yields'] as const) {
      for (const factor of factors) {
        const candidate = withLowerRate(this.best, rate, factor);
        if (candidate !== undefined && !this.#isOver()) await this.#keeps(candidate);
      }
    }
  }

  async #narrowStalls(): Promise<void> {
    while (await this.#keepsAny(withHalfOfSites(this.best)));
    // Every half fails if the failure needs no stall at all.
    const without = withLowerRate(this.best, 'stalls', 0);
    if (without !== undefined) await this.#keepsAny([without], runsPerHalf / 2);
  }

  /** Tries the candidates in turn, with further seeds, until one fails or each has had its runs. */
  #keepsAny(candidates: readonly ScriptedTest[], runs = runsPerHalf): Promise<boolean> {
    const { seeds } = this.#options;
    const tests = Array.from({ length: Math.ceil(runs / seeds) }, (_, round) =>
      candidates.map((one) => ({ ...one, seed: one.seed + round * seeds })),
    );
    return this.#keepsFirst(tests.flat(), seeds);
  }

  async #keepsFirst(
    tests: Iterable<ScriptedTest>,
    seeds: number,
    untilMs = Infinity,
  ): Promise<boolean> {
    for (const [candidate, upcoming] of withUpcoming(tests)) {
      if (this.#isOver() || this.#options.nowMs() > untilMs) return false;
      if (await this.#keeps(candidate, upcoming, seeds)) return true;
    }
    return false;
  }

  /** Whether the candidate fails; then it is the best. */
  async #keeps(
    candidate: ScriptedTest,
    upcoming: readonly ScriptedTest[] = [],
    seeds = this.#options.seeds,
  ): Promise<boolean> {
    if (this.#isOver()) return false;
    const failing = await this.#failing(candidate, upcoming, seeds);
    if (failing === undefined) return false;
    this.best = failing;
    this.#options.onProgress?.(failing, this.tried);
    return true;
  }

  /** All or none first: many violations need no fault at all, and many a single one. */
  async #removeFaults(): Promise<void> {
    const { schedule } = this.best;
    await this.#try(fc.subarray(schedule), schedule, (kept) => ({ ...this.best, schedule: kept }));
  }

  /** A SIGTERM that remains in a repro then points to the shutdown path. */
  async #killAtOnce(): Promise<void> {
    for (const [i, entry] of this.best.schedule.entries()) {
      const { graceMs, ...fault } = entry.fault;
      if (fault.kind !== 'kill' || graceMs === undefined) continue;
      await this.#keeps({
        ...this.best,
        schedule: this.best.schedule.with(i, { ...entry, fault }),
      });
    }
  }

  async #removeOperations(): Promise<void> {
    const { operations } = this.best;
    await this.#try(fc.subarray(operations), operations, (kept) => ({
      ...this.best,
      operations: kept,
    }));
  }

  async #removeNodes(): Promise<void> {
    const { nodes, system } = this.best;
    if (systems.get(system)?.fixedNodes !== undefined) return;
    const needed = Math.max(3, ...this.best.schedule.map(highestNode));
    // With fewer nodes, those of the later groups would change their roles.
    if (needed >= nodes || Object.keys(rolesOf(this.best).groups ?? {}).length > 1) return;
    await this.#try(fc.integer({ min: needed, max: nodes }), nodes, (kept) => ({
      ...this.best,
      nodes: kept,
    }));
  }

  /** Clients without operations would still read at the end. */
  async #removeClients(): Promise<void> {
    const { clients, operations } = this.best;
    const needed = Math.max(1, ...operations.map(({ thread }) => thread + 1));
    if (needed < clients) {
      const bounds = { min: needed, max: clients };
      await this.#try(fc.integer(bounds), clients, (kept) => ({ ...this.best, clients: kept }));
    }
    // Renumbers the clients without gaps, which moves operations to other nodes.
    const busy = [...new Set(this.best.operations.map(({ thread }) => thread))].toSorted(
      (a, b) => a - b,
    );
    if (busy.length === 0 || busy.length >= this.best.clients) return;
    const renamed: ScriptedTest = {
      ...this.best,
      clients: busy.length,
      operations: this.best.operations.map((one) => ({ ...one, thread: busy.indexOf(one.thread) })),
    };
    await this.#try(fc.boolean(), true, (kept) => (kept ? this.best : renamed));
  }

  /** Removes the time before the first fault or operation. */
  async #beginSooner(): Promise<void> {
    const { schedule, operations, time } = this.best;
    const firstMs = Math.floor(Math.min(...[...schedule, ...operations].map(({ at }) => at)));
    if (!Number.isFinite(firstMs) || firstMs < 1) return;
    const keep = fc.integer({ min: 0, max: firstMs });
    await this.#try(keep, firstMs, (kept) => {
      const sooner = firstMs - this.#rounded(kept, firstMs);
      return {
        ...this.best,
        time: Math.max(100, time * 1000 - sooner) / 1000,
        schedule: schedule.map((entry) => ({ ...entry, at: entry.at - sooner })),
        operations: operations.map((one) => ({ ...one, at: one.at - sooner })),
      };
    });
  }

  /** Shorter faults and a shorter run: easier to read, and quicker to replay. */
  async #shorten(): Promise<void> {
    const { schedule, time } = this.best;
    const start: Durations = {
      timeMs: Math.ceil(time * 1000),
      lengths: schedule.map((entry) => Math.ceil(entry.for)),
    };
    const arbitrary = fc.record({
      timeMs: fc.integer({ min: Math.min(start.timeMs, lastMs(this.best)), max: start.timeMs }),
      lengths: fc.tuple(...start.lengths.map((max) => fc.integer({ min: Math.min(max, 50), max }))),
    });
    await this.#try<Durations>(arbitrary, start, ({ timeMs, lengths }) => ({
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

  /** fast-check shrinks `start`, which is known to fail; the smallest test that fails is kept. */
  async #try<T>(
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
          await this.#keeps(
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

  /** The candidate with the first seed with which it fails, or undefined. */
  async #failing(
    candidate: ScriptedTest,
    upcoming: readonly ScriptedTest[],
    seeds: number,
  ): Promise<ScriptedTest | undefined> {
    const key = JSON.stringify([candidate, seeds]);
    if (this.#known.has(key)) return this.#known.get(key);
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
    this.#known.set(key, found);
    return found;
  }
}

/** The number of the highest node that an entry names, 0 for roles. */
const highestNode = ({ target, fault }: ScheduleEntry): number =>
  Math.max(
    0,
    ...namedNodes(target).map((node) => Number(node.slice(1))),
    ...[...JSON.stringify(fault).matchAll(/"n(\d+)"/g)].map(([, digits]) => Number(digits)),
  );

/** When the last fault or operation starts. A fault must start before the workload ends. */
const lastMs = ({ schedule, operations }: ScriptedTest): number =>
  Math.ceil(
    Math.max(100, ...schedule.map(({ at }) => at + 1), ...operations.map(({ at }) => at + 1)),
  );
