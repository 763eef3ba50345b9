/** One row per node, with its role, log and action buttons. */

import { h } from '../../../reports/kit/viewer/dom.ts';
import type { NodeState, Recording } from '../recording.ts';
import { stateAt } from '../recording.ts';
import type { ActionKind } from './acts.ts';
import type { RequestKind } from './requests.ts';

/** `onDeed` is absent in a read-only scene. */
export interface Shown {
  readonly nodes: readonly string[];
  /** The nodes that serve clients. Defaults to all. */
  readonly servers?: readonly string[];
  /** The available requests, with their button labels. */
  readonly requests?: readonly (readonly [RequestKind, string])[];
  readonly onDeed?: (deed: ActionKind, node: string) => void;
}

export interface Rows {
  readonly element: HTMLElement;
  show(recording: Recording, ms: number): void;
}

const roles = { leader: 'leads', candidate: 'is a candidate', follower: 'follows' } as const;

const states = { down: 'is down', paused: 'is paused' } as const;

function inWords({ is, role, term }: NodeState, era: string | undefined): string {
  if (is !== 'up') return states[is];
  return era === undefined ? 'serves' : `${roles[role]}, ${era}${term}`;
}

/** Entries by index with their term: filled once they are committed. */
function logOf({ last, commit, terms }: NodeState, era: string): HTMLElement {
  const first = last - terms.length + 1;
  return h(
    'span',
    { class: 'log' },
    first > 1 ? h('span', { class: 'muted' }, '… ') : null,
    ...terms.map((term, i) =>
      h(
        'span',
        {
          class: first + i <= commit ? 'entry committed' : 'entry',
          title: `index ${first + i}${first + i <= commit ? ', committed' : ''}`,
        },
        String(first + i),
        h('sub', {}, term === 0 ? '' : `${era}${term}`),
      ),
    ),
    last === 0 ? h('span', { class: 'muted' }, 'empty log') : null,
  );
}

export function createRows({ nodes, servers = nodes, requests = [], onDeed }: Shown): Rows {
  const rows = nodes.map((node) => {
    const isServer = servers.includes(node);
    const state = h('span', { class: 'state' });
    const log = h('div', { class: 'entries' });
    let now: NodeState['is'] = 'up';
    const button = (label: string, deed: () => ActionKind): HTMLButtonElement => {
      const element = h('button', { type: 'button' }, label);
      element.addEventListener('click', () => onDeed?.(deed(), node));
      return element;
    };
    const kill = button('crash', () => (now === 'down' ? 'start' : 'kill'));
    const pause = button('pause', () => (now === 'paused' ? 'resume' : 'pause'));
    const asking = isServer ? requests.map(([deed, label]) => button(label, () => deed)) : [];
    const buttons = [kill, pause, ...asking];
    let shown: unknown;
    return {
      element: h(
        'li',
        {},
        h('p', {}, h('b', {}, node), ' ', state),
        log,
        h('p', { class: 'deeds' }, ...(onDeed === undefined ? [] : buttons)),
      ),
      show: (recording: Recording, ms: number) => {
        const next = stateAt(recording, node, ms);
        if (next === shown) return;
        shown = next;
        now = next.is;
        state.textContent =
          isServer || next.is !== 'up' ? inWords(next, recording.era) : 'only stores';
        state.className = `state ${next.is} ${next.role}`;
        if (recording.era !== undefined) log.replaceChildren(logOf(next, recording.era));
        kill.textContent = now === 'down' ? 'start' : 'crash';
        pause.textContent = now === 'paused' ? 'resume' : 'pause';
        pause.disabled = now === 'down';
      },
    };
  });
  return {
    element: h('ul', { class: 'rows' }, ...rows.map(({ element }) => element)),
    show: (recording, ms) => {
      for (const { show } of rows) show(recording, ms);
    },
  };
}
