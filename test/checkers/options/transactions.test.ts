import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Checker } from '#checkers/checker';
import { listAppend } from '#checkers/list-append';
import { rwRegister } from '#checkers/rw-register';
import type { History } from '#packages/core/history/operation';
import { pick, type Random, stream } from '#packages/core/random/random';
import { type Drawn, formatHistory, smallHistory } from './small.ts';

/** DISSENT_FUZZ multiplies the number of histories. */
const runs = Math.ceil(300 * Number(process.env['DISSENT_FUZZ'] ?? 1));

type Step = readonly [f: string, key: string, value: unknown];

const verdictOf = async (checker: Checker, history: History): Promise<unknown> =>
  (await checker.check({ history, timeLimitMs: 60_000 })).valid;

const isRead = ([f]: Step): boolean => f === 'r';

/** Rewrites the reads as if the keys had an initial value. */
const withInitial = (history: History, begin: (value: unknown) => unknown): History =>
  history.map((op) =>
    op.type === 'ok'
      ? {
          ...op,
          value: (op.value as Step[]).map((step) =>
            isRead(step) ? [step[0], step[1], begin(step[2])] : step,
          ),
        }
      : op,
  );

/**
 * Generates transactions of one or two micro-operations. `read` picks a result from the values
 * written to a key.
 */
function transactions(
  random: Random,
  write: string,
  read: (written: readonly number[]) => unknown,
): () => Drawn {
  let count = 0;
  const written: Readonly<Record<string, number[]>> = { x: [], y: [] };
  return () => {
    const steps = Array.from({ length: 1 + random.below(2) }, (): Step => {
      const key = pick(random, ['x', 'y']);
      if (random.below(2) === 0) return ['r', key, read(written[key] ?? [])];
      count += 1;
      written[key]?.push(count);
      return [write, key, count];
    });
    const empty = steps.map((step) => (isRead(step) ? [step[0], step[1], null] : step));
    return { op: { f: 'txn', value: empty }, answer: steps };
  };
}

const shape = (random: Random) => ({
  operations: 2 + random.below(5),
  processes: 1 + random.below(3),
  troubleOneIn: pick(random, [4, 1000]),
});

/** Asserts that adding an initial value does not change the verdict. */
function agree(
  draw: (random: Random) => () => Drawn,
  check: (options: object) => Checker,
  init: unknown,
  begin: (value: unknown) => unknown,
): Promise<void> {
  return fc.assert(
    fc.property(fc.integer(), async (seed) => {
      const random = stream(seed, 'begun');
      const history = smallHistory(random, shape(random), draw(random));
      const later = withInitial(history, begin);
      const expected = await verdictOf(check({}), history);
      assert.equal(await verdictOf(check({ init }), later), expected, formatHistory(later));
      const asRead = await verdictOf(check({ initFromFirstRead: true }), later);
      assert.equal(asRead, expected, formatHistory(later));
    }),
    { numRuns: runs, endOnFailure: true },
  );
}

describe('transactions with initial values', function () {
  this.timeout(0);

  it('list-append gives the same verdict as without them', () =>
    agree(
      (random) =>
        transactions(random, 'append', (written) => written.filter(() => random.below(3) > 0)),
      listAppend,
      [-1, -2],
      (list) => [-1, -2, ...(list as number[])],
    ));

  it('rw-register gives the same verdict as without them', () =>
    agree(
      (random) =>
        transactions(random, 'w', (written) =>
          random.below(2) === 0 || written.length === 0 ? null : pick(random, written),
        ),
      rwRegister,
      0,
      (value) => value ?? 0,
    ));

  it('a read must include the initial elements', async () => {
    const read = (value: unknown): Drawn => ({
      op: { f: 'txn', value: [['r', 'x', null]] },
      answer: [['r', 'x', value]],
    });
    const answers = [read([1, 2]), read([2])];
    const history = smallHistory(
      stream(1, 'lacks'),
      { operations: 2, processes: 1, troubleOneIn: 1000 },
      () => answers.shift() as Drawn,
    );
    assert.equal(await verdictOf(listAppend({ init: [1, 2] }), history), false);
    assert.equal(await verdictOf(listAppend({ initFromFirstRead: true }), history), false);
  });
});
