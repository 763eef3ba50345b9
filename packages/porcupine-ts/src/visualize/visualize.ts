/** Renders a check result as a self-contained HTML report. */

import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { CheckResult } from '../result.ts';
import { collect } from './collect.ts';
import { pack } from './packed.ts';
import { script, scriptHash, style, styleHash } from './viewer-built.ts';

/** An event to show alongside the operations, such as a fault, a leadership or a deployment. */
export interface Annotation {
  /**
   * The row in which it is drawn, such as `faults` or `leaders`. There can be any number of rows.
   */
  readonly row: string;
  readonly text: string;
  /** On the clock of the history. */
  readonly start: number;
  /**
   * By default `start`, for an instant. Infinity lasts to the end, and `next` until the row's next
   * annotation.
   */
  readonly end?: number | 'next';
}

/** Operations that contradict each other, which the caller has found. */
interface Conflict {
  /** Their positions in the history. */
  readonly operations: readonly number[];
  /** It may have several lines. */
  readonly explanation: string;
}

export interface VisualizeOptions {
  /** An illegal partition opens at the conflict that has the most of its operations. */
  readonly conflicts?: readonly Conflict[];
  readonly title?: string;
  readonly annotations?: readonly Annotation[];
  /** Converts the history's times for display. `of` must be non-decreasing. */
  readonly clock?: { readonly unit: string; of(time: number): number };
}

const escapes: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};
const escapeMarkup = (text: string): string =>
  text.replace(/[&<>"']/g, (char) => escapes[char] as string);

/** The Content Security Policy allows only the inline script and style sheet. */
const policy = [
  "default-src 'none'",
  `script-src '${scriptHash}'`,
  `style-src '${styleHash}'`,
  "base-uri 'none'",
  "form-action 'none'",
].join('; ');

/**
 * Returns an HTML report with the operations, their linearizations, the states and any violation.
 * It makes no network requests and escapes all content. Beyond 200 000 operations it shows the
 * relevant ones and counts the rest. `result` must come from `check` on this same `history`;
 * otherwise it throws RangeError. Rethrows the model's exceptions.
 */
export function visualize<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  result: CheckResult<State, Input, Output>,
  options: VisualizeOptions = {},
): string {
  const page = collect(model, history, result, options);
  // Escaping `<` suffices to keep the data from closing its script element.
  const data = JSON.stringify(pack(page)).replaceAll('<', '\\u003c');
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<title>${escapeMarkup(page.title)}</title>
<style>${style}</style>
</head>
<body>
<main><noscript>This page draws its history with JavaScript.</noscript></main>
<script type="application/json" id="data">${data}</script>
<script>${script}</script>
</body>
</html>
`;
}
