/**
 * Derives the preconditions of a failure: the scenarios and events that all failing runs of its
 * calibration share. A variation without them could not have shown the bug, so a replay does not
 * count it.
 *
 * A calibration measures how often variations of a repro, which are tests with other seeds and
 * timing, fail while the bug exists. A scenario is something that happened to the cluster, such as
 * a failover, and an event is a log line or a disk call.
 */

import { z } from 'zod';
import { plain, plural } from '#reports/kit/text';
import type { Rate } from './reproduction-rate.ts';
import { lineDelay, type SharedEvents } from './shared-events.ts';

/** The scenarios that can be a precondition of a repro's failure. */
export const scenarios = ['snapshot', 'failover', 'election-timeout'] as const;
export type Scenario = (typeof scenarios)[number];

/** The runs of a calibration, grouped by the scenarios and events that they reached. */
export const groupsSchema = z.array(
  z.strictObject({
    reached: z.array(z.enum(scenarios).or(z.string().describe('an event'))),
    runs: z.int().min(1),
    failed: z.int().min(0),
  }),
);
type Groups = z.infer<typeof groupsSchema>;

/** The fields of a calibration from which its preconditions are derived. */
type GroupedRate = Rate & {
  readonly scenarios?: Groups | undefined;
  readonly events?: SharedEvents | undefined;
};

/** Adds up the runs and the failures. */
export const totalOf = (rates: readonly Rate[]): Rate => ({
  runs: rates.reduce((sum, { runs }) => sum + runs, 0),
  failed: rates.reduce((sum, { failed }) => sum + failed, 0),
});

/** Returns the candidates that every failing run so far has reached. */
export const commonTo = <T extends string>(groups: Groups, candidates: readonly T[]): T[] =>
  candidates.filter((one) =>
    groups.every(({ reached, failed }) => failed === 0 || reached.includes(one)),
  );

/**
 * Adds a run to the groups, and drops the scenarios and events that some failing run has lacked.
 */
export function withRun(groups: Groups, reached: string[], hasFailed: boolean): Groups {
  const all = [...groups, { reached, runs: 1, failed: Number(hasFailed) }];
  const pruned = all.map((one) => ({ ...one, reached: commonTo(all, one.reached).sort() }));
  return [...Map.groupBy(pruned, (one) => one.reached.join('\n')).values()].map((same) => ({
    reached: same[0]?.reached ?? [],
    ...totalOf(same),
  }));
}

/**
 * Preconditions are derived only once this many runs have failed. What fewer runs have in common is
 * mostly chance.
 */
export const failuresMin = 3;

/** Returns the scenarios and events that all failing runs reached; none if too few runs failed. */
export const preconditionsOf = (calibration: GroupedRate | undefined): string[] =>
  calibration?.scenarios && calibration.failed >= failuresMin
    ? commonTo(calibration.scenarios, [...scenarios, ...(calibration.events?.steps.flat() ?? [])])
    : [];

/**
 * Returns the failure rate among the calibration's runs that met all preconditions. A replay counts
 * only such variations.
 */
export function conditionalRate(calibration: GroupedRate): Rate {
  const needed = preconditionsOf(calibration);
  const counted = calibration.scenarios?.filter(({ reached }) =>
    needed.every((one) => reached.includes(one)),
  );
  return totalOf(counted ?? [calibration]);
}

const earlierTimeout = 'the earlier election timeout';

/** For each scenario: its description, and what a user can restore to reach it again. */
const texts: Readonly<Record<Scenario, { readonly what: string; readonly restore: string }>> = {
  snapshot: {
    what: 'an installed snapshot',
    restore: 'the earlier snapshot threshold and `events.snapshot`',
  },
  failover: { what: 'a leader change after an outage of the leader', restore: earlierTimeout },
  'election-timeout': {
    what: 'a fault that outlasted the election timeout',
    restore: earlierTimeout,
  },
};

const isScenario = (name: string): name is Scenario => Object.hasOwn(texts, name);

/**
 * Lists the preconditions in words, or returns ''. It omits an election timeout that a failover
 * implies.
 */
export function preconditionsText(calibration: GroupedRate): string {
  const needed = preconditionsOf(calibration);
  const isEventThatSomeRunLacked = (one: string): boolean =>
    !isScenario(one) && !calibration.scenarios?.every(({ reached }) => reached.includes(one));
  return [
    ...needed
      .filter(isScenario)
      .filter((one) => one !== 'election-timeout' || !needed.includes('failover'))
      .map((one) => texts[one].what),
    ...(needed.some(isEventThatSomeRunLacked) ? ['the events that all failing runs share'] : []),
  ].join(' and ');
}

function adviceFor(name: string): Record<'what' | 'restore' | 'entry', string> {
  if (isScenario(name)) return { ...texts[name], entry: '`calibration.scenarios`' };
  return {
    what: plain(name),
    restore:
      name === lineDelay
        ? 'a build that has debug information, or the overlay of async Go'
        : 'the earlier thresholds and log level',
    entry: 'its step from `calibration.events.steps`',
  };
}

/**
 * Names the precondition that the most variations lacked, with a remedy. `missing` lists the unmet
 * preconditions of each variation.
 */
export function unreachedText(missing: readonly (readonly string[])[]): string {
  const lacking = (one: string): number => missing.filter((all) => all.includes(one)).length;
  const rarest = [...new Set([...scenarios, ...missing.flat()])].reduce((a, b) =>
    lacking(b) > lacking(a) ? b : a,
  );
  const { what, restore, entry } = adviceFor(rarest);
  return (
    `every run that failed with the bug had ${what}, but ${lacking(rarest)} of ${plural(missing.length, 'variation')} had none; ` +
    `replay with ${restore}, or delete ${entry} in the repro if the fix itself prevents it`
  );
}
