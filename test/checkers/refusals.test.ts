import assert from 'node:assert/strict';
import { refusals } from '#checkers/refusals';
import type { History, Operation } from '#packages/core/history/operation';

type Line = readonly [process: number, type: Operation['type'], f: string, value: unknown];

const history = (lines: readonly Line[], key?: string): History =>
  lines.map(([process, type, f, value], index) => ({
    index,
    time: index * 1e6,
    type,
    process,
    f,
    value,
    ...(key === undefined ? {} : { key }),
    ...(type === 'fail' ? { error: 'precondition: no' } : {}),
  }));

async function verdictOf(lines: readonly Line[]) {
  const result = await refusals().check({ history: history(lines), timeLimitMs: 1000 });
  return [result.valid, ...(result.anomalies ?? []).map(({ name }) => name)];
}

const done = (process: number, f: string, value: unknown, answer = value): Line[] => [
  [process, 'invoke', f, value],
  [process, 'ok', f, answer],
];

const refused = (process: number, f: string, value: unknown): Line[] => [
  [process, 'invoke', f, value],
  [process, 'fail', f, value],
];

describe('the checker of failed preconditions', () => {
  it('a cas must not fail if the register certainly held the expected value', async () => {
    const swap = refused(2, 'cas', [3, 4]);
    assert.deepEqual(await verdictOf([...done(1, 'write', 3), ...swap]), [false, 'refused-swap']);
    assert.deepEqual(await verdictOf([...done(1, 'write', 5), ...swap]), [true]);
    assert.deepEqual(
      await verdictOf([...done(1, 'cas', [1, 3]), ...swap, ...done(1, 'write', 5)]),
      [false, 'refused-swap'],
    );
    // The initial value is unknown.
    assert.deepEqual(await verdictOf(swap), [true]);
  });

  it('a cas on the initial value must not fail unless a write may precede it', async () => {
    const check = async (lines: readonly Line[]) => {
      const checker = refusals({ initial: null });
      return (await checker.check({ history: history(lines), timeLimitMs: 1000 })).valid;
    };
    const swap = refused(2, 'cas', [null, 4]);
    assert.equal(await check(swap), false);
    assert.equal(await check([...refused(1, 'read', null), ...swap]), false);
    assert.equal(await check(refused(2, 'cas', [0, 4])), true);
    assert.equal(await check([[1, 'invoke', 'write', 5], ...swap]), true);
    assert.equal(await check([...done(1, 'write', 5), ...swap]), true);
  });

  it('0 is distinct from null', async () => {
    assert.deepEqual(await verdictOf([...done(1, 'write', 0), ...refused(2, 'cas', [0, 1])]), [
      false,
      'refused-swap',
    ]);
    assert.deepEqual(await verdictOf([...done(1, 'write', 0), ...refused(2, 'cas', [null, 1])]), [
      true,
    ]);
  });

  it('a cas may fail if another write may have intervened', async () => {
    const [invocation, answer] = refused(2, 'cas', [3, 4]) as [Line, Line];
    const first = done(1, 'write', 3);
    const rows: readonly (readonly Line[])[] = [
      // Another write is concurrent with the expected one.
      [[5, 'invoke', 'write', 7], ...first, [5, 'ok', 'write', 7], invocation, answer],
      // Another write is indeterminate or pending.
      [[5, 'invoke', 'write', 7], ...first, [5, 'info', 'write', 7], invocation, answer],
      [[5, 'invoke', 'write', 7], ...first, invocation, answer],
      // Another write is concurrent with the cas.
      [...first, invocation, [5, 'invoke', 'write', 7], answer, [5, 'ok', 'write', 7]],
      // The expected write had not completed when the cas was invoked.
      [[1, 'invoke', 'write', 3], invocation, [1, 'ok', 'write', 3], answer],
    ];
    for (const row of rows) assert.deepEqual(await verdictOf(row), [true], JSON.stringify(row));
    // Neither an earlier write nor a failed one explains the failure.
    const harmless: readonly (readonly Line[])[] = [
      [...done(5, 'write', 7), ...first, invocation, answer],
      [...first, ...refused(5, 'cas', [9, 7]), invocation, answer],
    ];
    for (const row of harmless) assert.equal((await verdictOf(row))[0], false, JSON.stringify(row));
  });

  it('an acquire must not fail if the lock is certainly free', async () => {
    const [invocation, answer] = refused(2, 'acquire', null) as [Line, Line];
    const acquired = done(1, 'acquire', null, 1 as never);
    const released = done(1, 'release', 1, true as never);
    assert.deepEqual(await verdictOf([invocation, answer]), [false, 'refused-acquire']);
    assert.deepEqual(await verdictOf([...acquired, ...released, invocation, answer]), [
      false,
      'refused-acquire',
    ]);
    const rows: readonly (readonly Line[])[] = [
      [...acquired, invocation, answer],
      [...acquired, invocation, ...released, answer],
      // The release was rejected.
      [...acquired, ...done(1, 'release', 1, false as never), invocation, answer],
      [...acquired, [1, 'invoke', 'release', 1], [1, 'info', 'release', 1], invocation, answer],
      // Another process may hold the lock.
      [...acquired, ...released, [5, 'invoke', 'acquire', null], invocation, answer],
      [
        [5, 'invoke', 'acquire', null],
        [5, 'info', 'acquire', null],
        ...acquired,
        ...released,
        invocation,
        answer,
      ],
    ];
    for (const row of rows) assert.deepEqual(await verdictOf(row), [true], JSON.stringify(row));
  });

  it('other errors are ignored', async () => {
    const lines = history([...done(1, 'write', 3), ...refused(2, 'cas', [3, 4])]).map((op) =>
      op.type === 'fail' ? { ...op, error: 'no-leader' } : op,
    );
    const { valid } = await refusals().check({ history: lines, timeLimitMs: 1000 });
    assert.equal(valid, true);
  });
});
