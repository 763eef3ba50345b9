/** The page of a campaign. */

import { sheetHtml } from '../curves/render.ts';
import { campaignSheet } from './sheet.ts';
import type { CampaignReportData } from './types.ts';

export const renderCampaignHtml = (data: CampaignReportData): string =>
  sheetHtml({ sheet: campaignSheet(data), elsewhere: 'campaign.json and summary.md' });
