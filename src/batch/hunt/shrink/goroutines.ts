/**
 * Shrinks and varies the injected delays of a server's goroutines or threads, which the option
 * `goroutines` calls stalls. Each place in the code that can be delayed has a number from 0 to 1,
 * and a test delays only those in one range of `sites` or of source `lines`. Shrinking bisects that
 * range to find the race. Variations widen it again, because an edit of the program changes the
 * numbers.
 *
 * A site is a channel operation, a lock or the start of a goroutine. A yield is a switch to another
 * goroutine without a delay.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import {
  allSites,
  defaultGoroutines,
  type Goroutines,
  lineClasses,
  type StallSites,
  stallGroups,
} from '../../../sim/options.ts';
import { sendRanges } from '../generate/goroutine-stalls.ts';

/**
 * The narrowest range of sites. A large server reaches a few thousand sites, so this range holds
 * about one.
 */
const narrowestSites = 1 / 4096;

/** The narrowest range of lines. A large server executes tens of thousands of lines. */
const narrowestLines = 2 ** -18;

/** The narrowest range of lines that a hunt generates. */
const generatedLines = 1 / 16;

/**
 * The highest rate of delays at source lines. A thread that is delayed for more of the time cannot
 * keep up with its work.
 */
const lineStallsMax = 0.5;

/** The longest mean delay. Longer ones would exceed the timeouts of requests and elections. */
const stallMsMax = 100;

function withGoroutines<Test extends TestSpec>(test: Test, change: Partial<Goroutines>): Test {
  const { sim } = test;
  return { ...test, sim: { ...sim, goroutines: { ...sim?.goroutines, ...change } } };
}

/**
 * How a variation widens a range that shrinking has narrowed. `sites` is the least width of the
 * range. Widening lowers the rate of delays, but not below `stalls`. `lineMs` is the longest mean
 * delay at source lines.
 */
const widened = { sites: 1 / 4, stalls: 0.05, lineMs: 25 };

/**
 * Widens a range of lines to whole classes (see `line-sites.ts`), because an edit of a function
 * renumbers its lines only within their classes. More lines are then delayed, so the delays that
 * shrinking has prolonged are shortened again.
 */
function inWholeClasses({ from, to }: StallSites, { stallMs }: Goroutines): Partial<Goroutines> {
  return {
    lines: {
      from: Math.floor(from * lineClasses) / lineClasses,
      to: Math.ceil(to * lineClasses) / lineClasses,
    },
    stallMs: { ...stallMs, mean: Math.max(stallMs.min, Math.min(stallMs.mean, widened.lineMs)) },
  };
}

/**
 * Moves the range of delayed sites to `position`, from 0 to 1, and widens it. An edit of the
 * program moves its sites, so a variation must not depend on the range that shrinking found.
 */
export function withOtherSites(given: TestSpec, position: number): TestSpec {
  const goroutines = given.sim?.goroutines ?? defaultGoroutines;
  const { stalls, sites = allSites, lines } = goroutines;
  if (stalls === 0) return given;
  const test = lines ? withGoroutines(given, inWholeClasses(lines, goroutines)) : given;
  const oldWidth = sites.to - sites.from;
  const width = lines ? oldWidth : Math.max(oldWidth, widened.sites);
  const start = position * (1 + width) - width;
  return width === 1
    ? test
    : withGoroutines(test, {
        // The range may overhang either end, so that all sites are equally likely.
        sites: {
          from: Math.max(0, start),
          to: Math.min(1, Math.max(narrowestSites, start + width)),
        },
        stalls: Math.max(Math.min(stalls, widened.stalls), (stalls * oldWidth) / width),
      });
}

/**
 * Whether an async node is delayed only in its state machine and at channel sends. Those sites are
 * always in the first of `sendRanges` ranges, so no edit moves them.
 */
export function stallsAtSends({ sim }: TestSpec): boolean {
  const { from, to } = sim?.goroutines?.sites ?? allSites;
  return from === 0 && to === 1 / sendRanges;
}

/**
 * Enables all goroutine delays again. Shrinking keeps only some `groups` of them, but that
 * selection is valid for only one execution.
 */
export function withAllStalls<Test extends TestSpec>(test: Test): Test {
  if (test.sim?.goroutines?.groups === undefined) return test;
  const { groups: _, ...goroutines } = test.sim.goroutines;
  return { ...test, sim: { ...test.sim, goroutines } };
}

/**
 * Removes the goroutine delays of an async node that its failure does not need, by bisecting their
 * groups. `fails` runs a candidate; the last one for which it returns true is the result.
 */
export async function removeStalls(
  test: TestSpec,
  fails: (candidate: TestSpec) => Promise<boolean>,
): Promise<void> {
  const without = withLowerRate(test, 'stalls', 0);
  if (without === undefined || (await fails(without))) return;
  let kept = test.sim?.goroutines?.groups ?? [...Array(stallGroups).keys()];
  const tryRemoving = async (part: readonly number[]): Promise<boolean> => {
    const groups = kept.filter((group) => !part.includes(group));
    const isNeedless = await fails(withGoroutines(test, { groups }));
    if (isNeedless) kept = groups;
    return isNeedless;
  };
  // The bisection is breadth-first, so that most delays are gone if the time runs out.
  const needed = [kept];
  for (const part of needed) {
    if (part.length <= 1) continue;
    const [low, high] = [part.slice(0, part.length / 2), part.slice(part.length / 2)];
    if (await tryRemoving(low)) needed.push(high);
    else needed.push(low, ...((await tryRemoving(high)) ? [] : [high]));
  }
  // Each group is tried once more, since it may have been needed only beside one that is now gone.
  for (const group of kept) if (kept.length > 1) await tryRemoving([group]);
}

/**
 * Multiplies the rate of goroutine delays (`stalls`) or of yields by `factor`. Returns undefined if
 * there is nothing to lower.
 */
export function withLowerRate<Test extends TestSpec>(
  test: Test,
  rate: 'stalls' | 'yields',
  factor: number,
): Test | undefined {
  const value = test.sim?.goroutines?.[rate] ?? 0;
  // Fewer delays at one line are no easier to read, and would weaken the variations.
  if (rate === 'stalls' && factor > 0 && test.sim?.goroutines?.lines) return undefined;
  return value === 0 ? undefined : withGoroutines(test, { [rate]: value * factor });
}

/**
 * Returns the test with each half of its delay sites, or nothing if the range cannot be halved. The
 * remaining sites are delayed twice as often or twice as long, so a race at one of them becomes
 * likelier with every step, and survives the removal of faults and operations.
 */
export function withHalfOfSites<Test extends TestSpec>(test: Test): readonly Test[] {
  const goroutines = test.sim?.goroutines;
  if (goroutines === undefined || goroutines.stalls === 0) return [];
  const { lines, ...withoutLines } = goroutines;
  const { stalls, stallMs, sites = allSites } = withoutLines;
  const { from, to } = lines ?? sites;
  if (to - from <= (lines ? narrowestLines : narrowestSites)) return [];
  // Longer delays at lines are also fewer, so the longest are allowed only once few lines are left.
  const longestMs = lines && to - from > narrowestSites ? widened.lineMs : stallMsMax;
  const mean = Math.max(stallMs.mean, Math.min(longestMs, 2 * stallMs.mean));
  const rateMax = lines ? lineStallsMax : 1;
  const intensified =
    stalls < rateMax
      ? { stalls: Math.min(rateMax, 2 * stalls) }
      : { stallMs: { ...stallMs, mean } };
  const middle = (from + to) / 2;
  const halves = [
    { from, to: middle },
    { from: middle, to },
  ].map((half) => withGoroutines(test, { ...intensified, [lines ? 'lines' : 'sites']: half }));
  // A candidate without `lines` comes first: a stripped or single-threaded program ignores them,
  // and so has the same execution without them.
  return lines && to - from >= generatedLines
    ? [{ ...test, sim: { ...test.sim, goroutines: withoutLines } }, ...halves]
    : halves;
}
