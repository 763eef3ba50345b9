/** Finds the other campaigns in a campaign's directory. */

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { BadInput } from '#packages/core/errors';
import { campaignFile, resultsFile } from '../file-names.ts';
import type { Campaign } from './campaign.ts';
import { readCampaign } from './merge-campaigns.ts';

export interface CampaignFolder {
  readonly folder: string;
  /** Undefined if its campaign.json is missing, damaged or of a later format. */
  readonly campaign: Campaign | undefined;
}

const byName = new Intl.Collator('en', { numeric: true }).compare;

/** Yields the folders that are those of campaigns. It holds only one result at a time. */
export function* campaignsIn(folders: Iterable<string>): Generator<CampaignFolder> {
  for (const folder of folders) {
    const has = (name: string): boolean => existsSync(join(folder, name));
    if (has(campaignFile) || (has(resultsFile) && ['sim', 'real'].some(has)))
      yield { folder, campaign: readable(folder) };
  }
}

function readable(folder: string): Campaign | undefined {
  try {
    return readCampaign(folder).campaign;
  } catch (error) {
    if (error instanceof BadInput) return undefined;
    throw error;
  }
}

function isEarlier(other: Campaign, campaign: Campaign): boolean {
  const isOtherShard =
    other.seed === campaign.seed && !isDeepStrictEqual(other.shards, campaign.shards);
  return (
    other.startedAt < campaign.startedAt &&
    !isOtherShard &&
    other.systems.some((system) => campaign.systems.includes(system))
  );
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    // A user may write into a folder whose parent they cannot list.
    return [];
  }
}

/** The other folders in the same directory, the latest first, since a store names them by time. */
function foldersBeside(folder: string, keeps: (order: number) => boolean): string[] {
  const [parent, own] = [dirname(resolve(folder)), basename(resolve(folder))];
  return namesIn(parent)
    .filter((name) => name !== 'latest' && keeps(byName(name, own)))
    .sort((a, b) => byName(b, a))
    .map((name) => join(parent, name));
}

/** All other campaigns in the same directory. Names in local time may not be in order. */
export const campaignsBeside = (folder: string): Iterable<CampaignFolder> =>
  campaignsIn(foldersBeside(folder, (order) => order !== 0));

/**
 * Yields the campaigns before this one that have one of its systems, the latest first, and the
 * folders among them that cannot be read.
 */
export function* earlierCampaigns(folder: string, campaign: Campaign): Generator<CampaignFolder> {
  for (const other of campaignsIn(foldersBeside(folder, (order) => order < 0))) {
    if (other.campaign === undefined || isEarlier(other.campaign, campaign)) yield other;
  }
}
