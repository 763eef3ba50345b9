/**
 * The preconditions of a failure: the scenarios that all failing runs of its calibration reached. A
 * variation without them could not have shown the bug.
 */

import { z } from 'zod';
import { plural } from '#reports/kit/text';
import type { Rate } from './reproduction-rate.ts';

export const scenarios = ['snapshot', 'failover', 'election-timeout'] as const;
export type Scenario = (typeof scenarios)[number];

/** The runs of a calibration, grouped by the scenarios that they reached. */
export const groupsSchema = z
  .array(
    z.strictObject({
      reached: z.array(z.enum(scenarios)).max(scenarios.length),
      runs: z.int().min(1),
      failed: z.int().min(0),
    }),
  )
  .max(2 ** scenarios.length);
type Groups = z.infer<typeof groupsSchema>;

type Grouped = Rate & { readonly scenarios?: Groups | undefined };

export const totalOf = (rates: readonly Rate[]): Rate => ({
  runs: rates.reduce((sum, { runs }) => sum + runs, 0),
  failed: rates.reduce((sum, { failed }) => sum + failed, 0),
});

export function withRun(groups: Groups, reached: Scenario[], hasFailed: boolean): Groups {
  const same = groups.filter((one) => one.reached.join() === reached.join());
  const total = totalOf([...same, { runs: 1, failed: Number(hasFailed) }]);
  return [...groups.filter((one) => !same.includes(one)), { reached, ...total }];
}

/** The scenarios that no failing run has lacked so far. */
export const commonTo = (groups: Groups): Scenario[] =>
  scenarios.filter((one) =>
    groups.every(({ reached, failed }) => failed === 0 || reached.includes(one)),
  );

/** What fewer failing runs have in common is mostly chance. */
const failuresMin = 3;

export const preconditionsOf = (calibration: Grouped | undefined): Scenario[] =>
  calibration?.scenarios && calibration.failed >= failuresMin
    ? commonTo(calibration.scenarios)
    : [];

/** The failure rate of the variations that a replay counts. */
export function conditionalRate(calibration: Grouped): Rate {
  const needed = preconditionsOf(calibration);
  const counted = calibration.scenarios?.filter(({ reached }) =>
    needed.every((one) => reached.includes(one)),
  );
  return totalOf(counted ?? [calibration]);
}

const earlierTimeout = 'the earlier election timeout';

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

/** A failover implies an election timeout. */
export const preconditionsText = (needed: readonly Scenario[]): string =>
  needed
    .filter((one) => one !== 'election-timeout' || !needed.includes('failover'))
    .map((one) => texts[one].what)
    .join(' and ');

/** `missing`: for each variation, the preconditions that it lacked. It names the rarest. */
export function unreachedText(missing: readonly (readonly Scenario[])[]): string {
  const lacking = (one: Scenario): number => missing.filter((all) => all.includes(one)).length;
  const rarest = scenarios.reduce((a, b) => (lacking(b) > lacking(a) ? b : a));
  const { what, restore } = texts[rarest];
  return (
    `every run that failed with the bug had ${what}, but ${lacking(rarest)} of ${plural(missing.length, 'variation')} had none; ` +
    `replay with ${restore}, or delete \`calibration.scenarios\` in the repro if the fix itself prevents it`
  );
}
