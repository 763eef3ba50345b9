/**
 * The fast paths decide long histories of every collection type. `tools/large.ts` prints timings.
 */

import assert from 'node:assert/strict';
import {
  check,
  type Operation,
  type QueueInput,
  queue,
  type SetInput,
  type SetOutput,
  set,
  type TakeOutput,
} from '../../src/index.ts';
import { large } from '../oracle/large.ts';
import { random } from '../oracle/random.ts';

const operations = 6000 * Number(process.env['DISSENT_FUZZ'] ?? 1);

describe('the fast paths decide long histories', function () {
  // These tests are synchronous: a timeout could not interrupt them, only fail on a slow machine.
  this.timeout(0);

  for (const [name, make] of large) {
    it(`of a ${name}`, () => {
      const { model, valid, broken } = make(random(1), operations);
      const good = check(model, valid);
      assert.deepEqual([good.verdict, good.steps], ['ok', 0]);
      const { verdict, partitions } = check(model, broken);
      assert.equal(verdict, 'illegal');
      const [part] = partitions.filter((one) => one.verdict === 'illegal');
      assert.ok(part?.verdict === 'illegal');
      const { blocked, conflict, partialLinearizations } = part;
      const ordered = new Set(partialLinearizations[0]);
      const earlier = part.operations.filter((op) => op.return < blocked.return);
      assert.ok(!ordered.has(blocked) && earlier.every((op) => ordered.has(op)));
      // The other fast paths report only the blocked operation.
      assert.equal(conflict !== undefined, ['queue', 'stack', 'set that grows'].includes(name));
      if (conflict === undefined) return;
      assert.ok(conflict.length < 20, `${conflict.length} operations`);
      assert.equal(check(model, conflict, { ignoreHints: true }).verdict, 'illegal');
    });
  }

  it('with 150 000 operations on one element', () => {
    const many = 150_000;
    const adds = Array.from({ length: many }, (_, n): Operation<SetInput<number>, never> => {
      return {
        kind: 'completed',
        input: { kind: 'add', value: 1 },
        output: undefined,
        call: n,
        return: n,
      };
    });
    const read: Operation<SetInput<number>, SetOutput<number>> = {
      kind: 'completed',
      input: { kind: 'read' },
      output: { kind: 'elements', elements: [1] },
      call: many,
      return: many,
    };
    assert.equal(check(set<number>(), [...adds, read]).verdict, 'ok');
  });

  it('with a conflict that involves most operations', () => {
    const many = 130_000;
    const history: Operation<QueueInput<number>, TakeOutput<number>>[] = [];
    for (let n = 0; n < many; n += 1) {
      const input = { kind: 'enqueue', value: n } as const;
      history.push({ kind: 'completed', input, output: undefined, call: n, return: n });
      // One dequeue too few to empty the queue.
      if (n > 0) history.push({ kind: 'unknown', input: { kind: 'dequeue' }, call: many + n });
    }
    const time = 2 * many;
    const input = { kind: 'dequeue' } as const;
    history.push({ kind: 'completed', input, output: { kind: 'empty' }, call: time, return: time });
    assert.equal(check(queue<number>(), history).verdict, 'illegal');
  });
});
