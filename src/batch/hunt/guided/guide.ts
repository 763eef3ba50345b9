/**
 * Runs a guided search on the workers of a hunt, in an order that does not depend on which of them
 * finishes first.
 */

import { serial } from '#nemesis/world/serial';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Guidance } from '../../formats/hunt-result.ts';
import { Stopwatch } from '../../run-batch.ts';
import type { Attempt, GuidedTest } from '../attempt.ts';
import type { HuntSubject } from '../subject.ts';
import type { CorpusFolder } from './corpus-folder.ts';
import { GuidedSearch } from './search.ts';

export interface GuideOptions {
  readonly subject: HuntSubject;
  readonly workers: number;
  readonly folder: CorpusFolder | undefined;
  readonly stored: readonly TestSpec[];
  /** Runs the tests in a worker. */
  readonly run: (tests: readonly GuidedTest[]) => Promise<readonly Attempt[]>;
}

interface Job {
  readonly tests: readonly GuidedTest[];
  readonly attempts: Promise<readonly Attempt[]>;
}

/** So that little is lost if the hunt is killed. */
const saveEverySeconds = 60;
const curvePointsMax = 200;

export class Guide {
  readonly #options: GuideOptions;
  readonly #search: GuidedSearch;
  readonly #inOrder = serial();
  readonly #watch = new Stopwatch();
  /** Jobs whose results the search has not seen, oldest first. */
  readonly #unseen: Job[] = [];
  #curve: [seconds: number, features: number][] = [[0, 0]];
  #curveStepSeconds = 0;
  #savedSeconds = 0;

  constructor(options: GuideOptions) {
    this.#options = options;
    this.#search = new GuidedSearch(options.subject, options.stored);
  }

  get features(): number {
    return this.#search.corpus.features;
  }

  /**
   * Runs one test per seed. A job sees the results of all earlier jobs except the last few, which
   * keep the other workers busy.
   */
  async attempt(seeds: readonly number[]): Promise<readonly (Attempt & GuidedTest)[]> {
    const { tests, attempts } = await this.#inOrder('', async () => {
      await this.#learnAllBut(2 * (this.#options.workers - 1));
      const drawn = seeds.map((seed) => ({ seed, spec: this.#search.next(seed) }));
      const job = { tests: drawn, attempts: this.#options.run(drawn) };
      this.#unseen.push(job);
      return job;
    });
    return (await attempts).map((attempt, i) => ({ ...attempt, ...(tests[i] as GuidedTest) }));
  }

  /** Saves the corpus, and sums the search up. */
  async finish(): Promise<Guidance> {
    await this.#learnAllBut(0);
    return {
      features: this.features,
      loaded: this.#options.stored.length,
      kept: this.#save(),
      curve: [...this.#curve, [this.#watch.seconds, this.features]],
    };
  }

  async #learnAllBut(count: number): Promise<void> {
    for (const { tests, attempts } of this.#unseen.splice(0, this.#unseen.length - count)) {
      // The caller of `attempt` gets the error.
      for (const [i, { verdict, features = [] }] of (await attempts.catch(() => [])).entries()) {
        if (verdict.kind !== 'failed') this.#search.learn((tests[i] as GuidedTest).spec, features);
      }
      this.#extendCurve();
    }
    if (this.#watch.seconds >= this.#savedSeconds + saveEverySeconds) this.#save();
  }

  #extendCurve(): void {
    const seconds = Math.round(this.#watch.seconds * 100) / 100;
    if (seconds < (this.#curve.at(-1)?.[0] ?? 0) + this.#curveStepSeconds) return;
    this.#curve.push([seconds, this.features]);
    if (this.#curve.length < curvePointsMax) return;
    this.#curve = this.#curve.filter((_, i) => i % 2 === 0);
    this.#curveStepSeconds = seconds / this.#curve.length;
  }

  #save(): number {
    this.#savedSeconds = this.#watch.seconds;
    const best = this.#search.corpus.tests();
    return this.#options.folder?.save(best, this.#search.pending) ?? best.length;
  }
}
