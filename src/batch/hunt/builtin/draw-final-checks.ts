/**
 * Draws the checks that end a simulated test of a built-in algorithm. They cost as much as the test
 * itself, so few tests have them.
 */

import type { Random } from '#packages/core/random/random';
import { isFast } from '../../../builtin/harness/final-checks.ts';
import { streamIn, type TestSpec } from '../../../run/spec/spec.ts';
import type { SimOptions } from '../../../sim/test-options.ts';
import { algorithmOf } from '../../../systems/index.ts';
import { finalCheckTurns, type Turn } from '../generate/final-checks.ts';

/**
 * Caps the entries and sessions that simulated nodes retain. Only with small retention limits can a
 * short check tell unbounded growth from state that is retained on purpose.
 */
export function withSmallRetention(spec: TestSpec): TestSpec {
  const { sim, systemOptions: options, clients } = spec;
  if (sim === undefined) return spec;
  const caps = Object.entries({ keptEntries: 3, maxSessions: clients, checkpointEvery: 8 })
    .filter(([name]) => name in options)
    .map(([name, cap]) => [name, Math.min(cap, Number(options[name]))]);
  return {
    ...spec,
    systemOptions: { ...options, ...Object.fromEntries(caps) },
    sim: { ...sim, limits: { ...sim.limits, forwardWindow: 8 } },
  };
}

/**
 * Whether a test is small enough for the checks that serve rounds of requests, whose cost grows
 * with both nodes and clients.
 */
const isSmall = ({ nodes, clients }: TestSpec): boolean => nodes <= 5 && clients <= 8;

type FinalCheck = NonNullable<SimOptions['finalChecks']>[number];

/** Whether a check needs small retention limits, without which it finds nothing. */
const needsSmallRetention = (check: FinalCheck): boolean => check !== 'reconfiguration';

/** Whether the test has a wide Multi-Paxos window, which makes every membership change slow. */
const hasWideWindow = ({ systemOptions }: TestSpec): boolean =>
  Number(systemOptions['window'] ?? 0) > 64;

const canChangeMembers = (spec: TestSpec): boolean =>
  algorithmOf(spec.system)?.offers?.includes('membership') === true && !hasWideWindow(spec);

/**
 * Replaces the final checks and turns on the recovery audit. The run stays the same until its
 * workload ends.
 */
export function withNewFinalChecks(spec: TestSpec, random: Random, probeOneIn = 4): TestSpec {
  if (algorithmOf(spec.system) === undefined || spec.sim === undefined) return spec;
  const odds: readonly (readonly [FinalCheck, oneIn: number])[] = [
    ['reconfiguration', 8],
    ['bounded-state', 20],
    ['state-probe', probeOneIn],
    ['catch-up', 16],
    ['under-load', 2 * probeOneIn],
  ];
  const drawn = odds.filter(([, oneIn]) => random.below(oneIn) === 0).map(([check]) => check);
  // The check `canary` is set up when the run starts, so it must be kept for the run to stay the
  // same.
  const kept = spec.sim.finalChecks?.filter((check) => check === 'canary') ?? [];
  const finalChecks = [...kept, ...drawn]
    .filter((check) => (needsSmallRetention(check) ? isSmall(spec) : canChangeMembers(spec)))
    .filter((check) => check !== 'under-load' || isFast(spec));
  const { finalChecks: _, ...sim } = { ...spec.sim, auditsRecovery: true };
  return { ...spec, sim: finalChecks.length === 0 ? sim : { ...sim, finalChecks } };
}

/** Adds the `canary` check to one test in eight. */
export function withCanary(spec: TestSpec, random: Random): TestSpec {
  const { sim } = spec;
  if (sim === undefined || random.below(8) > 0) return spec;
  return { ...spec, sim: { ...sim, finalChecks: ['canary', ...(sim.finalChecks ?? [])] } };
}

/**
 * Draws the final checks of a test from its seed, and lowers its retention limits if they need
 * that.
 */
export function withFinalChecks(spec: TestSpec): TestSpec {
  // State probes are rare here, because most tests should keep the retention limits that they drew.
  const test = withNewFinalChecks(spec, streamIn(spec)(spec.seed, 'final-checks'), 16);
  return test.sim?.finalChecks?.some(needsSmallRetention) === true
    ? withSmallRetention(test)
    : test;
}

const withCheck = (check: FinalCheck, spec: TestSpec): TestSpec =>
  spec.sim === undefined || spec.sim.finalChecks?.includes(check)
    ? spec
    : withSmallRetention({
        ...spec,
        sim: { ...spec.sim, finalChecks: [...(spec.sim.finalChecks ?? []), check] },
      });

const inspections = ['canary', 'bounded-state', 'state-probe', 'catch-up', 'under-load'] as const;

/**
 * Returns the rotation of final checks for a built-in algorithm. Each `Turn` adds one check to the
 * test at position `at` of a cycle of seeds, if the check `fits` that test. It has the checks of
 * every system, and also the inspections of a node's state if `setsRetention` lets the hunt lower
 * the retention limits.
 */
export function builtinTurns(kinds: readonly string[], setsRetention: boolean): Turn[] {
  // `idle` needs a fast test, because a write on a slow disk may delay the leader's heartbeats.
  const shared = finalCheckTurns(
    kinds,
    (check, spec) => isSmall(spec) && (check === 'idle' ? isFast(spec) : !hasWideWindow(spec)),
  );
  const own = inspections.map((check, i) => ({
    at: 10 * i + 5,
    fits: (spec: TestSpec) => isSmall(spec) && (check !== 'under-load' || isFast(spec)),
    add: (spec: TestSpec) => withCheck(check, spec),
  }));
  return setsRetention ? [...shared, ...own] : shared;
}
