import assert from 'node:assert/strict';
import { casRegister, check } from '../../src/index.ts';
import { registerHistory, type Shape } from '../support/generated.ts';

const mix = { read: 0.4, write: 0.4 } as const;

/** Each shape must take only a few search steps per operation, or the test never finishes. */
const shapes: readonly Omit<Shape, 'seed'>[] = [
  { ...mix, operations: 3000, clients: 5, values: 5 },
  { ...mix, operations: 3000, clients: 50, values: 5 },
  { ...mix, operations: 3000, clients: 5, values: 5, unknown: 0.04 },
  { ...mix, operations: 3000, clients: 10, values: 5, unknown: 0.1 },
  { ...mix, operations: 2000, clients: 50, values: 5, unknown: 0.04 },
  { ...mix, operations: 5000, clients: 50, values: 5, unknown: 0.04 },
  { ...mix, operations: 5000, clients: 100, values: 5, unknown: 0.2 },
  { ...mix, operations: 3000, clients: 10, values: 0, unknown: 0.04 },
  { ...mix, operations: 3000, clients: 5, values: 5, fresh: 0.1, staleAt: 0.8 },
  { ...mix, operations: 3000, clients: 10, values: 5, fresh: 0.2, staleAt: 0.8, unknown: 0.04 },
  { ...mix, operations: 3000, clients: 10, values: 0, staleAt: 0.5, unknown: 0.04 },
];

describe('long histories', () => {
  for (const shape of shapes) {
    it(JSON.stringify(shape), () => {
      const history = registerHistory({ ...shape, seed: 3 });
      const result = check(casRegister(0), history);
      assert.equal(result.verdict, shape.staleAt === undefined ? 'ok' : 'illegal');
    }).timeout(0);
  }
});
