import assert from 'node:assert/strict';
import type { CheckResult } from '#checkers/checker';
import { linearizable } from '#checkers/linearizable/linearizable';
import type { Operation } from '#packages/core/history/operation';

/** Advances `performance.now()` by 1 ms per call. */
function withSlowClock<T>(use: () => T): T {
  const now = performance.now.bind(performance);
  let nowMs = 0;
  performance.now = () => (nowMs += 1);
  try {
    return use();
  } finally {
    performance.now = now;
  }
}

describe('explaining a violation', () => {
  it('can time out at any point without turning the violation into a pass', () => {
    const one = (process: number, f: string, value: unknown, answer: unknown): Operation[] =>
      (['invoke', 'ok'] as const).map((type, i) => ({
        index: 2 * process + i,
        time: 2 * process + i,
        type,
        process,
        f,
        value: type === 'ok' ? answer : value,
      }));
    const history = [
      ...one(0, 'write', 1, 1),
      ...one(1, 'write', 2, 2),
      ...one(2, 'read', null, 1),
    ];
    const verdicts = Array.from({ length: 300 }, (_, i) =>
      withSlowClock(
        () =>
          linearizable({ model: 'register' }).check({ history, timeLimitMs: 1 + i }) as CheckResult,
      ),
    );
    assert.ok(verdicts.every(({ valid }) => valid !== true));
    assert.ok(verdicts.some(({ valid }) => valid === false));
  });
});
