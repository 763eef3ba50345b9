/** Simpler schedules of a Go server's goroutines. */

import type { TestSpec } from '../../../run/spec/spec.ts';
import { allSites, type Goroutines } from '../../../sim/options.ts';

/** A large server passes a few thousand sites, so this range holds about one. */
const narrowestSites = 1 / 4096;

/** Longer stalls would exceed the timeouts of requests and elections. */
const stallMsMax = 100;

function withGoroutines<Test extends TestSpec>(test: Test, change: Partial<Goroutines>): Test {
  const { sim } = test;
  return { ...test, sim: { ...sim, goroutines: { ...sim?.goroutines, ...change } } };
}

/** The least range of sites, and the rate of stalls there, in a variation of a narrowed test. */
const widened = { sites: 1 / 4, stalls: 0.05 };

/**
 * An edit of the program moves its sites, so a variation must not depend on the range that
 * shrinking found. `position`: from 0 to 1.
 */
export function withOtherSites(test: TestSpec, position: number): TestSpec {
  const { stalls = 0, sites = allSites } = test.sim?.goroutines ?? {};
  if (stalls === 0) return test;
  const narrow = sites.to - sites.from;
  const width = Math.max(narrow, widened.sites);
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

/** Undefined for a test without yields or stalls to lower. */
export function withLowerRate<Test extends TestSpec>(
  test: Test,
  rate: 'stalls' | 'yields',
  factor: number,
): Test | undefined {
  const value = test.sim?.goroutines?.[rate] ?? 0;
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
  const { stalls, stallMs, sites: { from, to } = allSites } = goroutines;
  if (to - from <= narrowestSites) return [];
  const mean = Math.max(stallMs.mean, Math.min(stallMsMax, 2 * stallMs.mean));
  const more = stalls < 1 ? { stalls: Math.min(1, 2 * stalls) } : { stallMs: { ...stallMs, mean } };
  const middle = (from + to) / 2;
  return [
    { from, to: middle },
    { from: middle, to },
  ].map((sites) => withGoroutines(test, { ...more, sites }));
}
