/** summary.md of a campaign, for a job summary. */

import { sheetMarkdown } from '../curves/render.ts';
import { campaignSheet } from './sheet.ts';
import type { CampaignReportData } from './types.ts';

/** GitHub rejects job summaries over 1 MiB, and longer lists go unread. */
const shownMax = 20;
const signs = { true: '✅', false: '❌', unknown: '❔' };

export function campaignMarkdown(data: CampaignReportData): string {
  // A job summary has no files to link to.
  const bugs = data.bugs.map((bug) => ({ ...bug, report: '' }));
  const failures = data.failures.map((failure) => ({ ...failure, report: '' }));
  const sheet = campaignSheet({ ...data, bugs, failures, counters: [] }, shownMax);
  return sheetMarkdown({
    ...sheet,
    word: `${signs[`${data.valid}`]} ${sheet.word}`,
    headline: `chaos on ${data.systems.join(', ')}`,
    findings: [sheet.headline, ...sheet.findings],
  });
}
