/** The cells and cards of a sheet. */

import { drawBar } from '../../compare/viewer/bars.ts';
import { plain } from '../../kit/text.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { type Child, h } from '../../kit/viewer/dom.ts';
import { evidenceBlock } from '../../kit/viewer/evidence-block.ts';
import type { Card, Cell } from '../sheet.ts';

/** Relative, whatever the path contains. `..` is allowed: shards may be in sibling folders. */
const linkTo = (path: string): string =>
  `./${path.split('/').filter(Boolean).map(encodeURIComponent).join('/')}`;

export function cellOf(cell: Cell): Child {
  if (typeof cell === 'string') return plain(cell);
  if (!('text' in cell)) {
    const items = cell.map((one) => h('li', {}, cellOf(one)));
    return items.length === 0 ? '–' : h('ul', { class: 'values' }, ...items);
  }
  const { text, look, note, path, anchor, tooltip, bar } = cell;
  const href = path ? linkTo(path) : anchor && `#${anchor}`;
  const attributes = {
    ...(look && { class: `look-${look}` }),
    ...(href && { href }),
    ...(tooltip && { title: tooltip }),
  };
  const element = h(href ? 'a' : look === 'code' ? 'code' : 'span', attributes, plain(text));
  const small = note ? h('small', {}, plain(note)) : null;
  return (small ?? bar)
    ? h('div', {}, bar ? drawBar(bar, bar.most) : null, element, small)
    : element;
}

export const cardOf = ({ title, look, evidence = [], lines, command }: Card): HTMLElement =>
  h(
    'div',
    { class: look ? `card card-${look}` : 'card' },
    h('h3', {}, plain(title)),
    evidenceBlock(evidence),
    ...lines.map((line) => h('p', {}, cellOf(line))),
    command === undefined ? null : copyable(command),
  );
