/**
 * The tests that a guided search keeps: for every feature, the one that reaches it with the least
 * work.
 */

import type { Trigger } from '#nemesis/schedule/trigger';
import type { Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Feature } from '../../../sim/feature.ts';

/** A test, and a moment of its run. */
export interface State {
  readonly spec: TestSpec;
  readonly feature: Feature;
}

interface Reached {
  state: State;
  /** An estimate of what a branch from it costs, in events. */
  work: number;
  /** Tests that reached it, and times that it was chosen. */
  visits: number;
  /** How many features were reached before it. */
  readonly order: number;
}

interface Label {
  readonly on: Trigger | undefined;
  readonly contexts: Map<number, Reached>;
}

/** A program may log random words, each of which looks like another event. */
const most = { labels: 2000, features: 200_000 };

const resolution = 2 ** 30;

/** Each with a probability in proportion to its weight; undefined if there is none. */
function sample<T>(random: Random, all: readonly T[], weightOf: (one: T) => number): T | undefined {
  const weights = all.map(weightOf);
  let left = (random.below(resolution) / resolution) * weights.reduce((a, b) => a + b, 0);
  return all.find((_, i) => {
    left -= weights[i] ?? 0;
    return left < 0;
  });
}

const rarityOf = ({ contexts }: Label): number => (contexts.get(0)?.visits ?? 1) ** -0.75;

/** The cost of tests varies a hundredfold, so cheap ones are preferred. */
const worthOf = ({ visits, work }: Reached): number => visits ** -3 / work;

export class Corpus {
  readonly #labels = new Map<string, Label>();
  #features = 0;

  /** How many distinct features were reached. */
  get features(): number {
    return this.#features;
  }

  add(spec: TestSpec, features: readonly Feature[]): void {
    // A branch repeats the run up to the feature, and goes on for about half a run.
    const afterwards = features.reduce((most, { cost }) => Math.max(most, cost), 1) / 2;
    for (const feature of features) {
      const { label: name, context, cost, on } = feature;
      const work = cost + afterwards;
      const isFull = this.#features >= most.features;
      if (!this.#labels.has(name) && (isFull || this.#labels.size >= most.labels)) continue;
      const label = this.#labels.get(name) ?? { on, contexts: new Map<number, Reached>() };
      this.#labels.set(name, label);
      const reached = label.contexts.get(context);
      if (reached === undefined) {
        if (isFull) continue;
        label.contexts.set(context, {
          state: { spec, feature },
          work,
          visits: 1,
          order: this.#features,
        });
        this.#features += 1;
        continue;
      }
      reached.visits += 1;
      if (work < reached.work) Object.assign(reached, { state: { spec, feature }, work });
    }
  }

  /** Returns how many of some features are unknown now, whatever is added later. */
  novelty(): (features: readonly Feature[]) => number {
    const known = this.#features;
    const isNew = ({ label, context }: Feature): boolean =>
      (this.#labels.get(label)?.contexts.get(context)?.order ?? known) >= known;
    return (features) => features.filter(isNew).length;
  }

  /**
   * A rare event first, then a rare context of it, so that events with many contexts do not crowd
   * out the others.
   */
  choose(random: Random): State | undefined {
    const label = sample(random, [...this.#labels.values()], rarityOf);
    const contexts = [...(label?.contexts.values() ?? [])];
    const reached = sample(random, contexts, worthOf);
    if (reached !== undefined) reached.visits += 1;
    return reached?.state;
  }

  /** A trigger for an event that some run has reached, rare ones first. */
  chooseTrigger(random: Random): Trigger | undefined {
    const labels = [...this.#labels.values()].filter(({ on }) => on !== undefined);
    return sample(random, labels, (label) => Math.sqrt(rarityOf(label)))?.on;
  }

  /** The tests that are kept, those with the rarest features first. */
  tests(): readonly TestSpec[] {
    const values = new Map<TestSpec, number>();
    for (const { contexts } of this.#labels.values()) {
      for (const { state, visits } of contexts.values()) {
        values.set(state.spec, (values.get(state.spec) ?? 0) + 1 / visits);
      }
    }
    return [...values].toSorted(([, a], [, b]) => b - a).map(([spec]) => spec);
  }
}
