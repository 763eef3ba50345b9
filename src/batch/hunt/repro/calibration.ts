/**
 * Defines a calibration: the measurement of how often the variations of a simulated repro fail
 * while its bug exists. A replay uses it to decide how many passing variations show that the bug is
 * fixed.
 *
 * A variation is a test like the repro's, with another seed and timing. An amplified test is a
 * larger one that repeats the repro's faults, so that it fails more often. A miss is a replay that
 * passes although the bug remains.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { pickFields } from '#packages/core/fields';
import { plural } from '#reports/kit/text';
import { specSchema, type TestSpec } from '../../../run/spec/spec.ts';
import { environmentSchema } from '../../../sim/options.ts';
import { conditionalRate, groupsSchema, preconditionsText, totalOf } from './preconditions.ts';
import { missText, passesNeeded } from './reproduction-rate.ts';
import { sharedEventsSchema } from './shared-events.ts';

/**
 * The fields that shrinking changes in a test. They are stored together, so that they stay
 * consistent when the repro's own test shrinks further.
 */
const shrunkFields = {
  nodes: true,
  clients: true,
  time: true,
  schedule: true,
  operations: true,
  workloadOptions: true,
  finalChecks: true,
} as const;

/** The fields that replace those of a repro's test, so that its variations fail more often. */
export const amplifiedSchema = specSchema.pick(shrunkFields).extend({
  goroutines: environmentSchema.shape.goroutines,
  rate: specSchema.shape.rate.optional(),
});
export type Amplified = z.infer<typeof amplifiedSchema>;

/** Returns the fields of a test that shrinking changes. */
export const partsOf = (test: TestSpec): Amplified => ({
  ...pickFields(test, Object.keys(shrunkFields) as (keyof typeof shrunkFields)[]),
  ...(test.sim?.goroutines && { goroutines: test.sim.goroutines }),
});

/**
 * Returns the test with the given parts in place of its own. Its script is dropped, so its
 * operations are generated unless the parts have a script.
 */
export function withParts(
  test: TestSpec,
  { goroutines, rate = test.rate, ...parts }: Amplified,
): TestSpec {
  const { operations: _, ...spec } = test;
  return {
    ...spec,
    ...parts,
    rate,
    ...(spec.sim && goroutines && { sim: { ...spec.sim, goroutines } }),
  };
}

/** Returns `partsOf` the original test, cut off shortly after its run ended at `endNs`. */
export function unshrunkParts(test: TestSpec, endNs: number): Amplified {
  const { operations: _, ...spec } = test;
  const time = Math.min(spec.time, Math.ceil(endNs / 1e9) + 1);
  return partsOf({ ...spec, time, schedule: spec.schedule.filter(({ at }) => at < 1000 * time) });
}

/** The most variations that a calibration counts. */
export const calibrationRunsMax = 1000;

/** How many variations of a repro were run while its bug existed, and how many of them failed. */
export const calibrationSchema = z
  .strictObject({
    runs: z.int().min(1).max(calibrationRunsMax),
    failed: z.int().min(1),
    /** If set, the variations are derived from this amplified test, instead of the repro's own. */
    amplified: amplifiedSchema.optional(),
    /** If the test has an episode, the search of each variation ends after this many episodes. */
    episodes: z.int().min(1).optional(),
    /** The runs, grouped by what they reached. Only programs have this field and `events`. */
    scenarios: groupsSchema.optional(),
    events: sharedEventsSchema.optional(),
  })
  .refine(
    ({ scenarios = [], ...all }) => [all, ...scenarios].every(({ runs, failed }) => failed <= runs),
    'failed must not exceed runs',
  )
  .refine(
    ({ runs, failed, scenarios }) =>
      !scenarios || isDeepStrictEqual(totalOf(scenarios), { runs, failed }),
    'the scenarios must add up to runs and failed',
  );
/** How often the variations of a repro failed while its bug existed. */
export type Calibration = z.infer<typeof calibrationSchema>;

/**
 * The chance of a miss that a replay aims for, and its least number of variations. Both are
 * stricter than a pass requires, because an edit can make a bug rarer than it was measured to be.
 */
const aim = { miss: 0.01, variations: 6 };

/** The most variations that a replay runs without `--variations`. */
export const defaultVariations = 200;

/** Returns the number of passing variations after which a replay ends by default. */
export const variationsNeeded = (rate: Calibration | undefined): number =>
  rate === undefined
    ? Infinity
    : Math.max(aim.variations, passesNeeded(conditionalRate(rate), aim.miss));

/**
 * Returns a text such as `12 of 40 variations failed`, with the preconditions of those that count.
 */
export function rateText(calibration: Calibration): string {
  const { runs, failed } = conditionalRate(calibration);
  const needed = preconditionsText(calibration);
  return `${failed} of ${plural(runs, 'variation')} failed${needed && `, counting only those with ${needed}`}`;
}

/**
 * Describes the chance that this many variations pass although the bug remains as it was measured.
 * It says nothing about a bug that a wrong fix has changed.
 */
export const strengthText = (rate: Calibration | undefined, passes: number): string =>
  rate === undefined
    ? 'chance of a miss unknown (`dissent shrink` measures it while the bug exists)'
    : `chance of a miss ${missText(conditionalRate(rate), passes)} if the bug is unchanged (with it, ${rateText(rate)})`;
