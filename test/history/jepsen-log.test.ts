import assert from 'node:assert/strict';
import { BadInput } from '#packages/core/errors';
import { parseHistory } from '#packages/core/history/index';

const parse = (text: string, independent = false) =>
  parseHistory(text, { format: 'jepsen-log', file: 'h.log', independent });

describe("Jepsen's text log", () => {
  it('reads operations and skips everything else', () => {
    const read = parse(`INFO  jepsen.core - Everything is ready
INFO  jepsen.util - 1   :invoke :cas    [1 2]
WARN  jepsen.util - something happened
INFO  jepsen.util - 1   :info   :cas    :timed-out
INFO  jepsen.util - :nemesis :info :start "Cut off {:n1 #{:n2}}"
2019-01-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 2] jepsen.util: 2\t:fail\t:cas\t[1 2]\t:did-not-succeed
INFO  jepsen.util - 3 :fail :read nil java.net.SocketTimeoutException: Read timed out
INFO  jepsen.util - 4 :ok :read nil
`);
    assert.deepEqual(read.history, [
      { index: 0, time: 0, type: 'invoke', process: 1, f: 'cas', value: [1, 2] },
      { index: 1, time: 1, type: 'info', process: 1, f: 'cas', error: 'timed-out' },
      {
        index: 2,
        time: 2,
        type: 'info',
        process: 'nemesis',
        f: 'start',
        value: '"Cut off {:n1 #{:n2}}"',
      },
      {
        index: 3,
        time: 3,
        type: 'fail',
        process: 2,
        f: 'cas',
        value: [1, 2],
        error: 'did-not-succeed',
      },
      {
        index: 4,
        time: 4,
        type: 'fail',
        process: 3,
        f: 'read',
        value: null,
        error: 'java.net.SocketTimeoutException: Read timed out',
      },
      { index: 5, time: 5, type: 'ok', process: 4, f: 'read', value: null },
    ]);
    assert.deepEqual(read.lines, [2, 4, 5, 6, 7, 8]);
  });

  it('reads jepsen.print lines, errors on ok operations, and history.txt', () => {
    const read = parse(
      [
        '2026-02-03 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.print: 0\t:ok\t:write\t1\t[:retried 2]',
        '-3\t:invoke\t:read\tnil',
        ':nemesis\t:info\t[:partition :start]\t"n 1"',
        ' \tat java.lang.Thread.run 0\t:ok',
        '7\t:fail\t:cas\t[1 2]\tjava.io.IOException: gone',
      ].join('\r\n'),
    );
    assert.deepEqual(
      read.history.map(({ process, type, f, value, error }) => [process, type, f, value, error]),
      [
        [0, 'ok', 'write', 1, '["retried",2]'],
        [1, 'invoke', 'read', null, undefined],
        ['nemesis', 'info', '[:partition :start]', '"n 1"', undefined],
        [7, 'fail', 'cas', [1, 2], 'java.io.IOException: gone'],
      ],
    );
  });

  it('splits tuples with the independent option', () => {
    const [op] = parse('INFO jepsen.util - 0 :ok :cas [5 [1 2]]', true).history;
    assert.deepEqual([op?.key, op?.value], [5, [1, 2]]);
  });

  it('rejects malformed operations and unrelated logs', () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      ['INFO jepsen.util - 0 :done :read 1', /^h\.log:1: unknown type "done"/],
      ['\nINFO jepsen.util - 0 :ok :read [1', /^h\.log:2: not a value: "\[1"/],
      ['systemd started\nsystemd stopped\n', /^h\.log:2: no operation in 2 lines/],
    ];
    for (const [text, message] of cases) {
      assert.throws(
        () => parse(text),
        (error: unknown) => error instanceof BadInput && message.test(error.message),
      );
    }
  });
});
