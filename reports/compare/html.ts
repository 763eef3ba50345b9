/** The report of a comparison: one self-contained page, like that of a run. */

import { renderPage } from '../kit/html.ts';
import { listed } from '../kit/text.ts';
import { consistencyInWords } from './text.ts';
import type { CompareReportData } from './types.ts';

/** All data is rendered as text, never as markup. */
export const renderCompareHtml = (data: CompareReportData): string =>
  renderPage({
    viewer: 'comparison',
    title: `${data.systems.join(' vs ')}: ${data.workload}`,
    heading: `${listed(data.systems)}, compared`,
    sentence: `${consistencyInWords(data)} ${data.headlines[0] ?? ''}`,
    elsewhere: 'results.json',
    data: new TextEncoder().encode(JSON.stringify(data)),
  });
