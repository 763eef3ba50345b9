/** Each node's process, role, term and indices at the cursor. */

import { duration, plural } from '../../../kit/text.ts';
import { h } from '../../../kit/viewer/dom.ts';
import { isPeerMessage } from '../../../sequence/steps.ts';
import { outageAt } from '../../../state/outages.ts';
import type { Replica } from '../../../state/replica.ts';
import { type Failure, troublesOf } from './failure.ts';
import { grid, gridRow } from './grid.ts';

function conditionOf({ outages, faults, cursor: { timeMs } }: Failure, node: string): string {
  const outage = outageAt(outages, node, timeMs);
  if (outage) return `${outage.state} for ${duration(timeMs - outage.fromMs)}`;
  // A violation ends its run, which heals all faults at that very time.
  const states = troublesOf(faults, node).flatMap(({ startMs, endMs, state }) =>
    startMs <= timeMs && timeMs <= endMs ? state : [],
  );
  return [...new Set(states)].join(', ');
}

type Field = readonly [
  name: string,
  of: (status: Replica['status']) => string | number | undefined,
];

function commitText({ commit, sentCommit, toldCommit = 0 }: Replica['status']) {
  if (commit !== undefined) return Math.max(commit, sentCommit ?? 0);
  return toldCommit > (sentCommit ?? 0) ? `told ${toldCommit}` : sentCommit;
}

const fieldsOf = (era: string): Field[] => [
  ['role', ({ role }) => role],
  [era, ({ term }) => term || undefined],
  ['voted for', ({ vote }) => vote],
  ['commit', commitText],
  ['applied', ({ applied }) => applied],
  ['unsynced', ({ written, synced = 0 }) => written && plural(written - synced, 'write')],
];

/** Shows how old the other rows may be. */
function lastSentRow({ data: { events, test }, cursor }: Failure): HTMLElement[] {
  if (!events?.hasEveryMessage) return [];
  const cells = test.nodes.map((node) => {
    const last = events.list.findLast(
      (one) => one.timeMs <= cursor.timeMs && one.node === node && isPeerMessage(one),
    );
    return h('td', {}, last ? `${duration(cursor.timeMs - last.timeMs)} ago` : '–');
  });
  return [gridRow('last sent', cells)];
}

export function statusView(
  failure: Failure,
  replicas: ReadonlyMap<string, Replica>,
): HTMLElement[] {
  const { data, outages, cursor } = failure;
  const { nodes } = data.test;
  const conditions = nodes.map((node) => {
    const text = conditionOf(failure, node);
    return h('td', { class: text ? 'troubled' : 'muted' }, text || 'none');
  });
  const rows = fieldsOf(data.era ?? 'term').flatMap(([name, of]) => {
    const values = nodes.map((node) => of(replicas.get(node)?.status ?? {}));
    if (values.every((value) => value === undefined)) return [];
    const cells = nodes.map((node, at) => {
      const value = values[at];
      if (value === undefined) return h('td', { class: 'muted', title: 'not observed' }, '–');
      if (outageAt(outages, node, cursor.timeMs)?.state === 'down')
        return h('td', { class: 'muted' }, `was ${value}`);
      return h('td', value === 'leader' ? { class: 'leads' } : {}, String(value));
    });
    return gridRow(name, cells);
  });
  const rejections = nodes.flatMap((node) => {
    const { text, count = 0 } = replicas.get(node)?.status.rejected ?? {};
    const times = count > 1 ? `, ${plural(count, 'time')} in a row` : '';
    return text ? h('p', { class: 'rejection' }, `${node} rejected ${text}${times}`) : [];
  });
  return [
    grid('status', nodes, [gridRow('fault', conditions), ...rows, ...lastSentRow(failure)]),
    ...rejections,
  ];
}
