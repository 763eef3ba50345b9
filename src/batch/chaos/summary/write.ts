/**
 * The reports of a campaign: a page, a summary and test results for CI, all from its campaign.json
 * and those of earlier campaigns.
 */

import { join } from 'node:path';
import { documentText } from '#packages/core/format';
import { shortPath } from '#packages/core/short-path';
import { renderCampaignHtml } from '#reports/campaign/html';
import { campaignJunit } from '#reports/campaign/junit';
import { campaignMarkdown } from '#reports/campaign/markdown';
import { campaignConsole } from '#reports/campaign/text';
import type { CampaignReportData } from '#reports/campaign/types';
import { writeWhole } from '../../../run/folder/folder.ts';
import { runFiles } from '../../../run/folder/run-files.ts';
import { writeVerdict } from '../../../run/folder/whole-files.ts';
import type { TestResult } from '../../bugs/sighting.ts';
import type { Campaign } from '../../formats/campaign.ts';
import { earlierCampaigns } from '../../formats/earlier-campaigns.ts';
import { resultIn } from './bugs.ts';
import { summaryOf } from './summary.ts';

/** Figures are compared with this many campaigns. Bugs are remembered over all of them. */
const comparedMax = 7;

export function summaryIn(folder: string, campaign: Campaign): CampaignReportData {
  const [compared, past, unreadable]: [Campaign[], TestResult[], string[]] = [[], [], []];
  for (const other of earlierCampaigns(folder, campaign)) {
    if (other.campaign !== undefined) past.push(resultIn(other.folder, other.campaign));
    if (compared.length === comparedMax) continue;
    if (other.campaign === undefined) unreadable.push(shortPath(other.folder));
    else compared.push(other.campaign);
  }
  const data = summaryOf(campaign, shortPath(folder), compared, past);
  return unreadable.length === 0 ? data : { ...data, trend: { ...data.trend, unreadable } };
}

/**
 * Writes campaign.json, report.html, summary.md and junit.xml. Throws HarnessFailure when it
 * cannot.
 */
export function renderCampaign(
  folder: string,
  campaign: Campaign,
  data = summaryIn(folder, campaign),
) {
  writeWhole(folder, 'campaign.json', documentText(campaign));
  writeWhole(folder, runFiles.report, renderCampaignHtml(data));
  writeWhole(folder, runFiles.summary, campaignMarkdown(data));
  writeWhole(folder, runFiles.junit, campaignJunit(data));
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
