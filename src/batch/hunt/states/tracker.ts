/**
 * Counts the states that a hunt reaches, and keeps its corpus. The states do not steer the hunt:
 * branches from rare ones find stalls sooner but safety violations later, with no gain overall.
 */

import { independentStream } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Guidance } from '../../formats/hunt-result.ts';
import { Stopwatch } from '../../run-batch.ts';
import type { Attempt, Origin } from '../attempt.ts';
import { Corpus } from './corpus.ts';
import type { CorpusFolder } from './corpus-folder.ts';

export interface TrackerOptions {
  readonly folder: CorpusFolder | undefined;
  /** The tests of earlier hunts. They run again, because what they reach changes with the code. */
  readonly stored: readonly TestSpec[];
  /** Runs the tests in a worker. */
  readonly run: (tests: readonly Origin[]) => Promise<readonly Attempt[]>;
}

/** A stored test finds nothing new unless the program has changed. */
const storedOneIn = 4;
/** So that little is lost if the hunt is killed. */
const saveEverySeconds = 60;
const curvePointsMax = 200;

export class StateTracker {
  readonly #options: TrackerOptions;
  readonly #corpus = new Corpus();
  readonly #watch = new Stopwatch();
  /** Stored tests that have not started. */
  readonly #pending: TestSpec[];
  /** Stored tests without a result, which an interrupted hunt must not delete. */
  readonly #unfinished: Set<TestSpec>;
  #isFirst = true;
  #curve: [seconds: number, features: number][] = [[0, 0]];
  #curveStepSeconds = 0;
  #savedSeconds = 0;

  constructor(options: TrackerOptions) {
    this.#options = options;
    this.#pending = [...options.stored];
    this.#unfinished = new Set(options.stored);
  }

  get features(): number {
    return this.#corpus.features;
  }

  /** Resolves with one attempt for each seed. */
  async attempt(seeds: readonly number[]): Promise<readonly Attempt[]> {
    const tests = seeds.map((seed) => ({ seed, spec: this.#takeStored(seed) }));
    const attempts = await this.#options.run(tests);
    for (const { spec } of tests) if (spec) this.#unfinished.delete(spec);
    for (const { spec, verdict, features = [] } of attempts) {
      // A failed or inconclusive test would end in the same way in every later hunt.
      if (spec && (verdict.kind === 'passed' || verdict.kind === 'idle'))
        this.#corpus.add(spec, features);
    }
    this.#extendCurve(Math.round(this.#watch.seconds * 100) / 100);
    if (this.#watch.seconds >= this.#savedSeconds + saveEverySeconds) this.#save();
    return attempts;
  }

  /** Saves the corpus, and summarizes the states. */
  finish(): Guidance {
    return {
      features: this.features,
      loaded: this.#options.stored.length,
      kept: this.#save(),
      curve: [...this.#curve, [this.#watch.seconds, this.features]],
    };
  }

  /** Undefined if the seed keeps the test that it generates. */
  #takeStored(seed: number): TestSpec | undefined {
    const random = independentStream(seed, 'corpus');
    // The first test has run already, in the check of determinism.
    const isStored = !this.#isFirst && this.#pending.length > 0 && random.below(storedOneIn) === 0;
    this.#isFirst = false;
    return isStored ? this.#pending.splice(random.below(this.#pending.length), 1)[0] : undefined;
  }

  #extendCurve(seconds: number): void {
    if (seconds < (this.#curve.at(-1)?.[0] ?? 0) + this.#curveStepSeconds) return;
    this.#curve.push([seconds, this.features]);
    if (this.#curve.length < curvePointsMax) return;
    this.#curve = this.#curve.filter((_, i) => i % 2 === 0);
    this.#curveStepSeconds = seconds / this.#curve.length;
  }

  #save(): number {
    this.#savedSeconds = this.#watch.seconds;
    const best = this.#corpus.tests();
    return this.#options.folder?.save(best, [...this.#unfinished]) ?? best.length;
  }
}
