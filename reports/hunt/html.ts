/** The HTML report of a hunt. */

import { renderPage } from '../kit/html.ts';
import { huntHeadline } from './console.ts';
import type { HuntReportData } from './types.ts';

/** `linkTo` makes the path of a failure's page relative to this report. */
export function renderHunt(result: HuntReportData, linkTo: (page: string) => string): string {
  const failures = result.failures.map((one) => ({ ...one, page: one.page && linkTo(one.page) }));
  return renderPage({
    viewer: 'hunt',
    title: `Hunt of ${result.system}`,
    heading: `Hunt of ${result.system}`,
    sentence: huntHeadline(result),
    elsewhere: 'results.json',
    data: new TextEncoder().encode(JSON.stringify({ ...result, failures })),
  });
}
