import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { CheckResult } from '#checkers/checker';
import { linearizable } from '#checkers/linearizable/linearizable';
import type { History } from '#packages/core/history/operation';
import { pick, type Random, stream } from '#packages/core/random/random';
import {
  bufferStep,
  canBe,
  counterStep,
  mutexStep,
  registerStep,
  registersStep,
  setStep,
  textStep,
} from './sequential.ts';
import { type Drawn, formatHistory, smallHistory } from './small.ts';

/** DISSENT_FUZZ multiplies the number of histories. */
const runs = Math.ceil(200 * Number(process.env['DISSENT_FUZZ'] ?? 1));

interface Kind {
  readonly model: string;
  readonly draw: (random: Random) => Drawn;
  /** Oracle: whether some initial state makes the history linearizable. */
  readonly isPossible: (history: History) => boolean;
  readonly options: object;
}

const below = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const call = (f: string, value: unknown, answer: unknown): Drawn => ({ op: { f, value }, answer });

const subsets = (all: readonly number[]): number[][] =>
  below(2 ** all.length).map((choice) => all.filter((_, i) => (choice >> i) % 2 === 1));

const asRead = { initFromFirstRead: true };
const values = [null, 0, 1, 2];
/** All strings of up to three letters a and b, and one unrelated string. */
const initialStrings = below(3).reduce<string[]>(
  (all) => [...new Set(all.flatMap((text) => [text, `${text}a`, `${text}b`]))],
  ['', 'none'],
);
const texts = ['', 'a', 'b', 'ab', 'ba', 'aab', 'abb'];

const kinds: readonly Kind[] = [
  {
    model: 'register',
    options: asRead,
    draw: (random) =>
      random.below(2) === 0
        ? call('read', null, pick(random, values))
        : call('write', pick(random, [0, 1]), null),
    isPossible: (history) => [...values, 9].some((first) => canBe(history, first, registerStep)),
  },
  {
    model: 'cas-register',
    options: asRead,
    draw: (random) => {
      const value = pick(random, [0, 1, 2]);
      if (random.below(3) === 0) return call('write', value, null);
      if (random.below(2) === 0) return call('read', null, pick(random, values));
      return call('cas', [pick(random, [0, 1, 2]), value], null);
    },
    isPossible: (history) => [...values, 9].some((first) => canBe(history, first, registerStep)),
  },
  {
    model: 'kv',
    options: asRead,
    draw: (random) => {
      const f = pick(random, ['get', 'get', 'get', 'put', 'append', 'append', 'cas']);
      if (f === 'get') return call(f, null, pick(random, [null, ...texts]));
      if (f === 'cas') return call(f, [pick(random, texts), 'a'], null);
      return call(f, pick(random, ['a', 'b']), null);
    },
    isPossible: (history) => initialStrings.some((first) => canBe(history, first, textStep)),
  },
  {
    model: 'multi-register',
    options: asRead,
    draw(random) {
      const steps = below(1 + random.below(2)).map(() => [
        pick(random, ['r', 'r', 'w']),
        pick(random, ['x', 'y']),
        pick(random, [0, 1, 2]),
      ]);
      const empty = steps.map(([f, name, value]) => [f, name, f === 'w' ? value : null]);
      return call('txn', empty, steps);
    },
    isPossible: (history) =>
      [0, 1, 2, 9].some((x) => [0, 1, 2, 9].some((y) => canBe(history, { x, y }, registersStep))),
  },
  {
    model: 'counter',
    options: asRead,
    draw: (random) =>
      random.below(2) === 0
        ? call('read', null, random.below(6))
        : call('add', pick(random, [-1, 1, 2, 3]), null),
    isPossible: (history) => below(60).some((first) => canBe(history, first - 30, counterStep)),
  },
  {
    model: 'set',
    options: asRead,
    draw(random) {
      const element = random.below(2);
      const f = pick(random, ['add', 'add', 'remove', 'contains', 'read', 'read', 'read']);
      if (f === 'read') return call(f, null, pick(random, subsets([0, 1])));
      if (f === 'contains') return call(f, element, random.below(2) === 0);
      return call(f, element, pick(random, [element, element, true, false]));
    },
    isPossible: (history) => subsets([0, 1]).some((first) => canBe(history, first, setStep)),
  },
  {
    model: 'mutex',
    options: asRead,
    draw: (random) => call(pick(random, ['acquire', 'release']), null, null),
    isPossible: (history) => [false, true].some((first) => canBe(history, first, mutexStep)),
  },
  ...(['queue', 'stack'] as const).flatMap((model) =>
    [[], [1], [2, 1]].map((init): Kind => {
      const [put, take] = model === 'queue' ? ['enqueue', 'dequeue'] : ['push', 'pop'];
      const step = bufferStep(model === 'queue' ? 'shift' : 'pop', true);
      return {
        model,
        options: { init, mayRepeat: true },
        draw: (random) =>
          random.below(5) < 2
            ? call(put, pick(random, [1, 2, 3, 4]), null)
            : call(take, null, pick(random, [null, 1, 1, 2, 2, 3])),
        isPossible: (history) => canBe(history, { values: init, out: [] }, step),
      };
    }),
  ),
];

describe('linearizability with an unknown initial state or repeated deliveries', function () {
  this.timeout(0);
  for (const { model, draw, isPossible, options } of kinds) {
    it(`${model} with ${JSON.stringify(options)} agrees with brute force`, async () => {
      const tally = { right: 0, wrong: 0 };
      await fc.assert(
        fc.property(fc.integer(), (seed) => {
          const random = stream(seed, 'beginnings');
          const shape = {
            operations: 2 + random.below(5),
            processes: 1 + random.below(3),
            troubleOneIn: pick(random, [4, 1000]),
          };
          const keys = pick(random, [['x'], ['x', 'y']]);
          const history = smallHistory(random, shape, () => {
            const drawn = draw(random);
            return { ...drawn, op: { ...drawn.op, key: pick(random, keys) } };
          });
          const expected = keys.every((key) => isPossible(history.filter((op) => op.key === key)));
          tally[expected ? 'right' : 'wrong'] += 1;
          const checker = linearizable({ model, ...options });
          const { valid } = checker.check({ history, timeLimitMs: 60_000 }) as CheckResult;
          // A vacuous history is inconclusive.
          if (valid === 'unknown') assert.ok(expected);
          else assert.equal(valid, expected, `\n${formatHistory(history)}`);
        }),
        { numRuns: runs, endOnFailure: true },
      );
      assert.ok(tally.right > runs / 100 && tally.wrong > runs / 100, JSON.stringify(tally));
    });
  }
});
