/**
 * Everything that happened in a run as one searchable list. Only the rows around one event are in
 * the document.
 */

import { partitionPoint } from '#packages/core/search';
import type { EvidenceStep } from '../../../run/results.ts';
import type { StopCommand } from '../../../run/stop-commands.ts';
import type { RunEvent } from '../../../run/types.ts';
import { quotedMin } from '../../../sequence/steps.ts';
import { grouped, plural, seconds } from '../../text.ts';
import type { Cursor } from '../cursor.ts';
import { h } from '../dom.ts';
import { stopList } from './stops.ts';

/** Rows on each side of the current one. */
const reach = 60;

const labels: Readonly<Record<RunEvent['kind'], string>> = {
  operation: 'operations',
  fault: 'faults',
  leader: 'leadership',
  process: 'processes',
  log: 'logs',
  disk: 'disk',
  protocol: 'protocol events',
  message: 'messages',
};

/** The position of the first event at or after a time. */
export function firstFrom(events: readonly RunEvent[], timeMs: number): number {
  return partitionPoint(events.length, (i) => (events[i] as RunEvent).timeMs < timeMs);
}

export interface EventListOptions {
  /** In order of time. */
  readonly events: readonly RunEvent[];
  readonly nodes: readonly string[];
  /** The invocations that prove the anomaly. */
  readonly witness: ReadonlySet<number>;
  readonly isPartial: boolean;
  readonly stopsAt: (event: RunEvent) => readonly StopCommand[];
  readonly onFilter?: () => void;
}

export class EventList {
  readonly element: HTMLElement;
  /** The events that pass the filters. */
  shown: readonly RunEvent[] = [];
  /** Called when the reader selects an event or a time. */
  onSelect: ((timeMs: number, event?: RunEvent) => void) | undefined;
  readonly #options: EventListOptions;
  readonly #search = h('input', {
    type: 'search',
    placeholder: 'Search the whole run',
    'aria-label': 'Search events',
  });
  readonly #node = h('select', { 'aria-label': 'Node' }, h('option', { value: '' }, 'all nodes'));
  readonly #notable = h('input', { type: 'checkbox' });
  readonly #routine = h('input', { type: 'checkbox' });
  readonly #kinds = new Map<RunEvent['kind'], HTMLInputElement>();
  readonly #status = h('span', { class: 'muted', role: 'status' });
  readonly #rows = h('div', {
    class: 'event-rows',
    tabindex: '0',
    role: 'region',
    'aria-label': 'Events',
  });
  readonly #stops = h('div');
  #current: RunEvent | undefined;

  constructor(options: EventListOptions) {
    this.#options = options;
    this.#node.append(...options.nodes.map((node) => h('option', { value: node }, node)));
    const controls = h(
      'div',
      { class: 'event-controls' },
      this.#search,
      this.#node,
      ...this.#kindBoxes(),
      options.events.some(({ isRoutine }) => isRoutine)
        ? h(
            'label',
            { title: 'Heartbeats, the traffic of clients, and minor protocol events' },
            this.#routine,
            ' routine',
          )
        : null,
      options.events.some(({ isNotable }) => isNotable)
        ? h(
            'label',
            {
              title:
                'Log lines that the fault-free part of the run never printed, node exits and lost data',
            },
            this.#notable,
            ' only unusual',
          )
        : null,
      this.#status,
    );
    controls.addEventListener('input', () => {
      this.#filter();
      this.#draw();
      options.onFilter?.();
    });
    const note = options.isPartial
      ? h(
          'p',
          { class: 'note' },
          'The run has more events than this page holds; its folder has all of them.',
        )
      : null;
    this.element = h('div', { class: 'events' }, controls, this.#rows, this.#stops, note);
    this.#rows.addEventListener('keydown', (key) => this.#onKey(key));
    this.#filter();
    this.#draw();
  }

  get currentMs(): number | undefined {
    return this.#current?.timeMs;
  }

  /** Moves to the first shown event from this time on. */
  moveTo(timeMs: number): void {
    this.#current = this.shown[firstFrom(this.shown, timeMs)] ?? this.shown.at(-1);
    this.#draw();
  }

  eventOf({ timeMs, operation, node, to, kind, line, text }: EvidenceStep): RunEvent | undefined {
    const { events } = this.#options;
    if (operation !== undefined) return events.find((event) => event.operation === operation);
    const near = events
      .slice(firstFrom(events, timeMs), firstFrom(events, timeMs + 1e-6))
      .filter((event) => event.node === (node ?? '') && (to === undefined || event.to === to));
    const found = near.filter((event) => event.kind === kind || kind === 'liveness');
    return (
      near.find(({ isWitness }) => isWitness && kind === 'protocol') ??
      found.find((one) =>
        line === undefined ? text.includes(one.text.slice(0, quotedMin)) : one.line === line,
      ) ??
      found.find(({ isNotable }) => isNotable) ??
      found[0]
    );
  }

  /** The next or previous event that passes the filters. */
  beside({ timeMs, event }: Cursor, by: 1 | -1): RunEvent | undefined {
    const { shown } = this;
    const first = firstFrom(shown, timeMs);
    const at = event?.timeMs === timeMs ? shown.indexOf(event, first) : -1;
    return shown[at === -1 ? first + Math.min(0, by) : at + by];
  }

  /** Whether a filter that the reader has set hides the event. Routine ones are hidden anyway. */
  #isFilteredOut(event: RunEvent): boolean {
    const isSet =
      this.#search.value + this.#node.value !== '' ||
      this.#notable.checked ||
      this.#kinds.get(event.kind)?.checked === false;
    return isSet && !this.shown.includes(event);
  }

  /** Moves to the page's cursor, and keeps the reader's filters. */
  follow({ timeMs, event }: Cursor): void {
    if (event === undefined || this.#isFilteredOut(event)) this.moveTo(timeMs);
    else this.reveal(event);
  }

  select(event: RunEvent): void {
    this.reveal(event);
    this.onSelect?.(event.timeMs, event);
  }

  /** Moves to an event, and clears the filters that hide it. */
  reveal(event: RunEvent): void {
    if (!this.shown.includes(event)) {
      [this.#search.value, this.#node.value, this.#notable.checked] = ['', '', false];
      const box = this.#kinds.get(event.kind);
      if (box !== undefined) box.checked = true;
      this.#routine.checked ||= event.isRoutine === true;
      this.#filter();
      this.#options.onFilter?.();
    }
    this.#current = event;
    this.#draw();
  }

  focus(): void {
    this.#rows.focus({ preventScroll: true });
  }

  #onKey(key: KeyboardEvent): void {
    if (key.key !== 'ArrowDown' && key.key !== 'ArrowUp') return;
    key.preventDefault();
    const at = this.#current === undefined ? -1 : this.shown.indexOf(this.#current);
    const next = this.shown[at + (key.key === 'ArrowDown' ? 1 : -1)];
    if (next !== undefined) this.select(next);
    this.focus();
  }

  #drawStops(): void {
    this.#stops.replaceChildren(
      stopList(this.#current ? this.#options.stopsAt(this.#current) : []),
    );
  }

  #kindBoxes(): HTMLElement[] {
    const counts = new Map<string, number>();
    for (const { kind } of this.#options.events) counts.set(kind, (counts.get(kind) ?? 0) + 1);
    return (Object.keys(labels) as RunEvent['kind'][]).flatMap((kind) => {
      const count = counts.get(kind);
      if (count === undefined) return [];
      const box = h('input', { type: 'checkbox' });
      box.checked = true;
      this.#kinds.set(kind, box);
      return h(
        'label',
        {},
        box,
        ` ${labels[kind]} `,
        h('span', { class: 'muted' }, grouped(count)),
      );
    });
  }

  #filter(): void {
    const [wanted, node, isNotable] = [
      this.#search.value.toLowerCase(),
      this.#node.value,
      this.#notable.checked,
    ];
    const hasRoutine = this.#routine.checked || wanted !== '';
    const kinds = new Set([...this.#kinds].filter(([, box]) => box.checked).map(([kind]) => kind));
    this.shown = this.#options.events.filter(
      (event) =>
        kinds.has(event.kind) &&
        (hasRoutine || event.isRoutine === undefined) &&
        (node === '' || event.node === node || event.to === node || event.node === '') &&
        (!isNotable || event.isNotable === true) &&
        (wanted === '' || event.text.toLowerCase().includes(wanted)),
    );
    this.#status.textContent = plural(this.shown.length, 'event');
  }

  #draw(): void {
    const { shown } = this;
    const exact = this.#current === undefined ? 0 : shown.indexOf(this.#current);
    const at =
      exact === -1
        ? Math.min(shown.length - 1, firstFrom(shown, this.#current?.timeMs ?? 0))
        : exact;
    const from = Math.max(0, at - reach);
    const rows = shown.slice(from, at + reach + 1).map((event) => this.#row(event));
    this.#rows.replaceChildren(
      ...this.#more('Earlier', shown[from - 1]),
      ...rows,
      ...this.#more('Later', shown[at + reach + 1]),
    );
    this.#drawStops();
    const row = rows[at - from];
    requestAnimationFrame(() => {
      this.#rows.scrollTop = (row?.offsetTop ?? 0) - this.#rows.clientHeight / 2;
    });
  }

  #more(label: string, next: RunEvent | undefined): HTMLElement[] {
    if (next === undefined) return [];
    const button = h('button', { type: 'button', class: 'quiet' }, `${label} events`);
    button.addEventListener('click', () => {
      this.select(next);
      this.focus();
    });
    return [button];
  }

  #row(event: RunEvent): HTMLElement {
    const { timeMs, node, to, kind, text, operation = -1, isNotable, isWitness } = event;
    const mark =
      isWitness || this.#options.witness.has(operation) ? 'witness' : isNotable ? 'unusual' : '';
    const row = h(
      'div',
      {
        class: `event event-${kind} ${mark}`,
        ...(event === this.#current && { 'aria-current': 'true' }),
      },
      h('span', {}, seconds(timeMs)),
      h('b', {}, to === undefined ? node : `${node} → ${to}`),
      h('span', {}, kind),
      h('code', {}, text),
      h('i', {}, mark),
    );
    // Without redrawing, which would scroll the list and drop selected text.
    row.addEventListener('click', () => {
      this.#rows.querySelector('[aria-current]')?.removeAttribute('aria-current');
      row.setAttribute('aria-current', 'true');
      this.#current = event;
      this.#drawStops();
      this.onSelect?.(timeMs, event);
    });
    return row;
  }
}
