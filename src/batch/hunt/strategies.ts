/**
 * Chooses the strategy, which is the test generator, for a system and a world. A new kind of system
 * adds its strategy here.
 */

import type { TestSpec } from '../../run/spec/spec.ts';
import { algorithmOf } from '../../systems/index.ts';
import { builtinStrategy } from './builtin/strategy.ts';
import { programStrategy } from './generate/program.ts';
import { realStrategy } from './generate/real.ts';
import type { HuntSubject } from './subject.ts';

const strategies = {
  sim: { builtin: builtinStrategy, external: programStrategy },
  real: { builtin: realStrategy, external: realStrategy },
};

/** Returns the test generator for this world and this kind of system: built-in or external. */
export const strategyOf = <World extends TestSpec['world']>(
  system: string,
  world: World,
): (typeof strategies)[World]['builtin' | 'external'] =>
  strategies[world][algorithmOf(system) === undefined ? 'external' : 'builtin'];

/**
 * Generates the test that a simulated hunt runs for a seed.
 *
 * Throws BadInput for a subject that cannot be tested.
 */
export const drawTest = (subject: HuntSubject, seed: number): TestSpec =>
  strategyOf(subject.system, 'sim').generate(subject, seed);
