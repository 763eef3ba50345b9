/** Simpler schedules of a server's goroutines or threads. */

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

/** A large server passes a few thousand sites, so this range holds about one. */
const narrowestSites = 1 / 4096;

/** It runs some ten thousand lines. */
const narrowestLines = 2 ** -18;

/** No hunt generates a narrower range. */
const generatedLines = 1 / 16;

/** A thread that is delayed for more of the time cannot keep up with its work. */
const lineStallsMax = 0.5;

/** Longer stalls would exceed the timeouts of requests and elections. */
const stallMsMax = 100;

function withGoroutines<Test extends TestSpec>(test: Test, change: Partial<Goroutines>): Test {
  const { sim } = test;
  return { ...test, sim: { ...sim, goroutines: { ...sim?.goroutines, ...change } } };
}

/**
 * In a variation of a narrowed test: the least range of sites, the rate of stalls there, and the
 * longest mean delay at lines.
 */
const widened = { sites: 1 / 4, stalls: 0.05, lineMs: 25 };

/**
 * An edit of a function moves its lines, but only within their classes. Those share the time, so
 * the delays that shrinking has prolonged become short again.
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
 * An edit of the program moves its sites, so a variation must not depend on the range that
 * shrinking found. `position`: from 0 to 1.
 */
export function withOtherSites(given: TestSpec, position: number): TestSpec {
  const goroutines = given.sim?.goroutines ?? defaultGoroutines;
  const { stalls, sites = allSites, lines } = goroutines;
  if (stalls === 0) return given;
  const test = lines ? withGoroutines(given, inWholeClasses(lines, goroutines)) : given;
  const narrow = sites.to - sites.from;
  const width = lines ? narrow : Math.max(narrow, widened.sites);
  const start = position * (1 + width) - width;
  return width === 1
    ? test
    : withGoroutines(test, {
        // The range may overhang either end, so that all sites are equally likely.
        sites: {
          from: Math.max(0, start),
          to: Math.min(1, Math.max(narrowestSites, start + width)),
        },
        stalls: Math.max(Math.min(stalls, widened.stalls), (stalls * narrow) / width),
      });
}

/** Whether an async node stalls only at the sites that no edit moves out of their range. */
export function stallsAtSends({ sim }: TestSpec): boolean {
  const { from, to } = sim?.goroutines?.sites ?? allSites;
  return from === 0 && to === 1 / sendRanges;
}

/** The groups that shrinking has kept hold only for one execution. */
export function withAllStalls<Test extends TestSpec>(test: Test): Test {
  if (test.sim?.goroutines?.groups === undefined) return test;
  const { groups: _, ...goroutines } = test.sim.goroutines;
  return { ...test, sim: { ...test.sim, goroutines } };
}

/**
 * Removes the stalls of an async node that its failure does not need, by bisecting their groups.
 * `fails` runs a candidate; the last one for which it returns true is the result.
 */
export async function removeStalls(
  test: TestSpec,
  fails: (candidate: TestSpec) => Promise<boolean>,
): Promise<void> {
  const without = withLowerRate(test, 'stalls', 0);
  if (without === undefined || (await fails(without))) return;
  let kept = test.sim?.goroutines?.groups ?? [...Array(stallGroups).keys()];
  const removes = async (part: readonly number[]): Promise<boolean> => {
    const groups = kept.filter((group) => !part.includes(group));
    const isNeedless = await fails(withGoroutines(test, { groups }));
    if (isNeedless) kept = groups;
    return isNeedless;
  };
  // Breadth first, so that most stalls are gone if the time runs out.
  const needed = [kept];
  for (const part of needed) {
    if (part.length <= 1) continue;
    const [low, high] = [part.slice(0, part.length / 2), part.slice(part.length / 2)];
    if (await removes(low)) needed.push(high);
    else needed.push(low, ...((await removes(high)) ? [] : [high]));
  }
  // A stall may have been needed only beside one that is now gone.
  for (const group of kept) if (kept.length > 1) await removes([group]);
}

/** Undefined for a test without yields or stalls to lower. */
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
 * The test with each half of its stall sites; none if there is nothing to halve. The remaining
 * sites stall twice as often or as long, so a race at one of them becomes likelier with every step,
 * and survives the removal of faults and operations.
 */
export function withHalfOfSites<Test extends TestSpec>(test: Test): readonly Test[] {
  const goroutines = test.sim?.goroutines;
  if (goroutines === undefined || goroutines.stalls === 0) return [];
  const { lines, ...atCalls } = goroutines;
  const { stalls, stallMs, sites = allSites } = atCalls;
  const { from, to } = lines ?? sites;
  if (to - from <= (lines ? narrowestLines : narrowestSites)) return [];
  // Longer delays at lines are also fewer, so the longest wait until few lines are left.
  const longestMs = lines && to - from > narrowestSites ? widened.lineMs : stallMsMax;
  const mean = Math.max(stallMs.mean, Math.min(longestMs, 2 * stallMs.mean));
  const most = lines ? lineStallsMax : 1;
  const more =
    stalls < most ? { stalls: Math.min(most, 2 * stalls) } : { stallMs: { ...stallMs, mean } };
  const middle = (from + to) / 2;
  const halves = [
    { from, to: middle },
    { from: middle, to },
  ].map((half) => withGoroutines(test, { ...more, [lines ? 'lines' : 'sites']: half }));
  // A stripped or single-threaded program ignores `lines`, and has the same execution without.
  return lines && to - from >= generatedLines
    ? [{ ...test, sim: { ...test.sim, goroutines: atCalls } }, ...halves]
    : halves;
}
