/**
 * A search with feedback, after Go-Explore (Ecoffet et al., 2021) and Mallory (Meng et al., CCS
 * 2023). Most seeds generate their own test, and the others branch from a rare state that an
 * earlier test has reached. The same seeds and results, in the same order, give the same tests.
 */

import { isDeepStrictEqual } from 'node:util';
import { independentStream } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Attempt, Origin } from '../attempt.ts';
import { inTimeOrder } from '../generate/compose.ts';
import { isDiskError } from '../generate/sequence.ts';
import type { SimulatedStrategy, Tuning } from '../generate/strategy.ts';
import { newSymptoms } from '../known/match.ts';
import { measuredMs } from '../protocol-depth.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject } from '../subject.ts';
import { branchesFrom } from './branch.ts';
import { Corpus } from './corpus.ts';

/** Before this many seeds, every state looks rare. */
const warmUp = 20;
/**
 * At most a quarter of the CPU time. Short branches expose stalls, but most safety violations need
 * the longer schedules of generated tests.
 */
const branchingOneIn = 8;
/** A stored test finds nothing new unless the program has changed. */
const storedOneIn = 4;
/**
 * Requests per election timeout in two of three tests that are not dense. Requests take most of the
 * time, and aimed faults need few of them.
 */
const lightLoad = 4;
/** Longer schedules get no branches. */
const entriesMax = 60;

/** What the search needs to know of a finished test. */
export type Result = Pick<Attempt, 'verdict' | 'spec' | 'features' | 'electionTimeout'>;

/** Runs the branches of one state in turn, until one has a new failure. */
export type Exploration = <R extends Result>(
  run: (test: Origin & { readonly spec: TestSpec }) => Promise<R>,
) => Promise<readonly R[]>;

export class GuidedSearch {
  readonly corpus = new Corpus();
  #subject: HuntSubject;
  readonly #strategy: SimulatedStrategy;
  readonly #tuning: Tuning | undefined;
  readonly #pending: TestSpec[];
  #tests = 0;

  /**
   * `stored`: the tests of earlier hunts. They run again, because what they reach changes with the
   * code.
   */
  constructor(subject: HuntSubject, stored: readonly TestSpec[] = []) {
    this.#subject = subject;
    this.#strategy = strategyOf(subject.system, 'sim');
    this.#tuning = this.#strategy.tuning?.(subject);
    this.#pending = [...stored];
  }

  /** Stored tests that have not run yet. */
  get pending(): readonly TestSpec[] {
    return this.#pending;
  }

  /** Whether the seed is meant for branches, which depend on the results so far. */
  branchesAt(seed: number): boolean {
    return (
      this.#tests >= warmUp && independentStream(seed, 'branching').below(branchingOneIn) === 0
    );
  }

  /** Undefined for a seed that has a single test. */
  exploration(seed: number): Exploration | undefined {
    const random = independentStream(seed, 'branches');
    const state = this.branchesAt(seed) ? this.corpus.choose(random) : undefined;
    if (state === undefined) return undefined;
    const [subject, noveltyOf] = [this.#subject, this.corpus.novelty()];
    const sharedUntilMs = state.feature.ms;
    return async (run) => {
      const results = [];
      let best: { readonly novelty: number; readonly spec?: TestSpec } = { novelty: 0 };
      for (const spec of branchesFrom(random, subject, state)) {
        const result = await run({ seed, spec, sharedUntilMs });
        const features = result.features?.filter(({ ms }) => ms >= sharedUntilMs) ?? [];
        results.push({ ...result, features });
        if (newSymptoms(result.verdict).length > 0) return results;
        const novelty = result.verdict.kind === 'passed' ? noveltyOf(features) : 0;
        if (novelty > best.novelty) best = { novelty, spec };
      }
      const spec = best.spec && this.#strategy.withChecks(subject, best.spec, random, true);
      if (spec === undefined || isDeepStrictEqual(spec, best.spec)) return results;
      return [...results, { ...(await run({ seed, spec, sharedUntilMs })), features: [] }];
    };
  }

  /** The single test of a seed. Undefined if it is the one that the seed generates. */
  next(seed: number): TestSpec | undefined {
    const random = independentStream(seed, 'guided');
    // The first test has run already, in the check of determinism.
    const isStored = this.#tests > 0 && this.#pending.length > 0 && random.below(storedOneIn) === 0;
    this.#tests += 1;
    if (isStored) return this.#pending.splice(random.below(this.#pending.length), 1)[0];
    return this.#tuning && this.#tuned(seed, this.#tuning);
  }

  /** Two in three are dense. */
  #tuned(seed: number, tuning: Tuning): TestSpec {
    const random = independentStream(seed, 'guided/draw');
    if (random.below(3) > 0) return tuning.dense(seed, (from) => this.corpus.chooseTrigger(from));
    const plain = tuning.sparse(seed);
    const spec = { ...plain, schedule: inTimeOrder(plain.schedule) };
    if (random.below(3) === 0) return spec;
    const { t } = this.#strategy.faultSpace(this.#subject, spec);
    const rate = this.#subject.rate ?? Math.min(spec.rate, Math.ceil((1000 * lightLoad) / t));
    return { ...tuning.forBranching(spec), rate };
  }

  learn({ spec, verdict, features = [], electionTimeout }: Result): void {
    const electionTimeoutMs = measuredMs(electionTimeout);
    if (electionTimeoutMs) this.#subject = { ...this.#subject, electionTimeoutMs };
    // The branches of a failed or inconclusive test would end in the same way.
    const isUsable = verdict.kind === 'passed' || verdict.kind === 'idle';
    if (!isUsable || spec === undefined || spec.schedule.length > entriesMax) return;
    // After such a fault, a correct cluster may not survive a further crash.
    const damaging = spec.schedule.filter((one) => one.fault.kind === 'damage' || isDiskError(one));
    const untilMs = Math.min(...damaging.map(({ at }) => at));
    this.corpus.add(
      spec,
      features.filter(({ ms }) => ms < untilMs),
    );
  }
}
