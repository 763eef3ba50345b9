import assert from 'node:assert/strict';
import { listAppend } from '#checkers/list-append';
import { rwRegister } from '#checkers/rw-register';
import type { History } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import {
  type Planted,
  plant,
  type Simulation,
  simulate,
  simulation,
} from '#test/checkers/transactions/simulate';
import { useCpuClock } from '#test/support/clock';

/** About a tenth of the transactions are indeterminate. */
const unanswered: Simulation = { ...simulation, transactions: 2500, troubleOneIn: 5 };

/** A few long-lived keys, or many short-lived ones. */
const loads: readonly (readonly [name: string, settings: Partial<Simulation>])[] = [
  ['three keys', { activeKeys: 3, writesPerKey: 100_000 }],
  ['many keys', { activeKeys: 10, writesPerKey: 20 }],
  ['50 clients', { clients: 50, activeKeys: 5, writesPerKey: 100 }],
];

/** Sequential transactions, so that a read that misses an earlier write is stale. */
const stale = (texts: readonly string[]): Planted[] =>
  texts.map((text, i) => ({ text, from: 10 * i, to: 10 * i + 5 }));

const verdict = (history: History, kind: Simulation['kind'], model?: string): unknown => {
  const options = model === undefined ? {} : { consistencyModels: [model] };
  const checker = kind === 'list' ? listAppend(options) : rwRegister(options);
  const result = checker.check({ history, timeLimitMs: 12_000 });
  return (result as { readonly valid: unknown }).valid;
};

describe('transactions: hundreds of indeterminate outcomes', () => {
  useCpuClock();
  for (const kind of ['list', 'register'] as const) {
    for (const [name, settings] of loads) {
      it(`${kind}, ${name}: accepts a correct store and detects a stale read`, function () {
        this.timeout(0);
        const random = stream(5, `unanswered ${name}`);
        const history = simulate(random, { ...unanswered, ...settings, kind });
        assert.ok(history.filter((op) => op.type === 'info').length > 200);
        assert.equal(verdict(history, kind), true);
        const isStale = stale(kind === 'list' ? ['ax1', 'ax2?', 'rx'] : ['wx1', 'wx2?', 'rx_']);
        const broken = plant(history, isStale, kind, history.length >> 1, 1);
        assert.equal(verdict(broken, kind), false);
        assert.equal(verdict(broken, kind, 'serializable'), true);
      });
    }
  }
});
