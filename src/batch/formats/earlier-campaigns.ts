/** Finds the campaigns with which one is compared: those before it in the same directory. */

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { BadInput } from '#packages/core/errors';
import { campaignFile } from '../file-names.ts';
import type { Campaign } from './campaign.ts';
import { readCampaign } from './merge-campaigns.ts';

export interface StoredCampaign {
  readonly folder: string;
  readonly campaign: Campaign;
}

const campaignsMax = 7;

const byName = new Intl.Collator('en', { numeric: true }).compare;

/** One that is unreadable, or of a later version, must not cost this one its report. */
function readable(folder: string): Campaign | undefined {
  try {
    return existsSync(join(folder, campaignFile)) ? readCampaign(folder).campaign : undefined;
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

/** The latest first. A store names its folders by their time, so later names need not be read. */
export function earlierCampaigns(folder: string, campaign: Campaign): StoredCampaign[] {
  const [parent, own] = [dirname(resolve(folder)), basename(resolve(folder))];
  const names = namesIn(parent).filter((name) => byName(name, own) < 0);
  const found: StoredCampaign[] = [];
  for (const name of names.sort(byName).reverse()) {
    const other = readable(join(parent, name));
    if (other !== undefined && isEarlier(other, campaign))
      found.push({ folder: join(parent, name), campaign: other });
    if (found.length === campaignsMax) break;
  }
  return found;
}
