/** Merges the shards of a campaign. */

import { existsSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { BadInput, exitCodes } from '#packages/core/errors';
import { parseSignature } from '#packages/core/failure-identity';
import { exitCodeOfFailures } from '../../run/analyze/verdict.ts';
import { readDocument, validated } from '../../run/folder/document.ts';
import { groupNames } from '../chaos/fault-groups.ts';
import {
  type Campaign,
  type CampaignHunt,
  type CampaignReplay,
  campaignSchema,
} from './campaign.ts';
import { type CampaignShard, leftOut, shardName, sharesTests } from './campaign-shards.ts';
import { commonDigest } from './common-digest.ts';
import { type HuntResult, identityOf, resultOf, sumOf } from './hunt-result.ts';

/** Reads the campaign.json of a folder, or the file itself. Throws BadInput. */
export function readCampaign(path: string): {
  readonly folder: string;
  readonly campaign: Campaign;
} {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const file = isFolder ? join(path, 'campaign.json') : path;
  if (!existsSync(file)) {
    throw new BadInput(
      `${file} is missing; allowed: the folder of a campaign, or its campaign.json`,
    );
  }
  const campaign = validated(campaignSchema, readDocument(file), file);
  return { folder: isFolder ? path : join(file, '..'), campaign };
}

/** The same campaign with its paths as seen from another folder. */
export function rebased(campaign: Campaign, from: string, to: string): Campaign {
  const move = (path: string): string => relative(to, join(from, path)).split(sep).join('/');
  return {
    ...campaign,
    ...(campaign.replayed && {
      replayed: campaign.replayed.map((one) => ({ ...one, repro: move(one.repro) })),
    }),
    runs: campaign.runs.map((run) => ({
      ...run,
      ...(run.folder && { folder: move(run.folder) }),
      ...(run.repro && { repro: move(run.repro) }),
    })),
    hunts: campaign.hunts.map(({ result, ...hunt }) => ({
      ...hunt,
      result: {
        ...result,
        failures: result.failures.map((one) => ({ ...one, repro: move(one.repro) })),
      },
    })),
  };
}

/** Merges the hunts of the same system and group. */
function joinedHunts(hunts: readonly CampaignHunt[]): CampaignHunt[] {
  const joined = new Map<string, CampaignHunt>();
  for (const one of hunts) {
    const key = JSON.stringify([one.group, one.result.system]);
    const other = joined.get(key);
    joined.set(key, other === undefined ? one : { ...one, result: sum(other.result, one.result) });
  }
  return [...joined.values()];
}

const sum = (a: HuntResult, b: HuntResult): HuntResult => ({
  ...resultOf({ ...identityOf(a), shard: { index: 1, of: 1 } }, sumOf(a, b), {
    seconds: a.seconds + b.seconds,
    interrupted: a.interrupted === true || b.interrupted === true,
    programDigest: a.programDigest === b.programDigest ? a.programDigest : undefined,
  }),
  ...(a.harnessFailure === undefined ? {} : { harnessFailure: a.harnessFailure }),
});

const union = <T>(lists: readonly (readonly T[])[]): T[] => [...new Set(lists.flat())];

/**
 * Throws BadInput for the same tests twice, which would count as evidence twice, and for shards of
 * different campaigns.
 */
function refuseOthers(shards: readonly CampaignShard[]): void {
  const ofs = union(shards.map(({ of }) => [of]));
  const seeds = union(shards.map(({ seed }) => [seed]));
  if (ofs.length > 1 || (Math.max(...ofs) > 1 && seeds.length > 1)) {
    throw new BadInput(
      `these are not shards of one campaign: of ${ofs.join(', ')} shards, first seeds ${seeds.join(', ')}.\n` +
        'next: give the folders of shards that had the same --seed and the same n in --shard i/n',
    );
  }
  for (const [i, one] of shards.entries()) {
    if (shards.slice(0, i).some((other) => sharesTests(one, other))) {
      throw new BadInput(
        `shard ${shardName(one)} with first seed ${one.seed} appears twice.\nnext: give one folder for each shard`,
      );
    }
  }
}

/** Throws BadInput if parts that have the same systems and options differ in their version. */
function programDigestIn(parts: readonly Campaign[]): string | undefined {
  const named = parts.map((part) => ({
    ...part,
    name: `shard ${part.shards.map(shardName).join(', ')} of ${part.startedAt}`,
  }));
  const bySubject = Map.groupBy(named, ({ systems, testDigest }) =>
    [...systems.toSorted(), testDigest].join(),
  );
  const digests = [...bySubject.values()].map(commonDigest);
  return digests.length === 1 ? digests[0] : undefined;
}

/** The results of one repro, beginning with the one that tells most. */
const statusOrder = ['failed', 'passed', 'known', 'inconclusive', 'error', 'not-run'];

/**
 * Several parts may have replayed one repro, and a failure in any of them counts. A repro that one
 * part has found is no earlier one.
 */
function joinedReplays(parts: readonly Campaign[]): CampaignReplay[] {
  const own = new Set(
    parts
      .flatMap(({ runs, hunts }) => [...runs, ...hunts.flatMap(({ result }) => result.failures)])
      .map(({ repro }) => repro),
  );
  const all = parts
    .flatMap(({ replayed = [] }) => replayed.filter(({ repro }) => !own.has(repro)))
    .toSorted(
      (a, b) =>
        statusOrder.indexOf(a.status) - statusOrder.indexOf(b.status) || b.exitCode - a.exitCode,
    );
  return [...Map.groupBy(all, ({ repro }) => repro).values()].flatMap((same) => same.slice(0, 1));
}

/**
 * A repro that was found with all faults lies in no shard's groups. Shards that have all groups
 * between them could have found it, so it counts for the whole.
 */
function countedForAllGroups(one: CampaignReplay, parts: readonly Campaign[]): CampaignReplay {
  const shards = parts.flatMap((part) => (part.testDigest === one.testDigest ? part.shards : []));
  const isExcused = one.status === 'failed' && one.exitCode === exitCodes.valid;
  if (!isExcused || one.testDigest === undefined || leftOut(shards, groupNames()).length > 0)
    return one;
  return {
    ...one,
    exitCode: exitCodeOfFailures([parseSignature(one.signature).detector], 'batch'),
  };
}

/**
 * All paths must be relative to one folder. The result is inconclusive without all shards of
 * `groups`. Throws BadInput for no parts, or unrelated ones.
 */
export function mergeCampaigns(
  parts: readonly Campaign[],
  command: string,
  groups: readonly string[] = [],
): Campaign {
  const [first] = parts;
  if (first === undefined) throw new BadInput('nothing to merge; specify the folders of campaigns');
  const shards = parts.flatMap((part) => part.shards);
  refuseOthers(shards);
  const ran = new Set(
    parts.flatMap(({ runs, hunts }) => [
      ...runs.map(({ system, group }) => `real ${system} ${group}`),
      ...hunts.map(({ group, result }) => `simulated ${result.system} ${group}`),
    ]),
  );
  const expectedGroups = union([groups, ...parts.map((part) => part.expectedGroups ?? [])]);
  const replayed = joinedReplays(parts).map((one) => countedForAllGroups(one, parts));
  const { testDigest } = first;
  const programDigest = programDigestIn(parts);
  const total = (of: (part: Campaign) => number): number =>
    parts.reduce((all, part) => all + of(part), 0);
  return {
    kind: 'dissent-campaign',
    version: 1,
    systems: union(parts.map(({ systems }) => systems)),
    startedAt: parts.map(({ startedAt }) => startedAt).toSorted()[0] ?? first.startedAt,
    minutes: total(({ minutes }) => minutes),
    seconds: total(({ seconds }) => seconds),
    seed: first.seed,
    shards,
    merged: true,
    ...(expectedGroups.length > 0 && { expectedGroups }),
    interrupted: parts.some(({ interrupted }) => interrupted),
    command,
    ...(testDigest && parts.every((part) => part.testDigest === testDigest) && { testDigest }),
    ...(programDigest && { programDigest }),
    // What one shard had no time for may have been run by another.
    notRun: union(parts.map(({ notRun }) => notRun)).filter((cell) => !ran.has(cell)),
    runs: parts.flatMap(({ runs }) => runs),
    hunts: joinedHunts(parts.flatMap(({ hunts }) => hunts)),
    ...(replayed.length > 0 && { replayed }),
  };
}
