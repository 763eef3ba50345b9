/** Self-contained pages, which make no network requests. */

import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { ReportData } from '../run/types.ts';
import { type Viewer, type ViewerName, viewer } from '../viewers.ts';
import { pack } from './pack.ts';
import { escapeMarkup, plain } from './text.ts';

const sha256 = (text: string): string =>
  `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

/** The Content Security Policy allows only the page's own script and style sheet, by hash. */
const policy = ({ script, style }: Viewer): string =>
  [
    "default-src 'none'",
    `script-src ${sha256(script)}`,
    `style-src ${sha256(style)}`,
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');

/** Level 6 of gzip: a higher one takes three times as long for a few percent. */
const embedded = (data: Uint8Array): string => gzipSync(data, { level: 6 }).toString('base64');

export interface Page {
  readonly viewer: ViewerName;
  readonly title: string;
  /** Shown until the script has run, or if it cannot. */
  readonly heading: string;
  readonly sentence: string;
  /** Where the same can be read without a browser. */
  readonly elsewhere: string;
  readonly data: Uint8Array;
}

/** Text is escaped, and the data reaches the viewer unchanged. */
export function renderPage({
  viewer: name,
  title,
  heading,
  sentence,
  elsewhere,
  data,
}: Page): string {
  const built = viewer(name);
  const text = (value: string): string => escapeMarkup(plain(value));
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy(built)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<title>${text(title)}</title>
<style>${built.style}</style>
</head>
<body>
<main>
<h1>${text(heading)}</h1>
<p>${text(sentence)}</p>
<noscript>The charts need JavaScript; the same results are in ${text(elsewhere)}.</noscript>
</main>
<template id="report-data">${embedded(data)}</template>
<script>${built.script}</script>
</body>
</html>
`;
}

/**
 * The report of a run. Strings from the history go into the packed data and reach the page as text
 * only; text in the markup itself is escaped. Throws RangeError for data that cannot be packed.
 */
export function renderHtml(data: ReportData): string {
  const { word, sentence } = data.verdict;
  return renderPage({
    viewer: 'run',
    title: `${word}: ${data.test.name}`,
    heading: word,
    sentence,
    elsewhere:
      'results.json and summary.md of the run folder, which `dissent replay` writes for a repro',
    data: pack(data),
  });
}
