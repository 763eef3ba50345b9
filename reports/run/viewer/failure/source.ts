/** The panel with what a traced node did at the cursor, and the code that did it. */

import { seconds, shorten } from '../../../kit/text.ts';
import type { Cursor } from '../../../kit/viewer/cursor.ts';
import { h, reveal } from '../../../kit/viewer/dom.ts';
import type { NodeFields } from '../../../source/fields.ts';
import { placeKey } from '../../../source/places.ts';
import type { Place, SourceLine, SourceRecord, SourceRecording } from '../../../source/types.ts';
import { tracedNodesAt } from './fields.ts';

const note = (text: string): HTMLElement => h('p', { class: 'note' }, text);

const linesAround = 8;

function excerpt({ files }: SourceRecording, place: Place): HTMLElement[] {
  const { lines = {} } = files.find(({ name }) => name === place.file) ?? {};
  const rows = Object.entries(lines)
    .filter(([line]) => Math.abs(Number(line) - place.line) <= linesAround)
    .map(([line, text]) =>
      h(Number(line) === place.line ? 'mark' : 'div', {}, h('i', {}, line), h('code', {}, text)),
    );
  return [
    h('h3', {}, placeKey(place), place.function ? ` in ${place.function}` : null),
    place.line in lines
      ? h('div', { class: 'code' }, ...rows)
      : note('This page does not hold that part of the source.'),
  ];
}

function recordText({ effect, changes = {} }: SourceRecord): string {
  const parts = Object.entries(changes).map(([field, value]) =>
    value === null ? `${field} removed` : `${field} = ${value}`,
  );
  return effect?.text ?? shorten(parts.join(', '), 160);
}

/** The records of a step, each with buttons for its places, beside the code of one place. */
function stepView(
  recording: SourceRecording,
  records: readonly SourceRecord[],
  first: Place | undefined,
): { readonly list: HTMLElement; readonly code: HTMLElement; readonly scroll: () => void } {
  const [list, code] = [h('ol'), h('div', { class: 'excerpt' })];
  const scroll = (): void => {
    const mark = code.querySelector('mark');
    mark?.parentElement?.scrollTo(0, mark.offsetTop - mark.parentElement.clientHeight / 2);
  };
  const show = (place: Place): void => {
    code.replaceChildren(...excerpt(recording, place));
    for (const one of list.querySelectorAll('button'))
      one.ariaPressed = String(one.textContent === placeKey(place));
    scroll();
  };
  const button = (place: Place): HTMLElement => {
    const element = h('button', { type: 'button' }, placeKey(place));
    element.addEventListener('click', () => show(place));
    return element;
  };
  for (const record of records)
    list.append(h('li', {}, `${recordText(record)} `, ...record.stack.map(button)));
  const place = first ?? records.findLast(({ stack }) => stack.length > 0)?.stack[0];
  if (place) show(place);
  else code.append(note('This step has no place in the source.'));
  return { list, code, scroll };
}

/** The node of the selected event, or else the one that took the last step. */
function nodeAt({ event, timeMs }: Cursor, nodes: ReadonlyMap<string, NodeFields>): string {
  const named = event && (event.timeMs < timeMs ? (event.to ?? event.node) : event.node);
  if (named && nodes.has(named)) return named;
  const lastMs = (node: string): number => nodes.get(node)?.latest[0]?.timeMs ?? -Number.MAX_VALUE;
  return [...nodes.keys()].sort((a, b) => lastMs(b) - lastMs(a))[0] ?? '';
}

/** A source line that moves the cursor reveals this panel, and stays selected at that time. */
export function sourceSection(recording: SourceRecording, cursor: Cursor): HTMLElement {
  const section = h('section', { id: 'source' });
  let selected: SourceLine | undefined;
  cursor.onMove((mover) => {
    const clicked = recording.lines.find((line) => line === mover);
    selected = [clicked, selected, ...recording.lines].find(
      (line) => line?.timeMs === cursor.timeMs && cursor.event === undefined,
    );
    const nodes = tracedNodesAt(recording, cursor.timeMs);
    const node = selected?.node ?? nodeAt(cursor, nodes ?? new Map());
    const { latest = [] } = nodes?.get(node) ?? {};
    const records = latest.flatMap((step) => step.records);
    const { list, code, scroll } = stepView(recording, records, selected?.stack[0]);
    const title = latest[0]
      ? h('h3', {}, `Last step of ${node}, at ${seconds(latest[0].timeMs)}`)
      : note(nodes ? 'No step yet.' : 'This page holds steps only around the failure.');
    section.replaceChildren(h('div', {}, title, list), latest[0] || selected ? code : '');
    scroll();
    list.scrollTop = list.querySelector<HTMLElement>('li:has([aria-pressed=true])')?.offsetTop ?? 0;
    if (clicked) reveal(section, 'nearest');
  });
  return section;
}
