/**
 * The reports of a campaign: one page, one summary for job summaries, both from campaign.json
 * and those of earlier campaigns.
 */

import { join } from 'node:path';
import { documentText } from '#packages/core/format';
import { shortPath } from '#packages/core/short-path';
import { renderCampaignHtml } from '#reports/campaign/html';
import { campaignMarkdown } from '#reports/campaign/markdown';
import { campaignConsole } from '#reports/campaign/text';
import type { CampaignReportData } from '#reports/campaign/types';
import { writeWhole } from '../../../run/folder/folder.ts';
import { runFiles } from '../../../run/folder/run-files.ts';
import { writeVerdict } from '../../../run/folder/whole-files.ts';
import type { Campaign } from '../../formats/campaign.ts';
import { earlierCampaigns } from '../../formats/earlier-campaigns.ts';
import { summaryOf } from './summary.ts';

export function summaryIn(folder: string, campaign: Campaign): CampaignReportData {
  const { campaigns, unreadable } = earlierCampaigns(folder, campaign);
  const data = summaryOf(campaign, shortPath(folder), campaigns);
  if (unreadable.length === 0) return data;
  return { ...data, trend: { ...data.trend, unreadable: unreadable.map((one) => shortPath(one)) } };
}

/** Writes campaign.json, report.html and summary.md. Throws HarnessFailure when it cannot. */
export function renderCampaign(
  folder: string,
  campaign: Campaign,
  data = summaryIn(folder, campaign),
) {
  writeWhole(folder, 'campaign.json', documentText(campaign));
  writeWhole(folder, runFiles.report, renderCampaignHtml(data));
  writeWhole(folder, runFiles.summary, campaignMarkdown(data));
  return {
    report: shortPath(join(folder, runFiles.report)),
    summary: shortPath(join(folder, runFiles.summary)),
  };
}

/** Prints the summary, writes the reports and determines the exit code. */
export function concludeCampaign(
  folder: string,
  campaign: Campaign,
  print: (line: string) => void,
): { readonly result: object; readonly exitCode: number } {
  const data = summaryIn(folder, campaign);
  const { exitCode } = data;
  for (const line of campaignConsole(data)) print(line);
  let files = {};
  writeVerdict(data.valid, () => {
    const written = renderCampaign(folder, campaign, data);
    print(written.report);
    files = written;
  });
  return { result: { ...data, ...files }, exitCode };
}
