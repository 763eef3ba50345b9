/** The report of `dissent sweep`: one self-contained page, like that of a run. */

import { renderPage } from '../kit/html.ts';
import { thresholdInWords } from './text.ts';
import type { SweepResult } from './types.ts';

/** All data is rendered as text, never as markup. */
export const renderSweepHtml = (result: SweepResult): string =>
  renderPage({
    viewer: 'sweep',
    title: `${result.system} under ${result.fault}`,
    heading: `${result.system} under ${result.fault}`,
    sentence: thresholdInWords(result),
    elsewhere: 'sweep.json',
    data: new TextEncoder().encode(JSON.stringify(result)),
  });
