/**
 * The test generator of a simulated hunt of a built-in algorithm. It maps each seed to a test, and
 * adds costly final checks to a few seeds in rotation.
 */

import { independentStream } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { withTurns } from '../generate/final-checks.ts';
import type { SimulatedStrategy } from '../generate/strategy.ts';
import type { HuntSubject } from '../subject.ts';
import { drawDenseTest } from './dense.ts';
import { defaultKinds, drawBuiltinTest, faultSpace, hasRandomOptions } from './draw.ts';
import { builtinTurns } from './draw-final-checks.ts';

/**
 * Generates a test, which for one seed in four is dense: it has many short faults of few kinds. A
 * dense test sets small limits, so it needs a hunt that may choose the options.
 */
function generate(subject: HuntSubject, seed: number): TestSpec {
  const isDense =
    hasRandomOptions(subject) && independentStream(seed, 'schedule-style').below(4) === 0;
  return isDense ? drawDenseTest(subject, seed) : drawBuiltinTest(subject, seed);
}

/** How a simulated hunt generates the tests of a built-in algorithm. */
export const builtinStrategy: SimulatedStrategy = {
  faultWorld: 'sim',
  defaultKinds,
  generate: withTurns(generate, (subject) =>
    builtinTurns(subject.nemesis ?? defaultKinds(subject), hasRandomOptions(subject)),
  ),
  faultSpace,
  isCostly: false,
};
