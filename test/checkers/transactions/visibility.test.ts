import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { listAppend } from '#checkers/list-append';
import { withReduction } from '#checkers/reduce';
import { rwRegister } from '#checkers/rw-register';
import type { TransactionsResult } from '#checkers/transactions/judge';
import type { History } from '#packages/core/history/operation';
import { pick, type Random, stream } from '#packages/core/random/random';
import { historyOf, type Line, registerSteps, type Step, sequential } from './histories.ts';
import { show } from './random.ts';

const models = ['read-atomic', 'strong-session-read-atomic', 'causal-cerone', 'causal'] as const;

const checkerOf = (kind: 'list' | 'register', model: string, focusFrom = 0) =>
  (kind === 'list' ? listAppend : rwRegister)({ consistencyModels: [model], focusFrom });

const check = (history: History, model: string, kind: 'list' | 'register' = 'register') =>
  checkerOf(kind, model).check({ history, timeLimitMs: 60_000 }) as TransactionsResult;

/** What a store guarantees of the set of transactions that a transaction sees. */
interface Guarantees {
  readonly atomic: boolean;
  readonly sessions: boolean;
  readonly transitive: boolean;
}

interface Committed {
  readonly process: number;
  readonly steps: readonly Step[];
  readonly sees: ReadonlySet<Committed>;
}

/**
 * A last-writer-wins store in which each transaction sees a random set of earlier ones. Keys are
 * retired as it goes.
 */
function runStore(random: Random, { atomic, sessions, transitive }: Guarantees, length: number) {
  const log: Committed[] = [];
  for (let i = 0; i < length; i += 1) {
    const process = Math.floor(i / 12) * 2 + random.below(4);
    const sees = new Set(
      log.filter((one) => (sessions && one.process === process) || random.below(8) === 0),
    );
    if (transitive) for (const one of sees) for (const other of one.sees) sees.add(other);
    const keys = new Set([0, 1, 2].map(() => `k${Math.floor(i / 8) + random.below(3)}`));
    const steps = [...keys].map((key): Step => {
      if (random.below(2) === 0) return ['w', key, i + 1];
      const visible = log.filter((one) => sees.has(one) && (atomic || random.below(2) === 0));
      const write = visible
        .flatMap((one) => one.steps)
        .findLast(([f, k]) => f === 'w' && k === key);
      return ['r', key, write?.[2] ?? null];
    });
    log.push({ process, steps, sees });
  }
  return log;
}

const linesOf = (log: readonly Committed[]): History =>
  historyOf(
    log.flatMap(({ process, steps }): Line[] => [
      { process, steps, type: 'invoke' },
      { process, steps, type: 'ok' },
    ]),
  );

/**
 * The saturation of Biswas and Enea on adjacency matrices, for histories too long for the
 * brute-force oracle. Row 0 is the initial state.
 */
function holdsBySaturation(log: readonly Committed[], model: (typeof models)[number]): boolean {
  const all = [{ process: -1, steps: [] as readonly Step[] }, ...log];
  const hasSessions = model === 'causal' || model === 'strong-session-read-atomic';
  const close = (matrix: boolean[][]): boolean[][] => {
    for (const [k, via] of matrix.entries()) {
      for (const row of matrix) if (row[k]) for (const [j, is] of via.entries()) row[j] ||= is;
    }
    return matrix;
  };
  const direct = () =>
    all.map((a, i) =>
      all.map(
        (b, j) =>
          (i < j && (i === 0 || (hasSessions && a.process === b.process))) ||
          b.steps.some(([f, , value]) => f === 'r' && value === i),
      ),
    );
  const visible = model.includes('causal') ? close(direct()) : direct();
  const order = direct();
  for (const [reader, { steps }] of all.entries()) {
    for (const [, key, value] of steps.filter(([f]) => f === 'r')) {
      for (const [writer, row] of order.entries()) {
        const writes = all[writer]?.steps.some(([f, k]) => f === 'w' && k === key);
        if (writes && writer !== value && visible[writer]?.[reader]) row[Number(value)] = true;
      }
    }
  }
  return close(order).every((row, i) => !row[i]);
}

describe('transactions: read atomic and causal consistency', () => {
  const cases: readonly (readonly [title: string, texts: string[], names: (string | true)[]])[] = [
    ['a fractured read', ['wx1wy1', 'rx1ry_'], Array(4).fill('fractured-read')],
    [
      'a missed own write',
      ['0:wx1', '0:rx_'],
      [true, 'session-violation', true, 'session-violation'],
    ],
    [
      'an effect without its cause',
      ['wx1', 'rx1wy1', 'ry1rx_'],
      [true, true, 'causality-violation', 'causality-violation'],
    ],
    [
      'a non-monotonic read',
      ['wx1', '0:rx1', '0:rx_'],
      [true, true, true, 'causality-violation-process'],
    ],
    ['a long fork', ['wx1', 'wy1', 'rx1ry_', 'ry1rx_'], [true, true, true, true]],
    ['a lost update', ['rx_wx1', 'rx_wx2'], [true, true, true, true]],
  ];
  for (const [title, texts, names] of cases) {
    it(`classifies ${title}`, () => {
      const lists = texts.map((text) => text.replaceAll('w', 'a'));
      for (const [kind, history] of [
        ['register', sequential(texts, registerSteps)],
        ['list', sequential(lists)],
      ] as const) {
        const results = models.map((model) => check(history, model, kind));
        assert.deepEqual(
          results.map(({ valid, anomalies }) => anomalies?.[0]?.name ?? valid),
          names,
          kind,
        );
      }
    });
  }

  it('agrees with saturation, and catches a store that lacks any one guarantee', async () => {
    const all = { atomic: true, sessions: true, transitive: true };
    const faults = [undefined, 'atomic', 'sessions', 'transitive'] as const;
    const caught = new Set<string>();
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = stream(seed, 'visibility');
        const fault = pick(random, faults);
        const log = runStore(
          random,
          { ...all, ...(fault && { [fault]: false }) },
          5 + random.below(40),
        );
        const history = linesOf(log);
        for (const model of models) {
          const { valid, provesNothing } = check(history, model);
          if (provesNothing === true) continue;
          assert.equal(valid, holdsBySaturation(log, model), `${model}\n${show(history)}`);
          if (valid === false) caught.add(`${fault}: ${model}`);
        }
      }),
      { numRuns: 400 * Number(process.env['DISSENT_FUZZ'] ?? 1), endOnFailure: true },
    );
    assert.deepEqual([...caught].sort(), [
      'atomic: causal',
      'atomic: causal-cerone',
      'atomic: read-atomic',
      'atomic: strong-session-read-atomic',
      'sessions: causal',
      'sessions: strong-session-read-atomic',
      'transitive: causal',
      'transitive: causal-cerone',
    ]);
  });

  it('explains a violation with a minimal set of transactions', async () => {
    const texts = ['0:wx1', '0:wz1', '0:wx2', '0:wz2', '0:wy1', '1:ry1', '1:rz2', '1:rx1'];
    const history = sequential(texts, registerSteps);
    const [found] = check(history, 'causal').anomalies ?? [];
    assert.match(found?.explanation ?? '', /is visible to T1, since .*Both wrote x/);
    const checker = withReduction(checkerOf('register', 'causal', Infinity));
    const { reduced } = await checker.check({ history, timeLimitMs: 60_000 });
    assert.deepEqual(reduced, { from: 8, to: 5, isSmallest: true });
  });
});
