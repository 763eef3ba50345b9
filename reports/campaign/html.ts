/** The report of a campaign: one self-contained page, like that of a run. */

import { renderPage } from '../kit/html.ts';
import { campaignSentence, campaignWord } from './text.ts';
import type { CampaignReportData } from './types.ts';

/** All data is rendered as text, never as markup. */
export const renderCampaignHtml = (data: CampaignReportData): string =>
  renderPage({
    viewer: 'campaign',
    title: `${campaignWord(data)}: campaign on ${data.systems.join(', ')}`,
    heading: campaignWord(data),
    sentence: campaignSentence(data),
    elsewhere: 'campaign.json and summary.md',
    data: new TextEncoder().encode(JSON.stringify(data)),
  });
