/**
 * Compares per-name decomposition of a store with brute-force linearizability, on small random
 * histories.
 */

import assert from 'node:assert/strict';
import type { Model } from 'porcupine-ts';
import { linearizableModel } from '#checkers/linearizable/linearizable';
import type { StoreCommand } from '#checkers/linearizable/store-commands';
import type { Answer } from '#checkers/linearizable/store-fields';
import { applyCommand } from '#checkers/linearizable/store-tokens';
import { specification } from '../../packages/porcupine-ts/test/oracle/brute-force.ts';
import { shrunk } from '../../packages/porcupine-ts/test/oracle/campaign.ts';
import { generate, troubled } from '../../packages/porcupine-ts/test/oracle/generate.ts';
import { knownAgainstDefinition } from '../../packages/porcupine-ts/test/oracle/judge.ts';
import { type Random, random, seedOf } from '../../packages/porcupine-ts/test/oracle/random.ts';
import type { Subject } from '../../packages/porcupine-ts/test/oracle/subjects.ts';

/** DISSENT_FUZZ multiplies the number of histories. */
const runs = 500 * Number(process.env['DISSENT_FUZZ'] ?? 1);
const seed = Number(process.env['DISSENT_SEED'] ?? 1);

const names = ['a', 'b'];

/** Micro-operation mixes, by data type. */
const steps = {
  lists: ['r', 'append', 'append', 'add'],
  values: ['r', 'w', 'w', 'append'],
  numbers: ['add', 'add', 'at-least', 'r'],
} as const;

/** Command mixes, one per test. */
const kinds: readonly (readonly string[])[] = [
  ['read', 'append', 'lists', 'read-many', 'add'],
  ['read', 'append', 'dequeue', 'read'],
  ['read', 'write', 'cas', 'read-many', 'values'],
  ['add', 'read', 'numbers', 'read-many'],
  ['insert', 'remove', 'read'],
  ['acquire', 'release', 'read'],
  ['acquire', 'acquire', 'release', 'read-many'],
  ['decide', 'read', 'write'],
  ['read', 'append', 'dequeue', 'lists', 'add', 'write', 'numbers', 'read-many'],
];

const element = (dice: Random, n: number): unknown => dice.pick([n, n, 1, 2, 0, [1]]);

function step(dice: Random, n: number, f: string): readonly unknown[] {
  const name = dice.pick(names);
  if (f === 'r') return [f, name, null];
  if (f === 'add' || f === 'at-least') return [f, name, dice.below(4) - 1];
  return [f, name, element(dice, n)];
}

function draw(dice: Random, n: number, some: readonly string[]): StoreCommand {
  const f = dice.pick(some);
  const name = dice.pick(names);
  if (f in steps) {
    const count = 1 + dice.below(3);
    const of = steps[f as keyof typeof steps];
    return { f: 'txn', steps: Array.from({ length: count }, () => step(dice, n, dice.pick(of))) };
  }
  if (f === 'read-many') return { f, names: [name, dice.pick(names)] };
  if (f === 'cas') return { f, name, from: dice.pick([null, 1, 2, n - 1]), to: element(dice, n) };
  if (f === 'dequeue') return { f, name, count: 1 + dice.below(2) };
  if (f === 'release') return { f, name, token: 1 + dice.below(3) };
  if (f === 'add') return { f, name, delta: dice.below(4) - 1 };
  return f === 'read' || f === 'acquire' ? { f, name } : { f, name, value: element(dice, n) };
}

const model = linearizableModel('store').create(undefined).model as Model<
  string,
  StoreCommand,
  Answer
>;

/** Unknown tokens get their lowest value. The lock `b` skips the token 1. */
function answer(state: string, command: StoreCommand): Answer {
  const values = JSON.parse(state, (_, value) =>
    value?.['unknown token'] ? [value['unknown token'].lowest, true] : value,
  );
  const output = command.f === 'acquire' ? { answer: command.name === 'b' ? 2 : 1 } : undefined;
  return { answer: applyCommand(values, command, output).answer };
}

const subject = (some: readonly string[]): Subject<string, string, StoreCommand, Answer> => ({
  name: some.join(),
  model,
  whole: specification(model),
  input: (dice, n) => draw(dice, n, some),
  answer,
  // The command's result in a random other state.
  anyAnswer(dice, command) {
    let state = model.init();
    for (let left = dice.below(4); left > 0; left -= 1) {
      const after = model.step(state, draw(dice, dice.below(6), some), undefined);
      if (typeof after === 'string') state = after;
    }
    return answer(state, command);
  },
});

describe('a store decomposed by name', function () {
  // The tests are synchronous, so a timeout could not interrupt them and would only fail slow
  // machines.
  this.timeout(0);

  for (const some of kinds) {
    it(`agrees with brute force: ${some.join(', ')}`, () => {
      const about = subject(some);
      const compare = (
        history: Parameters<typeof knownAgainstDefinition<string, string, StoreCommand, Answer>>[1],
      ) => knownAgainstDefinition(about, history);
      const counts = { ok: 0, illegal: 0, unsuited: 0 };
      for (let n = 0; n < runs; n += 1) {
        const dice = random(seedOf(seed, n));
        const history = generate(about, dice, troubled(dice));
        try {
          for (const verdict of compare(history)) counts[verdict] += 1;
        } catch (error) {
          const smallest = JSON.stringify(shrunk(compare, history));
          throw new Error(`seed ${seed}, history ${n}: ${smallest}`, { cause: error });
        }
      }
      assert.ok(Math.min(counts.ok, counts.illegal) > runs / 20, JSON.stringify(counts));
      assert.ok(counts.unsuited < runs / 20, JSON.stringify(counts));
    });
  }
});
