/** Checks by brute force that the set of operations blamed for a violation is minimal. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { casRegister, check, type Operation } from 'porcupine-ts';
import { culprits } from '#checkers/linearizable/culprits';

type Interval = Operation<unknown, unknown>;

const model = casRegister<unknown>(0) as Parameters<typeof culprits>[0];

const isLinearizable = (operations: readonly Interval[]): boolean =>
  check(model, operations).verdict === 'ok';

/** The fewest operations whose removal makes the history linearizable, capped at 4. */
function fewest(operations: readonly Interval[], removed = 0): number {
  if (isLinearizable(operations)) return removed;
  if (removed === 3) return 4;
  return Math.min(
    ...operations
      .filter(({ kind }) => kind === 'completed')
      .map((one) =>
        fewest(
          operations.filter((op) => op !== one),
          removed + 1,
        ),
      ),
  );
}

const action = fc.oneof(
  fc.record({ kind: fc.constant('read'), value: fc.nat(2) }),
  fc.record({ kind: fc.constant('write'), value: fc.nat(2) }),
);

/** Up to six intervals that may overlap. */
const histories = fc
  .array(fc.tuple(action, fc.nat(12), fc.integer({ min: 1, max: 6 })), {
    minLength: 1,
    maxLength: 6,
  })
  .map((all) =>
    all.map(([{ kind, value }, call, length], id): Interval => {
      const isRead = kind === 'read';
      return {
        kind: 'completed',
        id,
        input: isRead ? { kind } : { kind, value },
        output: isRead ? { kind: 'value', value } : undefined,
        call,
        return: call + length,
      };
    }),
  );

describe('the blamed operations', () => {
  it('are a minimum set whose removal makes the history linearizable', async () => {
    await fc.assert(
      fc.property(histories, (operations) => {
        if (isLinearizable(operations)) return;
        const found = culprits(model, operations, operations, { timeLimitMs: 20_000 });
        const least = fewest(operations);
        if (found?.isAll !== true) {
          assert.equal(least, 4);
          return;
        }
        const rest = operations.filter((op) => !found.operations.includes(op));
        assert.ok(isLinearizable(rest));
        assert.equal(found.operations.length, least);
      }),
      { numRuns: 300 },
    );
  });
});
