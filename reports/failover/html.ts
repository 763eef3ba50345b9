/** The report of `dissent failover`: one self-contained page, like that of a run. */

import { renderPage } from '../kit/html.ts';
import { listed } from '../kit/text.ts';
import { measuredInWords } from './text.ts';
import type { FailoverResult } from './types.ts';

/** All data is rendered as text, never as markup. */
export const renderFailoverHtml = (result: FailoverResult): string =>
  renderPage({
    viewer: 'failover',
    title: `Failover of ${result.systems.join(' and ')}`,
    heading: `Failover of ${listed(result.systems)}`,
    sentence: measuredInWords(result),
    elsewhere: 'failover.json and summary.md',
    data: new TextEncoder().encode(JSON.stringify(result)),
  });
