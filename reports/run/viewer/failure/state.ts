/** The pane with the state of the cluster at the cursor. */

import { seconds } from '../../../kit/text.ts';
import { setHashParam, watchHashParam } from '../../../kit/viewer/address.ts';
import { h } from '../../../kit/viewer/dom.ts';
import { stopList } from '../../../kit/viewer/events/stops.ts';
import { hasLogsAt, replicasAt } from '../../../state/replica.ts';
import type { NodeStates } from '../../../state/types.ts';
import { stopCommands } from '../../stop-commands.ts';
import { activityView } from './activity.ts';
import type { Failure } from './failure.ts';
import { fieldsView } from './fields.ts';
import { logsView } from './logs.ts';
import { statusView } from './status.ts';

const note = (text: string): HTMLElement => h('p', { class: 'note' }, text);

function whyNoEntries(states: NodeStates, atMs: number): string {
  if (!hasLogsAt(states, atMs)) return 'This page holds entries only around the failure.';
  return states.changes.some(({ entries }) => entries?.length)
    ? 'No entry has been seen yet.'
    : 'Not observed. A program’s entries come from “events.messages” in simulation, or from “events.apply”: see docs/report.md.';
}

/** Null unless the nodes have consensus groups. */
function groupChoice({ changes }: NodeStates, first: unknown): HTMLSelectElement | null {
  const groups = [...new Set(changes.flatMap(({ group }) => group ?? []))];
  if (groups.length === 0) return null;
  const choice = h('select', { 'aria-label': 'Group' });
  for (const value of groups) choice.append(h('option', { value }, `group ${value}`));
  choice.addEventListener('input', () => setHashParam('group', choice.value));
  watchHashParam('group', (linked) => {
    choice.selectedIndex = Math.max(0, groups.indexOf(linked ?? String(first)));
  });
  return choice;
}

export function statePane(failure: Failure): HTMLElement {
  const { data, cursor } = failure;
  const { states = { changes: [], gaps: [] }, isPartial } = data.events ?? {};
  const witness = data.anomalies.find(({ events }) => events)?.events?.at(-1);
  const choice = groupChoice(states, witness?.['group']);
  const opened = new Set([Number(witness?.['index'] ?? witness?.['slot'])]);
  const activity = activityView(failure);
  const fields = fieldsView(failure);
  const [title, body] = [h('h2'), h('div')];
  const redraw = (): void => {
    const { timeMs } = cursor;
    const replicas = replicasAt(states, timeMs, choice?.value);
    const logs = logsView(replicas, { nodes: data.test.nodes, opened, redraw });
    title.textContent = `Nodes at ${seconds(timeMs)}`;
    const parts = [
      ...statusView(failure, replicas),
      h('h3', {}, 'Replicated logs'),
      ...(logs.length > 0 ? logs : [note(whyNoEntries(states, timeMs))]),
      states.fromMs === undefined
        ? null
        : note(`Entries seen before ${seconds(states.fromMs)} are omitted.`),
      ...states.gaps.map(note),
      ...fields(),
      ...activity(),
      isPartial ? note('Far from the failure, this page lacks some events.') : null,
      stopList(stopCommands(data.test, { timeMs, node: '', kind: 'process', text: '' })),
    ];
    body.replaceChildren(...parts.filter((part) => part !== null));
  };
  cursor.onMove(redraw);
  choice?.addEventListener('input', redraw);
  const remark = h('span', { class: 'muted' }, 'as last observed');
  return h(
    'aside',
    { id: 'state', class: 'pane' },
    h('div', { class: 'heading' }, title, choice, remark),
    body,
  );
}
