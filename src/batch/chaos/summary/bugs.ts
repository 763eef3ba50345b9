/** The bugs that a campaign's report shows. */

import { existsSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { shortPath } from '#packages/core/short-path';
import { isCounted } from '#reports/bugs/text';
import type { Bug } from '#reports/bugs/types';
import { bugsOf } from '../../bugs/records.ts';
import type { TestResult } from '../../bugs/sighting.ts';
import { resultOfCampaign } from '../../bugs/sightings-of.ts';
import type { Campaign } from '../../formats/campaign.ts';

/** What a campaign in this folder says about bugs, with absolute paths. */
export function resultIn(folder: string, campaign: Campaign): TestResult {
  const file = (path: string): string => resolve(folder, path);
  return resultOfCampaign(campaign, {
    file,
    page: (path) => (existsSync(file(path)) ? file(path) : undefined),
  });
}

/** The open bugs of its systems, and those that it has seen or closed. `past` is in any order. */
export function bugsIn(folder: string, campaign: Campaign, past: readonly TestResult[]): Bug[] {
  const earlier = past.toSorted((a, b) => a.at.localeCompare(b.at));
  return bugsOf([...earlier, resultIn(folder, campaign)])
    .filter((bug) => isCounted(bug) && campaign.systems.includes(bug.system))
    .map(({ repro, report, ...bug }) => ({
      ...bug,
      ...(repro && { repro: shortPath(repro) }),
      ...(report && { report: relative(resolve(folder), report).split(sep).join('/') }),
    }));
}
