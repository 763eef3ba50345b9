/** Searches operations by label, client or resulting state. */

import { button, grouped, h } from './dom.ts';
import type { State } from './state.ts';

/** An arrow can be typed as `->`. */
const searchable = (text: string): string => text.toLowerCase().replaceAll('->', '→');

export class Search {
  readonly input = h('input', {
    type: 'search',
    placeholder: 'Search   /',
    'aria-label': 'Search operations, clients and states',
    autocomplete: 'off',
    spellcheck: 'false',
  });
  readonly element: HTMLElement;
  readonly #state: State;
  readonly #count = h('span', { class: 'muted count', 'aria-live': 'polite' });

  constructor(state: State) {
    this.#state = state;
    this.element = h(
      'div',
      { class: 'search group' },
      this.input,
      button('↑', 'Previous match (Shift Enter)', () => this.go(-1)),
      button('↓', 'Next match (Enter)', () => this.go(1)),
      this.#count,
    );
    this.input.addEventListener('input', () => this.run());
    this.input.addEventListener('keydown', (event) => {
      if (event.key === 'Enter') this.go(event.shiftKey ? -1 : 1);
      else if (event.key === 'Escape') this.#leave();
      else return;
      event.preventDefault();
    });
  }

  run(): void {
    const { part, page, order } = this.#state;
    const query = searchable(this.input.value.trim());
    const matches = new Uint8Array(part.call.length);
    if (query !== '') {
      const texts = Uint8Array.from(page.texts, (text) => Number(searchable(text).includes(query)));
      const clients = page.clients.map((name) => searchable(name) === query);
      for (const [op, label] of part.label.entries()) {
        if (texts[label] === 1 || clients[part.client[op] ?? -1]) matches[op] = 1;
      }
      for (const [step, state] of order.states.entries()) {
        if (texts[state] === 1) matches[order.operations[step] ?? 0] = 1;
      }
    }
    const count = matches.reduce((sum, one) => sum + one, 0);
    this.#count.textContent = query === '' ? '' : count === 0 ? 'nothing' : grouped(count);
    this.#state.showMatches(matches, count);
  }

  /** Selects the next or previous match, wrapping around. */
  go(by: 1 | -1): void {
    const { matches, matchCount, selected } = this.#state;
    if (matchCount === 0) return;
    const n = matches.length;
    let op = selected ?? (by > 0 ? -1 : n);
    do op = (op + by + n) % n;
    while (matches[op] !== 1);
    this.#state.select(op);
  }

  #leave(): void {
    this.input.value = '';
    this.run();
    this.input.blur();
  }
}
