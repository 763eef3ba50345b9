import assert from 'node:assert/strict';
import type { Checker } from '#checkers/checker';
import { counter } from '#checkers/counter';
import { lock } from '#checkers/lock';
import { setFull } from '#checkers/set-full';
import { totalQueue } from '#checkers/total-queue';
import { uniqueIds } from '#checkers/unique-ids';
import type { History, Operation } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import { checkerFor } from '#src/check/models';
import { subjects } from './kinds.ts';
import { large, simulated } from './simulate.ts';

/**
 * Parses lines such as `0 add 3` or `1 ok [3]`: process, function or outcome, value. Events are 1
 * ms apart.
 */
function historyOf(text: string): History {
  const open = new Map<number, string>();
  return text
    .trim()
    .split('\n')
    .map((line, index): Operation => {
      const [who = '', word = '', argument] = line.trim().split(' ');
      const process = Number(who);
      const isEnd = word === 'ok' || word === 'fail' || word === 'info';
      const value: unknown = argument === undefined ? null : JSON.parse(argument);
      const f = isEnd ? (open.get(process) ?? '') : word;
      if (!isEnd) open.set(process, word);
      return { index, time: index * 1e6, type: isEnd ? word : 'invoke', process, f, value };
    });
}

async function check(checker: Checker, text: string) {
  const result = await checker.check({ history: historyOf(text), timeLimitMs: 10_000 });
  const { valid, reason, anomalies = [], ...details } = result;
  return { valid, reason, names: anomalies.map(({ name }) => name), anomalies, details };
}

describe('the set-full checker', () => {
  it('reports element counts and visibility latency', async () => {
    const { valid, names, details } = await check(
      setFull(),
      '0 add 1\n0 ok 1\n1 read\n1 ok []\n1 read\n1 ok [1]\n0 add 2\n0 info 2\n1 read\n1 ok [1,2]\n2 add 3\n2 ok 3',
    );
    assert.equal(valid, false);
    assert.deepEqual(names, ['stale']);
    assert.deepEqual(
      { ...details, lostLatencyMs: undefined },
      {
        checkedOperations: 6,
        objects: 1,
        objectsDecided: 1,
        attempted: 3,
        acknowledged: 2,
        stable: 2,
        stale: 1,
        lost: 0,
        neverRead: 1,
        recovered: 1,
        duplicated: 0,
        unexpected: 0,
        // Element 1 was known at 1 ms, and a read that began at 2 ms missed it.
        stableLatencyMs: { p0: 0, p50: 0, p95: 1, p99: 1, p100: 1 },
        lostLatencyMs: undefined,
      },
    );
  });

  it('explains a lost element with its operations', async () => {
    const { anomalies, details } = await check(
      setFull(),
      '0 add 7\n0 ok 7\n1 read\n1 ok [7]\n1 read\n1 ok []\n0 read\n0 ok []',
    );
    assert.deepEqual(
      anomalies.map(({ name, explanation }) => `${name}: ${explanation}`),
      [
        [
          'lost: Element 7 is lost: it was there at 1.000 ms at the latest, and a read that began afterwards, at 6.000 ms, does not contain it. No later read contains it either.',
          '  add 7 by process 0, from 0.000 ms to 1.000 ms',
          '  read → [7] by process 1, from 2.000 ms to 3.000 ms',
          '  read → [] by process 0, from 6.000 ms to 7.000 ms',
        ].join('\n'),
      ],
    );
    assert.deepEqual(
      anomalies[0]?.operations.map(({ index }) => index),
      [0, 1, 2, 3, 6, 7],
    );
    assert.deepEqual(details['lostLatencyMs'], { p0: 1, p50: 1, p95: 1, p99: 1, p100: 1 });
  });

  it('an element may be missed while it is being added, and a stale read may be allowed', async () => {
    const overlapping = '0 add 1\n1 read\n1 ok []\n0 ok 1\n1 read\n1 ok [1]';
    assert.equal((await check(setFull(), overlapping)).valid, true);
    const stale = '0 add 1\n0 ok 1\n1 read\n1 ok []\n1 read\n1 ok [1]';
    assert.equal((await check(setFull(), stale)).valid, false);
    const allowed = await check(setFull({ mayBeStale: true }), stale);
    assert.deepEqual([allowed.valid, allowed.details['stale']], [true, 1]);
  });

  it('rejects a read of a failed add, but not of an indeterminate one', async () => {
    const { names } = await check(setFull(), '0 add 1\n0 fail 1\n1 read\n1 ok [1]');
    assert.deepEqual(names, ['unexpected']);
    assert.equal((await check(setFull(), '0 add 1\n0 info 1\n1 read\n1 ok [1]')).valid, true);
  });

  it('is inconclusive without reads', async () => {
    const { valid, reason } = await check(setFull(), '0 add 1\n0 ok 1');
    assert.equal(valid, 'unknown');
    assert.match(reason ?? '', /no successful read began after/);
  });
});

describe('the counter checker', () => {
  it('tolerates rounding beyond 2^53, but not large errors', async () => {
    const big = 2 ** 53;
    const sum = (observed: number) =>
      check(
        counter(),
        `0 add ${big}\n1 add 1\n1 ok\n1 add 1\n1 ok\n0 ok\n1 read\n1 ok ${observed}`,
      );
    assert.equal((await sum(big + 2)).valid, true);
    assert.equal((await sum(big * 2)).valid, false);
  });

  it('excludes failed adds, and widens the bounds for indeterminate ones', async () => {
    const text = '0 add 5\n0 ok 5\n1 add -2\n1 info -2\n2 add 9\n2 fail 9\n3 read\n3 ok ';
    for (const [observed, valid] of [
      [5, true],
      [3, true],
      [2, false],
      [6, false],
      [12, false],
    ] as const) {
      assert.equal((await check(counter(), text + observed)).valid, valid, `${observed}`);
    }
  });

  it('sums of fractions may be rounded', async () => {
    const adds = Array.from({ length: 10 }, () => '0 add 0.1\n0 ok 0.1').join('\n');
    assert.equal((await check(counter(), `${adds}\n0 read\n0 ok 1`)).valid, true);
    assert.equal((await check(counter(), `${adds}\n0 read\n0 ok 1.01`)).valid, false);
  });

  it('begins at its initial value', async () => {
    const model = checkerFor({ model: 'counter-bounds', init: 40 });
    assert.equal((await check(model, '0 add 2\n0 ok 2\n0 read\n0 ok 42')).valid, true);
  });
});

describe('the total-queue checker', () => {
  it('an indeterminate dequeue accounts for one missing value', async () => {
    const text = '0 enqueue 1\n0 ok 1\n0 enqueue 2\n0 ok 2\n1 dequeue\n1 info\n2 drain\n2 ok ';
    const one = await check(totalQueue(), `${text}[2]`);
    assert.deepEqual([one.valid, one.details['unaccounted']], [true, 1]);
    const two = await check(totalQueue(), `${text}[]`);
    assert.deepEqual([two.valid, two.details['lost'], two.names], [false, 1, ['lost']]);
  });

  it('a short batch implies that the queue is empty', async () => {
    const put = '0 enqueue 1\n0 ok 1\n0 enqueue 2\n0 ok 2\n0 enqueue 3\n0 ok 3\n';
    const all = await check(totalQueue(), `${put}1 take 2\n1 ok [1,2]\n1 take 2\n1 ok [3]`);
    assert.deepEqual([all.valid, all.details['dequeued']], [true, 3]);
    const full = await check(totalQueue(), `${put}1 take 2\n1 ok [2,3]`);
    assert.deepEqual([full.valid, full.details['remaining']], ['unknown', 1]);
    const less = await check(totalQueue(), `${put}1 take 3\n1 ok [2,3]`);
    assert.deepEqual(less.names, ['lost']);
    const twice = await check(totalQueue(), `${put}1 take 2\n1 ok [1,2]\n2 drain\n2 ok [2,3]`);
    assert.deepEqual(twice.names, ['duplicated']);
    // An indeterminate take of two accounts for at most two values.
    const unknown = `${put}1 take 2\n1 info\n2 drain\n2 ok `;
    assert.equal((await check(totalQueue(), `${unknown}[3]`)).valid, true);
    assert.equal((await check(totalQueue(), `${unknown}[]`)).valid, false);
  });

  it('is inconclusive without a drain', async () => {
    const { valid, reason } = await check(totalQueue(), '0 enqueue 1\n0 ok 1');
    assert.equal(valid, 'unknown');
    assert.match(reason ?? '', /1 values were enqueued but never dequeued/);
  });

  it('a value may be dequeued as often as it was enqueued', async () => {
    const twice =
      '0 enqueue 1\n0 ok 1\n0 enqueue 1\n0 ok 1\n0 dequeue\n0 ok 1\n0 dequeue\n0 ok 1\n';
    assert.equal((await check(totalQueue(), twice)).valid, true);
    const thrice = await check(totalQueue(), `${twice}0 dequeue\n0 ok 1`);
    assert.deepEqual(thrice.names, ['duplicated']);
  });

  it('a value must not be dequeued before its enqueue', async () => {
    const { names } = await check(
      totalQueue(),
      '0 dequeue\n0 ok 1\n1 enqueue 1\n1 ok 1\n1 drain\n1 ok []',
    );
    assert.deepEqual(names, ['unexpected']);
  });
});

describe('the lock checker', () => {
  const rows: readonly (readonly [string, boolean, readonly string[]])[] = [
    ['0 acquire\n0 ok 1\n0 release 1\n0 ok true\n1 acquire\n1 ok 2', true, []],
    // The release may have happened before the second grant.
    ['0 acquire\n0 ok 1\n0 release 1\n0 info\n1 acquire\n1 ok 2', true, []],
    ['0 acquire\n0 ok 1\n1 acquire\n1 ok 2', false, ['two-holders']],
    ['0 acquire\n0 ok 1\n1 acquire\n1 ok 2\n0 release 1\n0 ok true', false, ['two-holders']],
    ['0 acquire\n0 ok 1\n1 acquire\n1 ok 1', false, ['duplicate-token']],
    [
      '0 acquire\n0 ok 2\n0 release 2\n0 ok true\n1 acquire\n1 ok 1\n1 release 1\n1 ok true',
      false,
      ['token-order'],
    ],
    // The higher token was released before the second acquire, so the holds do not overlap.
    ['0 acquire\n0 ok 2\n0 release 2\n0 ok true\n1 acquire\n1 ok 1', false, ['token-order']],
    // Only the release reveals that process 1 got token 1.
    ['0 acquire\n0 ok 2\n1 acquire\n1 info\n0 release 1\n0 ok true', false, ['token-order']],
    // Only the release reveals token 2, and process 0 never released token 1.
    ['0 acquire\n0 ok 1\n1 acquire\n1 info\n2 release 2\n2 ok true', false, ['two-holders']],
    ['0 acquire\n0 ok 1\n0 release 1\n0 ok false', false, ['refused-release']],
    ['0 release 4\n0 ok true', false, ['release-without-hold']],
    ['0 acquire\n0 info\n0 release 4\n0 ok true', true, []],
    // Process 2's release succeeds, so process 1's cannot have taken effect earlier.
    [
      '0 acquire\n0 ok 1\n1 release 1\n1 info\n0 release 1\n0 ok false\n2 release 1\n2 ok true',
      false,
      ['refused-release'],
    ],
    // Token 3 precedes token 4, whose release completed before the second acquire.
    [
      '0 acquire\n0 info\n1 release 4\n2 release 3\n1 ok true\n3 acquire\n3 info\n2 ok true',
      false,
      ['release-without-hold'],
    ],
    // An acquire yields at most one token.
    [
      '0 acquire\n0 info\n1 release 4\n1 ok true\n1 release 5\n1 ok true',
      false,
      ['release-without-hold'],
    ],
    [
      '0 acquire\n0 info\n2 acquire\n2 info\n1 release 4\n1 ok true\n1 release 5\n1 ok true',
      true,
      [],
    ],
  ];

  it('enforces mutual exclusion and increasing fencing tokens', async () => {
    for (const [text, isValid, names] of rows) {
      const { valid, names: found, anomalies } = await check(lock(), text);
      // A history without a successful acquire is inconclusive.
      assert.deepEqual([valid !== false, found], [isValid, names], text);
      for (const { name, operations } of anomalies) {
        const alone = await lock().check({ history: operations, timeLimitMs: 10_000 });
        assert.deepEqual(
          alone.anomalies?.map((one) => one.name),
          [name],
          text,
        );
      }
    }
  });
});

describe('the unique-ids checker', () => {
  it('distinguishes IDs by type and ignores field order', async () => {
    const { valid, details } = await check(
      uniqueIds(),
      '0 generate\n0 ok 1\n0 generate\n0 ok "1"\n0 generate\n0 ok [1]\n0 generate\n0 info',
    );
    assert.deepEqual([valid, details['distinct'], details['attempted']], [true, 3, 4]);
    const again = '0 generate\n0 ok {"a":1,"b":2}\n1 generate\n1 ok {"b":2,"a":1}';
    assert.deepEqual((await check(uniqueIds(), again)).names, ['duplicate-id']);
  });

  it('does not count responses without a value as duplicates', async () => {
    const history = historyOf('0 generate\n0 ok 1\n0 generate\n0 ok\n0 generate\n0 ok').map(
      ({ value, ...op }) => (value === null ? op : { ...op, value }),
    );
    const result = await uniqueIds().check({ history, timeLimitMs: 1000 });
    assert.deepEqual([result.valid, result['acknowledged']], ['unknown', 1]);
  });
});

describe('limits and input validation of object checkers', () => {
  for (const subject of subjects) {
    const history = simulated(stream(1, 'budget'), subject, large(2000));

    it(`${subject.name}: is inconclusive at the time or memory limit, and reports its progress`, async () => {
      const late = await subject.checker.check({ history, timeLimitMs: 1e-9 });
      assert.equal(late.valid, 'unknown');
      assert.match(late.reason ?? '', /0 of \d+ objects were checked, with 0 of \d+ operations/);
      const checkers = {
        'set-full': setFull,
        counter,
        'total-queue': totalQueue,
        lock,
        'unique-ids': uniqueIds,
      };
      const make = checkers[subject.name as keyof typeof checkers];
      const tight = await make({ memoryLimitBytes: 1000 }).check({ history, timeLimitMs: 1000 });
      assert.equal(tight.valid, 'unknown');
      assert.match(tight.reason ?? '', /memory limit.*--max-old-space-size/);
    });

    it(`${subject.name}: rejects an unsupported operation`, async () => {
      await assert.rejects(
        async () => subject.checker.check({ history: historyOf('0 jump 1'), timeLimitMs: 1000 }),
        /operation 0: jump.*Allowed: /,
      );
    });
  }

  it('models are found by name and reject invalid initial values', () => {
    for (const model of ['set-full', 'total-queue', 'lock', 'unique-ids', 'counter-bounds']) {
      assert.equal(checkerFor({ model }).name, model);
    }
    assert.throws(() => checkerFor({ model: 'lock', init: 'x' }), /Allowed: a token/);
    assert.throws(() => checkerFor({ model: 'counter-bounds', init: 'x' }), /Allowed: a number/);
  });
});
