import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { CheckResult } from '#checkers/checker';
import { setSessions } from '#checkers/set-sessions';
import type { Operation } from '#packages/core/history/operation';

const element = fc.nat(2);
const step = fc.record({
  process: fc.nat(1),
  key: fc.constantFrom('x', 'y'),
  type: fc.constantFrom<Operation['type']>('ok', 'ok', 'ok', 'fail'),
  value: fc.oneof(element, fc.uniqueArray(element)),
});

describe('session guarantees of sets', () => {
  it('reports a read exactly if it lacks what an earlier operation of its session showed', async () => {
    const names = new Set<string>();
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 8 }), (steps) => {
        const history = steps.flatMap((one, i): Operation[] => {
          const op = { ...one, time: i, f: Array.isArray(one.value) ? 'read' : 'add' };
          return [
            { ...op, index: 2 * i, type: 'invoke' },
            { ...op, index: 2 * i + 1 },
          ];
        });
        const done = steps.filter(({ type }) => type === 'ok');
        const isWrong = done.some(({ process, key, value: read }, i) =>
          done
            .slice(0, i)
            .some(
              (earlier) =>
                Array.isArray(read) &&
                earlier.process === process &&
                earlier.key === key &&
                [earlier.value].flat().some((one) => !read.includes(one)),
            ),
        );
        const result = setSessions().check({ history, timeLimitMs: 60_000 }) as CheckResult;
        assert.equal(result.valid === false, isWrong);
        for (const { name } of result.anomalies ?? []) names.add(name);
      }),
      { numRuns: 500 },
    );
    assert.deepEqual([...names].sort(), ['nonmonotonic-read', 'read-your-writes']);
  });
});
