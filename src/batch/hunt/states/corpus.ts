/** The features that a hunt has reached, each with the test that reaches it most cheaply. */

import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Feature } from '../../../sim/feature.ts';

interface Reached {
  spec: TestSpec;
  /** An estimate of what the test costs, in events. */
  work: number;
  /** How many tests reached it. */
  visits: number;
}

/** A program may log random words, each of which looks like another event. */
const most = { labels: 2000, features: 200_000 };

export class Corpus {
  /** By label, then by context. */
  readonly #labels = new Map<string, Map<number, Reached>>();
  #features = 0;

  /** How many distinct features were reached. */
  get features(): number {
    return this.#features;
  }

  add(spec: TestSpec, features: readonly Feature[]): void {
    const work = features.reduce((highest, { cost }) => Math.max(highest, cost), 0);
    for (const { label, context } of features) {
      const known = this.#labels.get(label);
      const reached = known?.get(context);
      if (reached !== undefined) {
        reached.visits += 1;
        if (work < reached.work) Object.assign(reached, { spec, work });
      } else if (this.#features < most.features && (known || this.#labels.size < most.labels)) {
        const contexts = known ?? new Map<number, Reached>();
        this.#labels.set(label, contexts.set(context, { spec, work, visits: 1 }));
        this.#features += 1;
      }
    }
  }

  /** The tests that are kept, those with the rarest features first. */
  tests(): readonly TestSpec[] {
    const values = new Map<TestSpec, number>();
    for (const contexts of this.#labels.values()) {
      for (const { spec, visits } of contexts.values()) {
        values.set(spec, (values.get(spec) ?? 0) + 1 / visits);
      }
    }
    return [...values].toSorted(([, a], [, b]) => b - a).map(([spec]) => spec);
  }
}
