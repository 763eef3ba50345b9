/** One cell of a scorecard: its cause, its timeline, its figures and its rounds. */

import { duration, plain } from '../../kit/text.ts';
import { below } from '../../kit/viewer/below.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { type Child, h, s } from '../../kit/viewer/dom.ts';
import { labelsOf, outcomeText } from '../text.ts';
import type { Cell, Interval, Scorecard, Timeline } from '../types.ts';

/** These are in the units of the drawing. */
const size = { width: 420, left: 46, right: 8, lane: 18, chart: 54 } as const;

function timelineOf({ fromMs, healMs, toMs, outages, faults, leaders, served }: Timeline) {
  const span = size.width - size.left - size.right;
  const x = (ms: number): number =>
    size.left + (span * (Math.min(toMs, Math.max(fromMs, ms)) - fromMs)) / (toMs - fromMs);
  const text = (at: number, y: number, content: string, anchor = 'start') =>
    s('text', { x: `${at}`, y: `${y}`, 'text-anchor': anchor }, plain(content));
  const box = (kind: string, [from, to]: Interval, y: number, height: number, title: string) => {
    const place = { x: `${x(from)}`, y: `${y}`, width: `${Math.max(1, x(to) - x(from))}` };
    return s('rect', { class: kind, ...place, height: `${height}` }, s('title', {}, plain(title)));
  };
  const bar = (kind: string, during: Interval, lane: number, label: string) => {
    const room = Math.floor((x(during[1]) - x(during[0]) - 4) / 5.6);
    const shown = label.length <= room ? label : room > 8 ? `${label.slice(0, room - 1)}…` : '';
    const y = lane * size.lane;
    return [box(kind, during, y, size.lane - 3, label), text(x(during[0]) + 3, y + 11, shown)];
  };
  const nodes = [...new Set(leaders.map(({ node }) => node))];
  const top = (faults.length + nodes.length) * size.lane + 4;
  const bottom = top + size.chart;
  const [most, stepMs] = [Math.max(1, ...served), (toMs - fromMs) / served.length];
  const rule = (ms: number, label: string) => [
    s('path', { class: 'rule', d: `M${x(ms)} 0V${bottom + 3}` }),
    text(x(ms), bottom + 14, label, x(ms) > size.width - 70 ? 'end' : 'middle'),
  ];
  const label = `Timeline: ${outages.length} outages, and ${nodes.length} different leaders`;
  return s(
    'svg',
    { viewBox: `0 0 ${size.width} ${bottom + 18}`, role: 'img', 'aria-label': label },
    faults.length > 0 ? text(0, 11, 'faults') : null,
    ...faults.flatMap((fault, lane) => bar('fault', fault.during, lane, fault.text)),
    nodes.length > 0 ? text(0, faults.length * size.lane + 11, 'leaders') : null,
    ...leaders.flatMap(({ node, during }) =>
      bar('leader', during, faults.length + nodes.indexOf(node), node),
    ),
    text(0, top + size.chart / 2 + 4, 'served'),
    ...outages.map((one) =>
      box('outage', one, top, size.chart, `down for ${duration(one[1] - one[0])}`),
    ),
    ...served.flatMap((rate, i) => {
      const height = (size.chart * rate) / most;
      const during = [fromMs + i * stepMs, fromMs + (i + 0.8) * stepMs] as const;
      return rate === 0 ? [] : box('served', during, bottom - height, height, `${rate}/s`);
    }),
    ...rule(0, faults.length > 0 ? 'fault' : '0'),
    ...rule(healMs, `${faults.length > 0 ? 'healed at ' : ''}${duration(healMs)}`),
  );
}

function figuresOf(cell: Cell): HTMLElement {
  const { intervalMs, leaderChanges, rounds, roles = {} } = cell;
  const interval = rounds.length > 1 && intervalMs?.map(duration).join(' to ');
  const facts = [
    ['Downtime during the fault', duration(cell.faultDowntimeMs)],
    ['Downtime after healing', duration(cell.healDowntimeMs)],
    [rounds.length < 5 ? 'Their sum, over all rounds' : 'Their sum, 90 % interval', interval],
    ['Leader changes', leaderChanges !== null && `${leaderChanges}`],
    ['Write latency', `${duration(cell.latencyMs)} (before: ${duration(cell.usualLatencyMs)})`],
    [
      'Roles',
      Object.entries(roles)
        .slice(0, 2)
        .map((pair) => pair.join(' '))
        .join(', '),
    ],
  ] as const;
  return h(
    'dl',
    {},
    ...facts.flatMap(([name, value]) =>
      value ? [h('dt', {}, name), h('dd', {}, plain(value))] : [],
    ),
  );
}

function roundsOf({ rounds }: Cell): HTMLElement {
  const items = rounds.map((one) => {
    const downtime = one.downtimeMs ? `, ${duration(one.downtimeMs)}` : '';
    const text = `${outcomeText(one)}${downtime}`;
    const link = one.folder && h('a', { href: below(`${one.folder}/report.html`) }, text);
    return h('li', { title: plain(one.reason) }, `Round ${one.round}: `, link || text);
  });
  return h('ol', {}, ...items);
}

export function detailOf(card: Scorecard, cell: Cell): HTMLElement[] {
  const { scenario, system, reason, failure, timeline } = cell;
  const parts: Child[] = [
    h('p', { class: 'cause-text' }, plain(reason)),
    failure ? h('p', {}, copyable(failure.replay)) : null,
    timeline ? timelineOf(timeline) : null,
    cell.downtimeMs === null ? null : figuresOf(cell),
    roundsOf(cell),
  ];
  const title = `${labelsOf(card.systems)(system)} in ${scenario}: ${outcomeText(cell)}`;
  return [h('h2', {}, plain(title)), h('div', {}, ...parts)];
}
