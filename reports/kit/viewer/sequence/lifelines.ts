/** The columns of a sequence diagram, and the state of each node at a time. */

import type { ReportData, RunEvent } from '../../../run/types.ts';
import type { Step } from '../../../sequence/steps.ts';
import { outagesIn } from '../../../state/outages.ts';
import { leaderSpans, type Span } from '../charts/lanes.ts';
import { type Child, h } from '../dom.ts';

/** Such as Maelstrom's services. A node can send to any number of names. */
const othersMax = 4;

const ownClientsMax = 4;

/** Those of the evidence come first. */
function ownClientsIn(steps: readonly Step[]): string[] {
  const all = steps.flatMap(({ event }) => (event.stage === 'request' ? event.node : []));
  const cited = steps.flatMap(({ event, isKey }) => (isKey && event.stage ? event.node : []));
  return [...new Set([...cited.filter((name) => all.includes(name)), ...all])];
}

export class Lifelines {
  /** The clients come first. */
  readonly names: readonly string[];
  readonly #spans: readonly Pick<Span, 'node' | 'fromMs' | 'toMs' | 'look'>[];

  constructor(
    { test, leaderships }: ReportData,
    events: readonly RunEvent[],
    steps: readonly Step[],
  ) {
    const receivers = steps.flatMap(({ event }) => event.to ?? []);
    const own = ownClientsIn(steps);
    const others = receivers.filter((name) => !own.includes(name));
    const names = [...new Set([...test.nodes, ...others])].slice(0, test.nodes.length + othersMax);
    const first = own.length === 0 ? 'clients' : own.length > ownClientsMax ? 'other clients' : '';
    const shown = own
      .slice(0, ownClientsMax)
      .sort((a, b) => a.length - b.length || a.localeCompare(b));
    this.names = [first, ...shown, ...names];
    const outages = outagesIn(events).flatMap((one) =>
      one.state === 'isolated' ? [] : { ...one, look: one.state },
    );
    this.#spans = [...outages, ...leaderSpans(leaderships, '')];
  }

  columnOf(name: string): number {
    return Math.max(0, this.names.indexOf(name));
  }

  /** Without a time, the lifelines show no states. */
  cell(timeMs: number | undefined, ...content: readonly Child[]): HTMLElement {
    const now = this.#spans.filter(
      ({ fromMs, toMs }) => timeMs !== undefined && fromMs <= timeMs && timeMs < toMs,
    );
    const lines = this.names.map((name, at) => {
      if (name === '') return null;
      const look = now.find(({ node }) => node === name)?.look ?? 'up';
      return placed(h('i', { class: `seq-life seq-${look}` }), at);
    });
    return h('span', { class: 'seq-lanes' }, ...lines, ...content);
  }
}

/** Positions an element between two columns, which may be fractions. */
export function placed(element: HTMLElement, from: number, to = from): HTMLElement {
  element.style.setProperty('--from', String(Math.min(from, to)));
  element.style.setProperty('--span', String(Math.abs(to - from)));
  return element;
}
