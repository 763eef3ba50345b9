import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { accessesOf } from '#checkers/causal/accesses';
import type { CheckResult } from '#checkers/checker';
import { linearizable } from '#checkers/linearizable/linearizable';
import { sequential } from '#checkers/sequential';
import { weakerThanLinearizable } from '#checkers/weaker/weaker';
import type { History, Operation } from '#packages/core/history/operation';
import { pick, type Random, stream } from '#packages/core/random/random';
import { renumbered } from './valid.ts';

const runs = Math.ceil(1000 * Number(process.env['DISSENT_FUZZ'] ?? 1));

/** A history without overlap, since these models ignore real time. */
function draw(random: Random): History {
  const count = 2 + random.below(5);
  return renumbered(
    Array.from({ length: count }, (_, n) => {
      const key = pick(random, ['x', 'x', 'y']);
      const found = pick(random, [null, ...Array.from({ length: count }, (__, i) => i + 1)]);
      const kind = random.below(5);
      const base = { index: 0, time: 0, process: random.below(3), key };
      const one = (f: string, argument: unknown, check: unknown): Operation[] => [
        { ...base, type: 'invoke', f, value: argument },
        { ...base, type: 'ok', f, value: check },
      ];
      if (kind < 2) return one('write', n + 1, n + 1);
      return kind === 2 ? one('cas', [found, n + 1], [found, n + 1]) : one('read', null, found);
    }).flat(),
  );
}

interface Done {
  readonly process: unknown;
  readonly key: number;
  readonly source: number | undefined;
  readonly writes: boolean;
}

const permutations = (items: readonly number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((one) =>
        permutations(items.filter((other) => other !== one)).map((rest) => [one, ...rest]),
      );

function isSequential(all: readonly Done[]): boolean {
  const extend = (order: readonly number[]): boolean => {
    if (order.length === all.length) return true;
    return all.some((one, i) => {
      if (order.includes(i)) return false;
      if (all.some((other, j) => j < i && other.process === one.process && !order.includes(j)))
        return false;
      const last = order.findLast((j) => all[j]?.writes && all[j]?.key === one.key) ?? -1;
      return (one.source === undefined || one.source === last) && extend([...order, i]);
    });
  };
  return extend([]);
}

/**
 * Oracle: whether some version order satisfies the session guarantee. The initial version is -1.
 */
function holds(all: readonly Done[], guarantee: string): boolean {
  const writes = all.flatMap(({ writes: isWrite }, i) => (isWrite ? [i] : []));
  return permutations(writes).some((order) => {
    const rank = (version: number): number => (version === -1 ? -1 : order.indexOf(version));
    return all.every((one, i) => {
      if (one.writes && one.source !== undefined && rank(one.source) >= rank(i)) return false;
      return all.slice(0, i).every((earlier, j) => {
        if (earlier.process !== one.process || earlier.key !== one.key) return true;
        if (guarantee === 'monotonic-writes')
          return !earlier.writes || !one.writes || rank(j) < rank(i);
        if (one.source === undefined) return true;
        if (guarantee === 'read-your-writes') return !earlier.writes || rank(j) <= rank(one.source);
        return earlier.source === undefined || rank(earlier.source) <= rank(one.source);
      });
    });
  });
}

describe('models weaker than linearizability', function () {
  this.timeout(0);

  it('agree with brute force on small histories', async () => {
    const tally: Record<string, number> = {};
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const history = draw(stream(seed, 'weaker'));
        const accesses = accessesOf(history, [null]);
        if ('kind' in accesses || accesses.thinAir.length > 0) return;
        const { stillHolds, ruledOut, undecided } = weakerThanLinearizable(history, [null], 10_000);
        const details = `${JSON.stringify({ stillHolds, ruledOut })}\n${history.map((op) => `${op.process} ${op.type} ${op.f} ${op.key} ${JSON.stringify(op.value)}`).join('\n')}`;
        const expect = (
          model: 'sequential' | 'read-your-writes' | 'monotonic-reads' | 'monotonic-writes',
          isTrue: boolean,
        ) => {
          tally[`${model} ${isTrue}`] = (tally[`${model} ${isTrue}`] ?? 0) + 1;
          assert.ok(
            (isTrue ? stillHolds : ruledOut).includes(model),
            `${model} ${isTrue}: ${details}`,
          );
          assert.ok(!undecided.includes(model));
        };
        expect('sequential', isSequential(accesses.all));
        for (const guarantee of [
          'read-your-writes',
          'monotonic-reads',
          'monotonic-writes',
        ] as const) {
          expect(guarantee, holds(accesses.all, guarantee));
        }
        // Each model is stronger than those after it.
        if (stillHolds.includes('sequential')) assert.ok(stillHolds.includes('causal'), details);
        if (stillHolds.includes('causal'))
          assert.ok(stillHolds.includes('monotonic-reads'), details);
      }),
      { numRuns: runs, endOnFailure: true },
    );
    assert.ok(Object.keys(tally).length >= 7, JSON.stringify(tally));
    if (runs > 1000) console.log(`      ${JSON.stringify(tally)}`);
  });

  const check = (history: History, init?: unknown): CheckResult =>
    linearizable({ model: 'cas-register', ...(init === undefined ? {} : { init }) }).check({
      history,
      timeLimitMs: 10_000,
    }) as CheckResult;
  const lines = (
    ...ops: readonly (readonly [process: number, f: string, value: unknown])[]
  ): History =>
    renumbered(
      ops.flatMap(([process, f, value]): Operation[] => [
        {
          index: 0,
          time: 0,
          process,
          f,
          key: 'x',
          type: 'invoke',
          value: f === 'read' ? null : value,
        },
        { index: 0, time: 0, process, f, key: 'x', type: 'ok', value },
      ]),
    );

  it('are summarized in the explanation of a violation', () => {
    const stale = check(lines([0, 'write', 1], [0, 'write', 2], [1, 'read', 1]));
    assert.equal(stale.valid, false);
    assert.deepEqual(stale['ruledOut'], []);
    assert.ok((stale['stillHolds'] as string[]).includes('sequential'));
    assert.match(
      stale.anomalies?.[0]?.explanation ?? '',
      /these models still hold: sequential consistency, causal/,
    );
    const back = check(lines([0, 'write', 1], [0, 'write', 2], [1, 'read', 2], [1, 'read', 1]));
    assert.deepEqual(back['ruledOut'], ['sequential', 'causal']);
    const own = check(lines([0, 'write', 1], [0, 'read', null]));
    assert.ok((own['ruledOut'] as string[]).includes('read-your-writes'));
    const air = check(lines([0, 'write', 1], [1, 'read', 9]));
    assert.deepEqual(air['stillHolds'], []);
  });

  it('are inconclusive with duplicate writes, and take a nil read for the initial value', () => {
    const twice = check(lines([0, 'write', 1], [0, 'write', 2], [0, 'write', 1], [1, 'read', 2]));
    assert.equal(twice.valid, false);
    assert.equal((twice['undecided'] as string[]).length, 6);
    const silent = check(
      lines([0, 'write', 1], [0, 'write', 2], [1, 'read', null], [1, 'read', 1]),
      0,
    );
    assert.ok((silent['stillHolds'] as string[]).includes('sequential'));
  });
});

describe('the sequential checker', function () {
  this.timeout(0);

  /** The last operation of some processes is indeterminate. */
  function withTimeouts(random: Random, history: History): History {
    const last = new Map(history.map((op) => [op.process, op]));
    return history.map((op) =>
      last.get(op.process) === op && op.f !== 'read' && random.below(3) === 0
        ? { ...op, type: 'info' }
        : op,
    );
  }

  it('agrees with brute force', async () => {
    const verdicts = new Set();
    await fc.assert(
      fc.property(fc.integer(), async (seed) => {
        const random = stream(seed, 'sequential');
        const history = withTimeouts(random, draw(random));
        const accesses = accessesOf(history, [null]);
        assert.ok(!('kind' in accesses));
        const expected = accesses.thinAir.length === 0 && isSequential(accesses.all);
        const result = await sequential().check({ history, timeLimitMs: 60_000 });
        assert.equal(result.provesNothing ?? result.valid, expected, JSON.stringify(history));
        for (const op of result.anomalies?.[0]?.operations ?? []) assert.ok(history.includes(op));
        verdicts.add(result.anomalies?.[0]?.name ?? result.valid);
      }),
      { numRuns: runs },
    );
    assert.ok(verdicts.has(true) && verdicts.has('nonsequential'));
  });
});
