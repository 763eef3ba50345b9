/**
 * Draws the schedule of a swarm test (Groce et al., ISSTA 2012): a random subset of the sequences
 * and fault kinds, one sequence after another. Features suppress each other, as a restart hides
 * what a disk error did, so tests that omit some find more than tests that have all.
 *
 * A sequence is a named generator of related faults. `test` has the settings that the seed's
 * situation fixes, and `t` is the election timeout in ms.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import type { TestSettings } from '../situations/situation.ts';
import { compose, inTimeOrder, place } from './compose.ts';
import { isDiskError } from './faults.ts';
import { singleFaultAt } from './layouts.ts';
import { between } from './sampling.ts';
import { endOf } from './sequence.ts';
import { familyOf, fits, type SequenceName } from './sequences.ts';
import { allows, type FaultSpace } from './space.ts';

/** Generates the entries that start at this time. */
type Step = (at: number) => Schedule;

const attemptsMax = 20;

function stepsOf(
  random: Random,
  space: FaultSpace,
  test: TestSettings,
  endMs: number,
): readonly Step[] {
  const halfOf = <T>(all: readonly T[]): readonly T[] => all.filter(() => random.below(2) === 0);
  const fewKinds = {
    ...space,
    faults: shuffle(random, space.faults).slice(0, pick(random, [1, 2, 2, 4])),
  };
  const timedFault: Step = (at) =>
    singleFaultAt(random, { at, target: pick(random, ['leader', 'leader', 'one']) }, fewKinds);
  // A triggered entry waits while later sequences run, which cause its event.
  const triggeredFault: Step = (at) =>
    singleFaultAt(
      random,
      { at, on: pick(random, space.triggers), target: triggerTarget },
      fewKinds,
    );
  const named = (names: readonly SequenceName[]): readonly Step[] =>
    names
      .filter((name) => fits(name, space))
      .map(
        (name) => (at) =>
          place(name, random, { ...space, endMs, anchor: { at, target: 'leader' } }),
      );
  const others = halfOf(space.triggers.length > 0 ? [timedFault, triggeredFault] : [timedFault]);
  const main =
    test.sequences === undefined
      ? named(shuffle(random, familyOf('recovery')).slice(0, 2))
      : named([...test.sequences, ...test.sequences, ...test.sequences]);
  return main.length > 0 ? [...shuffle(random, main), ...others] : [timedFault];
}

/**
 * Schedules steps one after another until `untilMs`, in shuffled rounds. The schedule always begins
 * with `steps[0]`, because a small test has time for only one step. `gap` is the longest pause
 * between two steps, in election timeouts.
 */
function concatenate(
  random: Random,
  steps: readonly Step[],
  t: number,
  gap: number,
  untilMs: number,
): Schedule {
  const entries: ScheduleEntry[] = [];
  let left = steps.slice(0, 1);
  for (
    let at = between(random, t / 2, 2 * t);
    at < untilMs;
    at += between(random, t / 2, gap * t)
  ) {
    // Steps are drawn without replacement, so that even a test with few sequences has the chosen
    // mix.
    if (left.length === 0) left = [...shuffle(random, steps)];
    entries.push(...(left.pop() as Step)(at));
    at = Math.max(at, endOf(entries.filter(({ on }) => on === undefined)));
  }
  return entries;
}

/**
 * Removes the disk faults from a quarter of the tests, which then run without the slower
 * fault-injecting file system.
 */
function withOrWithoutDisks(
  random: Random,
  space: FaultSpace,
  { disks }: TestSettings,
): FaultSpace {
  const others = space.faults.filter(({ group }) => group !== 'disks');
  const omitsDiskFaults = disks === undefined ? random.below(4) === 0 : disks === 'plain';
  if (others.length === 0 || !omitsDiskFaults) return space;
  return { ...space, faults: others, triggers: space.triggers.filter(({ disk }) => !disk) };
}

/** The election timeouts that `disk-error-and-restart` may take. */
const errorAndRestartTimeouts = 8;

/**
 * Draws the disk errors at the end of a test. A restart may reveal or repair what a disk error did,
 * so the first error is followed by a restart, and the last errors are not.
 */
function finalDiskErrors(random: Random, space: FaultSpace, lastMs: number, target: string) {
  const { t } = space;
  const early = { at: Math.max(t, lastMs - errorAndRestartTimeouts * t), target };
  const first = fits('disk-error-and-restart', space)
    ? place('disk-error-and-restart', random, { ...space, anchor: early })
    : [];
  const anchor = { at: Math.max(lastMs, endOf(first)) + 2 * t, target };
  return [...first, ...place('disk-errors', random, { ...space, anchor })];
}

function drawSchedule(
  random: Random,
  fullSpace: FaultSpace,
  test: TestSettings,
  untilMs: number,
  endMs: number,
): ScheduleEntry[] {
  const space = withOrWithoutDisks(random, fullSpace, test);
  const mayHaveErrors = space.faults.length === 1 || (!test.sequences && random.below(3) === 0);
  const hasErrors = allows(space, 'disk') && (test.disks === 'errors' || mayHaveErrors);
  // Short gaps interrupt recovery. Long ones let clients write what the next sequence may lose.
  // The gap is in election timeouts, and an empty list of sequences asks for few faults.
  const gap =
    test.sequences?.length === 0 ? 20 : pick(random, test.sequences ? [2, 4] : [2, 4, 10]);
  const lastMs = hasErrors ? Math.floor(0.7 * untilMs) : untilMs;
  const drawn = concatenate(random, stepsOf(random, space, test, lastMs), space.t, gap, lastMs);
  const entries = compose(drawn, space, hasErrors ? lastMs : endMs).filter(
    (entry) => !isDiskError(entry),
  );
  if (!hasErrors) return inTimeOrder(entries);
  const target = test.disks === 'errors' ? 'leader' : 'one';
  const errors = finalDiskErrors(random, space, lastMs, target);
  return inTimeOrder([...entries, ...compose(errors, space, endMs)]);
}

/**
 * Draws a schedule of one sequence after another, which is empty if several attempts yield no
 * fault. Sequences start until `untilMs`, and are cut short at `endMs`.
 */
export function consecutive(
  random: Random,
  space: FaultSpace,
  test: TestSettings,
  untilMs: number,
  endMs = untilMs,
): ScheduleEntry[] {
  // The draw is repeated, because a subset of features may leave no fault at all.
  const attempts = space.faults.length > 0 ? attemptsMax : 0;
  for (let left = attempts; left > 0; left -= 1) {
    const schedule = drawSchedule(random, space, test, untilMs, endMs);
    if (schedule.length > 0) return schedule;
  }
  return [];
}
