/** The verdicts of the runs of a campaign, and of the whole. */

import { isMissed, sumOfClaims } from '#packages/core/claim';
import { exitCodes } from '#packages/core/errors';
import type { Outcome } from '#reports/campaign/types';
import { exitCodesBySeverity, worstExitCode } from '../../run/analyze/verdict.ts';
import type { Campaign, CampaignHunt, CampaignRun } from '../formats/campaign.ts';
import { presentAndMissing } from '../formats/campaign-shards.ts';
import { huntExitCode } from '../formats/hunt-result.ts';

const outcomes = new Map<number, Outcome>([
  [exitCodes.valid, 'valid'],
  [exitCodes.violation, 'violation'],
  [exitCodes.notRecovered, 'not-recovered'],
  [exitCodes.unknown, 'unknown'],
]);

export const outcomeOf = ({ exitCode }: Pick<CampaignRun, 'exitCode'>): Outcome =>
  outcomes.get(exitCode) ?? 'harness';

const codes: Readonly<Record<Outcome, number>> = {
  violation: exitCodes.violation,
  'not-recovered': exitCodes.notRecovered,
  harness: exitCodes.harnessFailure,
  unknown: exitCodes.unknown,
  valid: exitCodes.valid,
};

/** For sorting: the most severe outcome has the lowest rank. */
export const rankOf = (outcome: Outcome): number => exitCodesBySeverity.indexOf(codes[outcome]);

export const huntOutcome = ({ result }: CampaignHunt): Outcome =>
  outcomeOf({ exitCode: huntExitCode(result) });

/**
 * The names of the claims that these runs have tested between them. A run without claims has tested
 * the faults that it installed.
 */
const testedIn = (runs: readonly CampaignRun[]): string[] => [
  ...sumOfClaims(runs.flatMap(({ claims = [] }) => claims)).flatMap((one) =>
    isMissed(one) ? [] : one.name,
  ),
  ...runs
    .flatMap(({ claims, faults }) => (claims ? [] : faults))
    .flatMap(({ kind, outcome }) => (outcome === 'installed' ? kind : [])),
];

/** Runs that are inconclusive only for claims that other runs of the same system have tested. */
export function madeUpFor({ runs }: Pick<Campaign, 'runs'>): readonly CampaignRun[] {
  const made = new Set(
    [...Map.groupBy(runs, ({ system }) => system)].flatMap(([system, own]) =>
      testedIn(own).map((name) => `${system} ${name}`),
    ),
  );
  return runs.filter(
    ({ system, missed = [] }) =>
      missed.length > 0 && missed.every((name) => made.has(`${system} ${name}`)),
  );
}

/**
 * The most severe code of all runs, hunts and earlier repros that still fail. A campaign is
 * inconclusive if nothing ran, a shard is missing or a cell got no time. Another shard may have run
 * that cell, so for shards only the merged campaign can tell.
 */
export function exitCodeOf(campaign: Campaign): number {
  const { runs, hunts, interrupted, replayed = [] } = campaign;
  const madeUp = new Set(madeUpFor(campaign));
  const counted = runs.filter((run) => !madeUp.has(run));
  const all = [
    ...counted.map((run) => (run.known ? 'valid' : outcomeOf(run))),
    ...hunts.map(huntOutcome),
  ];
  return worstExitCode([
    ...all.map((outcome) => codes[outcome]),
    ...replayed.map(({ exitCode }) => exitCode),
    ...(interrupted ? [exitCodes.interrupted] : []),
    ...(isWhole(campaign) ? [] : [exitCodes.unknown]),
  ]);
}

function isWhole({ shards, merged, notRun, expectedGroups }: Campaign): boolean {
  if (merged)
    return notRun.length === 0 && presentAndMissing(shards, expectedGroups).missing.length === 0;
  return notRun.length === 0 || shards.some(({ of }) => of > 1);
}
