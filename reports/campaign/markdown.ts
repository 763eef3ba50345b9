/** summary.md of a campaign, for a job summary. */

import { sheetMarkdown } from '../curves/render.ts';
import { campaignSheet } from './sheet.ts';
import type { CampaignReportData } from './types.ts';

/** GitHub rejects job summaries over 1 MiB, and longer lists go unread. */
const shown = { failures: 20, reasons: 2 };
const signs = { true: '✅', false: '❌', unknown: '❔' };

export function campaignMarkdown(data: CampaignReportData): string {
  const failures = data.failures
    .slice(0, shown.failures)
    .map((one) => ({ ...one, report: '', reasons: one.reasons.slice(0, shown.reasons) }));
  const failuresLeft = data.failuresLeft + data.failures.length - failures.length;
  const sheet = campaignSheet({ ...data, failures, failuresLeft, counters: [] }, shown.failures);
  return sheetMarkdown({
    ...sheet,
    word: `${signs[`${data.valid}`]} ${sheet.word}`,
    headline: `chaos on ${data.systems.join(', ')}`,
    findings: [sheet.headline, ...sheet.findings],
  });
}
