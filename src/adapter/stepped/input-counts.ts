/** Counts the nodes' inputs, to tell the user what a slow test is doing. */

import { duration, plural } from '#reports/kit/text';
import type { Input } from './contract.ts';

const words: Readonly<Record<Input['type'], string>> = {
  start: 'start',
  tick: 'tick',
  wake: 'timer',
  synced: 'synced write',
  message: 'message',
  disconnected: 'broken connection',
  request: 'request',
  schedule: 'schedule',
};

/** A response that has been pending for this long is reported instead of the counts. */
const slowResponseMs = 1000;

export class InputCounts {
  readonly #clock: () => number;
  readonly #counts = new Map<string, Map<Input['type'], number>>();
  #latest: { readonly lines: readonly (readonly Input[])[]; readonly atMs: number } | undefined;

  constructor(clock = (): number => performance.now()) {
    this.#clock = clock;
  }

  /** Counts the inputs of one round trip, which are grouped by line. */
  sent(lines: readonly (readonly Input[])[]): void {
    this.#latest = { lines, atMs: this.#clock() };
    for (const inputs of lines) {
      for (const { node, type } of inputs) {
        if (!this.#counts.has(node)) this.#counts.set(node, new Map());
        const own = this.#counts.get(node);
        own?.set(type, (own.get(type) ?? 0) + 1);
      }
    }
  }

  responded(): void {
    this.#latest = undefined;
  }

  /** Describes the slow response or the busiest node. Returns undefined before the first input. */
  describe(): string | undefined {
    return this.#slowResponse() ?? this.#busiest();
  }

  #slowResponse(): string | undefined {
    const { lines = [], atMs = Infinity } = this.#latest ?? {};
    const ms = this.#clock() - atMs;
    if (ms < slowResponseMs) return undefined;
    const inputs = new Set(lines.flat().map(({ node, type }) => `a ${words[type]} of ${node}`));
    const shown = [...inputs].slice(0, 3).join(', ');
    return `no response for ${duration(ms)} to ${shown}${inputs.size > 3 ? ', …' : ''}`;
  }

  #busiest(): string | undefined {
    const all = [...this.#counts].flatMap(([node, own]) =>
      [...own].map(([type, count]) => ({ node, type, count })),
    );
    const [most] = all.sort((a, b) => b.count - a.count);
    const total = all.reduce((sum, { count }) => sum + count, 0);
    return (
      most &&
      `${most.node} has handled ${plural(most.count, words[most.type])}, of ${plural(total, 'input')} in all`
    );
  }
}
