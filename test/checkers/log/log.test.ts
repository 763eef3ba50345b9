import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { CheckResult } from '#checkers/checker';
import { incompleteLogs, type LogOptions, log } from '#checkers/log/log';
import { withReduction } from '#checkers/reduce';
import { parseHistory } from '#packages/core/history/index';
import type { History, Operation } from '#packages/core/history/operation';
import { type Random, stream } from '#packages/core/random/random';

type Line = Omit<Operation, 'index' | 'time'>;
type Message = readonly [offset: number, value: unknown];

const historyOf = (...lines: readonly (readonly Line[])[]): History =>
  lines.flat().map((line, index) => ({ ...line, index, time: index * 1e6 }));

const call = (line: Omit<Line, 'type'>, value: unknown, type: Line['type'] = 'ok'): Line[] => [
  { ...line, type: 'invoke' },
  { ...line, type, value },
];

const send = (value: string, offset: number) =>
  call({ process: 0, f: 'send', key: 'x', value }, [offset, value]);
const poll = (values: string, more: Partial<Line> = {}) =>
  call({ process: 1, f: 'poll', key: 'x', value: 0, ...more }, [...Array.from(values).entries()]);
const phase = (value: string): Line[] => [{ type: 'info', process: 'nemesis', f: 'phase', value }];
const final = { isFinal: true } as const;

/** In Jepsen's format. */
const assign = (process: number, more: Partial<Line> = {}) =>
  call({ process, f: 'assign', value: ['x', 'y'], ...more }, ['x', 'y']);
const consume = (process: number, got: Record<string, Message[]>, more: Partial<Line> = {}) =>
  call({ process, f: 'poll', value: [['poll']], ...more }, [['poll', got]]);
const produce = (messages: Record<string, Message>, type: Line['type'] = 'ok') =>
  call(
    { process: 9, f: 'txn', value: Object.entries(messages).map(([k, m]) => ['send', k, m[1]]) },
    Object.entries(messages).map(([key, message]) => ['send', key, message]),
    type,
  );

const check = (history: History, options: LogOptions = {}): CheckResult =>
  log(options).check({ history, timeLimitMs: 60_000 }) as CheckResult;

const outcome = (history: History, options?: LogOptions): unknown => {
  const { valid, anomalyCounts } = check(history, options);
  return valid === false ? anomalyCounts : valid;
};

const sent = [...send('a', 0), ...send('b', 1)];
const stale = { mayBeStale: true };

describe('log: stale polls and final polls', () => {
  it('accepts a stale poll only on request', () => {
    const history = historyOf(sent, poll('a'), poll('ab'));
    assert.deepEqual(outcome(history), { 'stale-poll': 1 });
    assert.equal(outcome(history, stale), true);
    assert.equal(outcome(history, { consistencyModels: ['sequential'] }), true);
    assert.deepEqual(outcome(history, { consistencyModels: ['linearizable'] }), {
      'stale-poll': 1,
    });
    assert.throws(() => log({ consistencyModels: ['hopeful'] }), /unknown consistency model/);
  });

  it('counts messages that were polled and then vanished as lost, not as stale polls', () => {
    const history = historyOf(sent, poll('ab'), poll(''), poll(''), phase('final'), poll(''));
    const { anomalyCounts, lost, checked, anomalies } = check(history);
    assert.deepEqual([anomalyCounts, lost, checked], [{ 'lost-write': 2 }, 2, 2]);
    assert.deepEqual(anomalies?.[0]?.lostBetweenMs, [1, 7]);
    assert.deepEqual(incompleteLogs(history, {}), ['x']);
  });

  it('dates a loss by a poll that contradicts it, and counts a reused offset once', () => {
    const reused = [send('c', 1), poll('ac'), poll('ac'), poll('ac', final)];
    const { anomalyCounts, anomalies } = check(historyOf(sent, poll('a'), ...reused), stale);
    assert.deepEqual(anomalies?.[0]?.lostBetweenMs, [3, 9]);
    assert.equal(Object(anomalyCounts)['inconsistent-offsets'], 1);
  });

  it('requires complete final polls where others may be stale', () => {
    const endingWith = (...lines: Line[][]) =>
      outcome(historyOf(sent, poll('ab'), ...lines), stale);
    assert.deepEqual(endingWith(poll('a', final)), { 'lost-write': 1 });
    assert.equal(endingWith(poll('a', final), poll('ab', final)), true);
    assert.deepEqual(endingWith(poll('a', final), poll('ab', { ...final, process: 2 })), {
      'stale-poll': 1,
    });
    assert.equal(endingWith(poll('a')), 'unknown');
    assert.equal(endingWith(phase('final'), poll('a')), 'unknown');
    assert.deepEqual(endingWith(phase('final'), phase('settled'), poll('a')), { 'lost-write': 1 });
    const nodes = [poll('ab', { node: 'n1' }), poll('a', { node: 'n2' })];
    assert.equal(endingWith(phase('final'), phase('settled'), ...nodes), 'unknown');
    assert.equal(endingWith(phase('final'), phase('sweep'), phase('end')), 'unknown');
  });

  it('names a message that consumers never polled', () => {
    const start = [assign(1), produce({ x: [0, 'pear'] })];
    const { valid, reason } = check(historyOf(...start, consume(1, { x: [] })));
    assert.equal(valid, 'unknown');
    assert.match(reason ?? '', /"pear" at offset 0 of x was never polled/);
    assert.deepEqual(outcome(historyOf(...start, consume(1, {}, final))), { 'lost-write': 1 });
  });

  it('expects earlier messages only of a final consumer that starts at the beginning', () => {
    const start = [assign(1), produce({ x: [0, 'a'] }), consume(1, { x: [[0, 'a']] })];
    const endingWith = (...lines: Line[][]) => outcome(historyOf(...start, ...lines));
    const group = assign(3, { f: 'subscribe' });
    const rewind = { seeksToBeginning: true } as const;
    assert.equal(endingWith(consume(1, {}, final)), true);
    assert.deepEqual(endingWith(assign(2), consume(2, {}, final)), { 'lost-write': 1 });
    assert.equal(endingWith(group, assign(2), consume(2, {}, final)), true);
    assert.deepEqual(endingWith(group, assign(2, rewind), consume(2, {}, final)), {
      'lost-write': 1,
    });
    assert.equal(endingWith(assign(1, rewind), consume(1, { x: [[0, 'a']] }, final)), true);
  });

  it("reads Jepsen's seek-to-beginning?", () => {
    const edn = ['invoke', 'ok']
      .map((type) => `{:process 1 :type :${type} :f :assign :value [4] :seek-to-beginning? true}`)
      .join('\n');
    assert.equal(parseHistory(edn, { format: 'edn' }).history[0]?.seeksToBeginning, true);
  });

  it('blames the lost message, not one whose poll the witness omits', async () => {
    const history = historyOf(
      assign(1),
      ...['apple', 'pear', 'plum'].map((value, offset) => produce({ x: [offset, value] })),
      consume(1, { x: [[0, 'apple']] }),
      consume(1, { x: [[2, 'plum']] }),
    );
    const { anomalies } = await withReduction(log()).check({ history, timeLimitMs: 60_000 });
    assert.match(anomalies?.[0]?.explanation ?? '', /^"pear"/);
  });
});

/** Transaction `i` sends `i` to log `i`, and polls the messages of the transactions in `reads`. */
interface Txn {
  readonly reads: readonly number[];
  readonly start: number;
  readonly end: number;
}

function randomTransactions(random: Random): Txn[] {
  const count = 2 + random.below(4);
  return Array.from({ length: count }, (_, i) => {
    const start = random.below(3) * 20 + i;
    const reads = [...Array(count).keys()].filter((one) => random.below(one === i ? 20 : 5) === 0);
    return { reads, start, end: start + 10 + random.below(4) * 20 };
  });
}

const transactionLines = (txns: readonly Txn[]): Line[] =>
  txns
    .flatMap(({ reads, start, end }, i) => {
      const got = Object.fromEntries(reads.map((one) => [one, [[0, one]]]));
      const [invoke, ok] = call({ process: i, f: 'txn', value: [['send', i, i], ['poll']] }, [
        ['send', i, [0, i]],
        ['poll', got],
      ]) as [Line, Line];
      return [[start, invoke] as const, [end, ok] as const];
    })
    .sort(([a], [b]) => a - b)
    .map(([, line]) => line);

/**
 * The oracle: tries every commit order that respects real time. A transaction may poll only what
 * committed before it.
 */
const hasCommitOrder = (txns: readonly Txn[], done: readonly number[] = []): boolean =>
  done.length === txns.length ||
  txns.some(
    ({ reads, start }, i) =>
      !done.includes(i) &&
      txns.every(({ end }, j) => done.includes(j) || (end > start && !reads.includes(j))) &&
      hasCommitOrder(txns, [...done, i]),
  );

describe('log: transactions', () => {
  it('reports a violation exactly when no commit order explains the polls', async () => {
    const names = new Set<string>();
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const txns = randomTransactions(stream(seed, 'log'));
        const { valid, anomalies = [] } = check(historyOf(transactionLines(txns)));
        assert.equal(valid !== false, hasCommitOrder(txns), JSON.stringify(txns));
        for (const { name } of anomalies) names.add(name);
      }),
      { numRuns: 2000, endOnFailure: true },
    );
    assert.deepEqual([...names].sort(), [
      'G1c',
      'G1c-realtime',
      'garbage-read',
      'precommitted-read',
    ]);
  });

  it('finds a torn transaction, and accepts one that committed or aborted whole', () => {
    const start = [assign(1), produce({ x: [0, 'a'], y: [0, 'b'] }, 'info')];
    const later = call({ process: 8, f: 'send', value: [['send', 'y', 'c']] }, [
      ['send', 'y', [1, 'c']],
    ]);
    const [a, b, c]: [Message, Message, Message] = [
      [0, 'a'],
      [0, 'b'],
      [1, 'c'],
    ];
    const torn = check(historyOf(...start, later, consume(1, { x: [a], y: [c] })));
    assert.deepEqual(torn['anomalyCounts'], { 'lost-write': 1 });
    assert.match(torn.anomalies?.[0]?.explanation ?? '', /is torn.*"b" at offset 0 of y/);
    assert.equal(outcome(historyOf(...start, later, consume(1, { x: [a], y: [b, c] }))), true);
    assert.equal(outcome(historyOf(...start, later, consume(1, { y: [c] }))), true);
    assert.deepEqual(
      outcome(historyOf(...start, consume(1, { x: [a] }, final), consume(1, {}, final))),
      {
        'lost-write': 1,
      },
    );
  });

  it('polls again if only the final polls show that a transaction committed', () => {
    const start = [produce({ x: [0, 'a'], y: [0, 'b'] }, 'info'), phase('final')];
    const once = [poll('', { key: 'y' }), poll('a')];
    assert.deepEqual(incompleteLogs(historyOf(...start, ...once), {}), ['y']);
    assert.equal(outcome(historyOf(...start, ...once)), 'unknown');
    assert.deepEqual(outcome(historyOf(...start, ...once, ...once)), { 'lost-write': 1 });
    assert.equal(outcome(historyOf(...start, ...once, poll('b', { key: 'y' }))), true);
  });

  it('does not call a message lost that an indeterminate transaction polled', () => {
    const history = historyOf(
      assign(1, { f: 'subscribe' }),
      assign(2, { f: 'subscribe' }),
      produce({ x: [0, 'a'] }),
      produce({ x: [1, 'b'] }),
      call({ process: 1, f: 'txn', value: [['poll']] }, [['poll', { x: [[0, 'a']] }]], 'info'),
      consume(2, { x: [[1, 'b']] }),
    );
    assert.equal(outcome(history), true);
  });
});

describe('log: operations that did not succeed', () => {
  const [a, b, c]: Message[] = [
    [0, 'a'],
    [1, 'b'],
    [2, 'c'],
  ];
  const abc = [...sent, ...send('c', 2)];
  const ending = (type, [invoke, completion]) => [invoke, { ...completion, type }];
  const blind = call({ process: 1, f: 'poll', value: [['poll']] }, [['poll']], 'info');
  const relay = (type, got, message) =>
    call(
      { process: 1, f: 'txn', value: [['poll'], ['send', 'y', message[1]]] },
      [
        ['poll', got],
        ['send', 'y', message],
      ],
      type,
    );

  it('advances the consumer of an indeterminate transaction once that is known to have committed', () => {
    const twice = [abc, relay('info', { x: [a] }, [0, 'p']), consume(1, { x: [a, b, c] })];
    assert.equal(outcome(historyOf(...twice)), true);
    assert.deepEqual(outcome(historyOf(...twice, consume(2, { y: [[0, 'p']] }))), {
      'nonmonotonic-poll': 1,
    });
  });

  it('lets a poll without a result advance its consumer', () => {
    const rest = consume(1, { x: [c] }, final);
    assert.equal(
      outcome(
        historyOf(abc, poll('abc', { process: 2 }), assign(1), consume(1, { x: [a] }), blind, rest),
      ),
      true,
    );
  });

  it('keeps the positions that an indeterminate assign leaves either way', () => {
    const all = consume(1, { x: [a, b, c] });
    const repeating = (lines) => outcome(historyOf(abc, assign(1), all, lines, all));
    assert.deepEqual(repeating(ending('info', assign(1))), { 'nonmonotonic-poll': 1 });
    assert.deepEqual(repeating(ending('fail', assign(1, { f: 'subscribe' }))), {
      'nonmonotonic-poll': 1,
    });
    assert.equal(repeating(ending('info', assign(1, { f: 'subscribe' }))), true);
    assert.equal(repeating(ending('info', assign(1, { seeksToBeginning: true }))), true);
  });

  it('does not pass exactly-once consumption without a transaction of a group', () => {
    assert.equal(
      outcome(historyOf(abc, consume(1, { x: [a, b, c] })), { exactlyOnce: true }),
      'unknown',
    );
  });
});
