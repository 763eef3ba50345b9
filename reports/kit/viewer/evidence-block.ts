/** Lines of evidence, aligned as in a terminal. */

import { plain } from '../text.ts';
import { h } from './dom.ts';

export const evidenceBlock = (lines: readonly string[]): HTMLElement | null =>
  lines.length === 0
    ? null
    : h('div', { class: 'evidence-lines' }, ...lines.map((line) => h('div', {}, plain(line))));
