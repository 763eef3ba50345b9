/** The fields of each traced node at the cursor. */

import { plural } from '../../../kit/text.ts';
import { h } from '../../../kit/viewer/dom.ts';
import { fieldsAt, type NodeFields } from '../../../source/fields.ts';
import type { SourceRecording } from '../../../source/types.ts';
import type { Failure } from './failure.ts';
import { grid, gridRow } from './grid.ts';

/** Undefined if the page has no steps for that time. */
export function tracedNodesAt(
  { steps, fromMs = -Infinity, toMs = Infinity }: SourceRecording,
  atMs: number,
): Map<string, NodeFields> | undefined {
  if (atMs <= fromMs || atMs >= toMs) return undefined;
  const byNode = Map.groupBy(steps, ({ node }) => node);
  return new Map([...byNode].map(([node, own]) => [node, fieldsAt(own, atMs)]));
}

const isChanged = (node: NodeFields | undefined, field: string): boolean =>
  node !== undefined && node.before.size > 0 && node.before.get(field) !== node.values.get(field);

/** All the digits of a float would fill several lines of a cell. */
const brief = (value = ''): string => value.replace(/^(-?\d+\.\d{3})\d{4,}$/, '$1…');

function cell(node: NodeFields | undefined, field: string): HTMLElement {
  const [old, value] = [node?.before.get(field), node?.values.get(field)];
  if (!isChanged(node, field)) return h('td', { title: value ?? '' }, brief(value));
  return h(
    'td',
    { class: 'changed' },
    old ? h('del', { title: old }, brief(old)) : null,
    ' ',
    h('ins', { title: value ?? '' }, brief(value)),
  );
}

const byPath = new Intl.Collator('en', { numeric: true }).compare;

/** Draws the fields of these participants. `others` gets those that have not changed. */
function tables(
  names: readonly string[],
  traced: ReadonlyMap<string, NodeFields> | undefined,
  { title, prefix, others }: { title: string; prefix: string; others: HTMLElement },
): HTMLElement[] {
  const nodes = names.map((name) => traced?.get(name));
  const paths = nodes.flatMap((one) => (one ? [...one.values.keys(), ...one.before.keys()] : []));
  if (paths.length === 0) return [];
  const { changed = [], same = [] } = Object.groupBy([...new Set(paths)].sort(byPath), (field) =>
    nodes.some((node) => isChanged(node, field)) ? 'changed' : 'same',
  );
  const row = (field: string): HTMLElement =>
    gridRow(
      field,
      nodes.map((node) => cell(node, field)),
    );
  others.replaceChildren(
    h('summary', {}, plural(same.length, 'unchanged field')),
    grid(`${prefix}unchanged-fields`, names, same.map(row)),
  );
  return [
    h('h3', {}, title),
    ...(changed.length > 0 ? [grid(`${prefix}changed-fields`, names, changed.map(row))] : []),
    others,
  ];
}

/** Returns a function that draws them. The list of unchanged fields stays open or closed. */
export function fieldsView({
  data: { source, test },
  events,
  cursor,
}: Failure): () => HTMLElement[] {
  const title = 'Fields, with the changes of each node’s last step';
  const ofNodes = { title, prefix: '', others: h('details') };
  const ofClients = { title: 'Fields of the clients', prefix: 'client-', others: h('details') };
  const clients = new Set(events.flatMap(({ stage, node }) => (stage === 'request' ? node : [])));
  return () => {
    const traced = source?.kind === 'traced' ? tracedNodesAt(source, cursor.timeMs) : undefined;
    const names = [...new Set([...test.nodes, ...(traced?.keys() ?? [])])];
    const { client = [], node = [] } = Object.groupBy(names, (name) =>
      clients.has(name) ? 'client' : 'node',
    );
    return [...tables(node, traced, ofNodes), ...tables(client, traced, ofClients)];
  };
}
