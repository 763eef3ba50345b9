/** The panel with each node's threads at a stall. */

import { plural, seconds } from '../../../kit/text.ts';
import { h } from '../../../kit/viewer/dom.ts';
import { holdsLock, isApplication, isBlocked } from '../../../threads/groups.ts';
import { stackText } from '../../../threads/steps.ts';
import type { NodeThreads, ThreadDump, ThreadGroup } from '../../../threads/types.ts';

const groupView = (group: ThreadGroup): HTMLElement =>
  h(
    'details',
    { class: isBlocked(group) || holdsLock(group) ? 'blocked' : '' },
    h('summary', {}, h('b', {}, plural(group.count, group.kind)), ` ${stackText(group)}`),
    h(
      'ol',
      {},
      ...group.frames.map(({ name, place, origin }) =>
        h('li', { class: origin }, `${name}  ${place}`),
      ),
    ),
  );

function nodeView({ node, groups, notes }: NodeThreads): HTMLElement {
  const shown = groups.filter((one) => isApplication(one) || isBlocked(one));
  const rest = groups.filter((one) => !shown.includes(one));
  const count = rest.reduce((sum, one) => sum + one.count, 0);
  const summary = h('summary', { class: 'muted' }, `${count} in libraries and the runtime`);
  return h(
    'div',
    {},
    h('h3', {}, node),
    ...notes.map((text) => h('p', { class: 'note' }, text)),
    ...shown.map(groupView),
    count > 0 ? h('details', {}, summary, ...rest.map(groupView)) : null,
  );
}

const rank = ({ groups }: NodeThreads): number => Number(groups.some(isBlocked));

export const threadsSection = ({ timeMs, nodes }: ThreadDump): HTMLElement =>
  h(
    'section',
    { id: 'threads' },
    h('p', { class: 'note' }, `Read once, at ${seconds(timeMs)}. Open a group for its stack.`),
    ...nodes.toSorted((a, b) => rank(b) - rank(a)).map(nodeView),
  );
