/**
 * Runs a guided search on the workers of a hunt, in an order that does not depend on which of them
 * finishes first.
 */

import { serial } from '#nemesis/world/serial';
import { sumOfCounts } from '#packages/core/claim';
import { mergeSources } from '#packages/core/source-coverage';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Guidance } from '../../formats/hunt-result.ts';
import { Stopwatch } from '../../run-batch.ts';
import type { Attempt, Origin } from '../attempt.ts';
import { Feedback } from '../feedback.ts';
import { newSymptoms } from '../known/match.ts';
import type { HuntSubject } from '../subject.ts';
import type { CorpusFolder } from './corpus-folder.ts';
import { GuidedSearch } from './search.ts';

export interface GuideOptions {
  readonly subject: HuntSubject;
  readonly folder: CorpusFolder | undefined;
  readonly stored: readonly TestSpec[];
  /** Runs the tests in a worker. */
  readonly run: (tests: readonly Origin[]) => Promise<readonly Attempt[]>;
}

/** The tests of a seed, and when they ended. */
interface Finished {
  readonly attempts: readonly Attempt[];
  readonly seconds: number;
}

const severities = { idle: 0, passed: 1, failed: 2, undecided: 3 };

const severityOf = ({ verdict }: Attempt): number => {
  if (newSymptoms(verdict).length > 0) return Infinity;
  return severities[verdict.kind === 'failed' && verdict.doubt ? 'undecided' : verdict.kind];
};

/** A seed with several branches counts as its worst one. */
const worstOf = (attempts: readonly Attempt[]): Attempt => {
  const worst = attempts.reduce((a, b) => (severityOf(b) >= severityOf(a) ? b : a));
  const sources = attempts.flatMap(({ source }) => source ?? []);
  return {
    ...worst,
    coverage: attempts.map(({ coverage }) => coverage).reduce(sumOfCounts),
    source: sources.length > 0 ? sources.reduce(mergeSources) : undefined,
  };
};

/** So that little is lost if the hunt is killed. */
const saveEverySeconds = 60;
const curvePointsMax = 200;

export class Guide {
  readonly #options: GuideOptions;
  readonly #search: GuidedSearch;
  readonly #inOrder = serial();
  readonly #watch = new Stopwatch();
  readonly #feedback = new Feedback<Finished>((one) => this.#learn(one));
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

  /** Resolves with one attempt for each seed. */
  async attempt(seeds: readonly number[]): Promise<readonly Attempt[]> {
    const started = await this.#inOrder('', async () => {
      if (seeds.some((seed) => this.#search.branchesAt(seed))) await this.#feedback.catchUp();
      if (this.#watch.seconds >= this.#savedSeconds + saveEverySeconds) this.#save();
      const all = this.#start(seeds);
      for (const one of all) {
        this.#feedback.add(one.then((attempts) => ({ attempts, seconds: this.#watch.seconds })));
      }
      return all;
    });
    return (await Promise.all(started)).map(worstOf);
  }

  #start(seeds: readonly number[]): readonly Promise<readonly Attempt[]>[] {
    const { run } = this.#options;
    const plans = seeds.map(
      (seed) => this.#search.exploration(seed) ?? { seed, spec: this.#search.next(seed) },
    );
    const singles = plans.filter((plan) => typeof plan !== 'function');
    const together = run(singles);
    // One call after another gets the same worker, which has the checkpoint.
    let previous: Promise<unknown> = together;
    return plans.map((plan) => {
      if (typeof plan !== 'function')
        return together.then((all) => all.filter(({ seed }) => seed === plan.seed));
      const explored = previous.then(() => plan(async (test) => (await run([test]))[0] as Attempt));
      previous = explored;
      return explored;
    });
  }

  /** Saves the corpus, and sums the search up. */
  async finish(): Promise<Guidance> {
    await this.#feedback.catchUp(0);
    return {
      features: this.features,
      loaded: this.#options.stored.length,
      kept: this.#save(),
      curve: [...this.#curve, [this.#watch.seconds, this.features]],
    };
  }

  #learn({ attempts, seconds }: Finished): void {
    for (const attempt of attempts) this.#search.learn(attempt);
    this.#extendCurve(Math.round(seconds * 100) / 100);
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
    const best = this.#search.corpus.tests();
    return this.#options.folder?.save(best, this.#search.pending) ?? best.length;
  }
}
