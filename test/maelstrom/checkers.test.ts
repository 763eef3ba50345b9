/** Tests the checkers against brute-force oracles on random histories, and on known anomalies. */

import assert from 'node:assert/strict';
import type { Checker } from '#checkers/checker';
import type { History } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { type Random, stream } from '#packages/core/random/random';
import { reasonWithCulprit } from '#reports/verdict/culprit';
import { availability } from '#src/maelstrom/checkers/availability';
import { echo } from '#src/maelstrom/checkers/echo';
import { eventualCounter } from '#src/maelstrom/checkers/eventual-counter';
import { eventualSet } from '#src/maelstrom/checkers/eventual-set';
import { kafka } from '#src/maelstrom/checkers/kafka';
import { countOperations } from '#src/maelstrom/checkers/operations';
import { historyOf, interleaved, phase } from './histories.ts';

const check = async (checker: Checker, history: History) =>
  checker.check({ history, timeLimitMs: 10_000 });

/**
 * Oracle: each final read contains every element acknowledged or read before it began, and no read
 * contains an element whose add was not yet invoked.
 */
function oracleAccepts(history: History): boolean {
  const from = history.find(({ value }) => value === 'final')?.index ?? 0;
  const all = pairs(history);
  const adds = all.filter(({ invoke }) => invoke.f === 'add');
  const reads = all.flatMap(({ invoke, completion }) =>
    invoke.f === 'read' && completion?.type === 'ok'
      ? [{ start: invoke.index, end: completion.index, values: completion.value as number[] }]
      : [],
  );
  const isInvented = (value: number, end: number): boolean =>
    adds.every(
      ({ invoke, completion }) =>
        invoke.value !== value || completion?.type === 'fail' || invoke.index > end,
    );
  return reads.every(({ start, end, values }) => {
    if (new Set(values).size < values.length) return false;
    if (values.some((value) => isInvented(value, end))) return false;
    if (start < from) return true;
    const acknowledged = adds
      .filter(({ completion }) => completion?.type === 'ok' && completion.index < start)
      .map(({ invoke }) => invoke.value as number);
    const read = reads.filter((other) => other.end < start).flatMap((other) => other.values);
    return [...acknowledged, ...read].every((value) => values.includes(value));
  });
}

/** A history of four adds. Reads may miss elements, and occasionally have an extra one. */
function randomSets(random: Random): History {
  const read = (share: number) => {
    const values = [0, 1, 2, 3].filter(() => random.below(100) < share);
    if (random.below(60) === 0) values.push(random.below(5));
    return ['read', null, 'ok', values] as const;
  };
  const types = ['ok', 'ok', 'ok', 'info', 'fail'] as const;
  const main = [0, 1, 2, 3].flatMap((value) => [
    ['add', value, types[random.below(5)] ?? 'ok', value] as const,
    ...(random.below(2) === 0 ? [read(30)] : []),
  ]);
  const last = [read(97), read(97), read(98)];
  return historyOf([
    phase('main'),
    ...interleaved(random, main),
    phase('final'),
    ...interleaved(random, last),
    phase('end'),
  ]);
}

describe('checkers of Maelstrom workloads', () => {
  it('eventual sets: agrees with the oracle', async () => {
    const verdicts = { right: 0, wrong: 0 };
    for (let seed = 0; seed < 3000; seed += 1) {
      const history = randomSets(stream(seed, 'sets'));
      const { valid } = await check(eventualSet('add'), history);
      const right = oracleAccepts(history);
      if (valid === 'unknown') assert.ok(right, `seed ${seed}`);
      else assert.equal(valid, right, `seed ${seed}`);
      verdicts[right ? 'right' : 'wrong'] += 1;
    }
    assert.ok(verdicts.right > 300 && verdicts.wrong > 300, JSON.stringify(verdicts));
  });

  it('eventual sets: inconclusive without final reads', async () => {
    const add = { process: 0, f: 'broadcast', value: 1 } as const;
    const read = { process: 0, f: 'read' } as const;
    const history = historyOf([
      { ...add, type: 'invoke' },
      { ...add, type: 'ok' },
      { ...read, type: 'invoke' },
      { ...read, type: 'ok', value: [] },
    ]);
    assert.equal((await check(eventualSet('broadcast'), history)).valid, 'unknown');
  });

  it('eventual counters: a final read must be a possible sum of the adds', async () => {
    const verdicts = { right: 0, wrong: 0 };
    for (let seed = 0; seed < 2000; seed += 1) {
      const random = stream(seed, 'counters');
      const types = ['ok', 'info', 'fail'] as const;
      const adds = Array.from({ length: 5 }, () => {
        const amount = random.below(9) - 4;
        return ['add', amount, types[random.below(3)] ?? 'ok', amount] as const;
      });
      const amounts = (wanted: string) =>
        adds.flatMap(([, amount, type]) => (type === wanted ? [amount] : []));
      const sum = amounts('ok').reduce((total, amount) => total + amount, 0);
      const open = amounts('info');
      const value = sum + random.below(9) - 4;
      const history = historyOf([
        ...interleaved(random, [...adds, ['read', null, 'ok', 99]]),
        phase('final'),
        ...interleaved(random, [['read', null, 'ok', value]]),
      ]);
      const isPossible = Array.from({ length: 2 ** open.length }, (_, chosen) =>
        open.reduce((total, amount, i) => total + ((chosen >> i) & 1) * amount, sum),
      ).includes(value);
      assert.equal((await check(eventualCounter(), history)).valid, isPossible, `seed ${seed}`);
      verdicts[isPossible ? 'right' : 'wrong'] += 1;
    }
    assert.ok(verdicts.right > 300 && verdicts.wrong > 300, JSON.stringify(verdicts));
  });

  describe('kafka', () => {
    const send = (value: string, offset: number) =>
      ['send', [['send', '0', value]], 'ok', [['send', '0', [offset, value]]]] as const;
    const poll = (asked: object, answered: object) =>
      ['poll', [['poll', asked]], 'ok', [['poll', answered]]] as const;
    const sequential = (
      main: Parameters<typeof interleaved>[1],
      last: Parameters<typeof interleaved>[1] = [],
    ) => {
      const lines = (all: typeof main) =>
        all.flatMap(([f, asked, type, value]) => [
          { process: 0, type: 'invoke', f, value: asked } as const,
          { process: 0, type, f, value } as const,
        ]);
      return historyOf([...lines(main), phase('final'), ...lines(last)]);
    };
    const main = [send('a', 0), send('b', 3), poll({ 0: 0 }, { 0: [[0, 'a']] })];
    const anomalies = async (history: History) =>
      ((await check(kafka(), history)).anomalies ?? []).map(({ name }) => name);

    it('accepts offset gaps and lagging polls', async () => {
      const last = [poll({ 0: 3 }, { 0: [[3, 'b']] }), poll({ 0: 0 }, { 0: [[0, 'a']] })];
      assert.equal((await check(kafka(), sequential(main, last))).valid, true);
    });

    it('a message missing from the final polls is lost', async () => {
      for (const got of [{}, { 0: [] }, { 0: [[3, 'c']] }, { 0: [[4, 'b']] }]) {
        const found = await anomalies(sequential(main, [poll({ 0: 3 }, got)]));
        assert.deepEqual(found, ['lost-write'], JSON.stringify(got));
      }
    });

    it('each final poll must start with the message at its requested offset', async () => {
      const found = { right: 0, wrong: 0 };
      for (let seed = 0; seed < 500; seed += 1) {
        const random = stream(seed, 'kafka');
        let offset = 0;
        const sent = ['a', 'b', 'c', 'd'].map((value) => {
          offset += 1 + random.below(3);
          return { value, offset };
        });
        const polls = Array.from({ length: 3 }, () => {
          const asked = sent[random.below(4)] ?? { value: '', offset: 0 };
          const answers = [
            sent.filter((one) => one.offset >= asked.offset),
            [asked],
            sent.filter((one) => one.offset > asked.offset),
            [],
          ];
          return {
            asked,
            got: answers[random.below(20) < 18 ? random.below(2) : random.below(4)] ?? [],
          };
        });
        const lost = new Set(
          polls
            .filter(({ asked, got }) => got[0] !== asked)
            // An empty poll counts only when it is not repeated.
            .filter(
              (one) => one.got.length > 0 || polls[polls.indexOf(one) + 1]?.asked !== one.asked,
            )
            .map(({ asked }) => asked.value),
        );
        const history = sequential(
          sent.map((one) => send(one.value, one.offset)),
          polls.map(({ asked, got }) =>
            poll({ 0: asked.offset }, { 0: got.map((one) => [one.offset, one.value]) }),
          ),
        );
        const names = await anomalies(history);
        assert.deepEqual(
          names,
          Array.from(lost, () => 'lost-write'),
          `seed ${seed}`,
        );
        found[lost.size === 0 ? 'right' : 'wrong'] += 1;
      }
      assert.ok(found.right > 50 && found.wrong > 50, JSON.stringify(found));
    });

    it('detects a poll that skips a message which another poll returned', async () => {
      const all = poll(
        { 0: 0 },
        {
          0: [
            [0, 'a'],
            [1, 'x'],
            [3, 'b'],
          ],
        },
      );
      const skips = poll(
        { 0: 0 },
        {
          0: [
            [0, 'a'],
            [3, 'b'],
          ],
        },
      );
      assert.deepEqual(
        await anomalies(sequential([send('a', 0), send('x', 1), send('b', 3), all])),
        [],
      );
      const first = { process: 1, type: 'invoke', f: 'poll', value: skips[1] } as const;
      const history = historyOf([
        ...sequential([send('a', 0), send('x', 1), send('b', 3), all]).slice(0, -1),
        first,
        { ...first, type: 'ok', value: skips[3] },
      ]);
      assert.deepEqual(await anomalies(history), ['int-poll-skip']);
    });

    it('detects a committed offset that no client committed', async () => {
      const assign = (offset: number) =>
        ['assign', ['0'], 'ok', { asked: ['0'], committed: { 0: offset } }] as const;
      const commit = ['commit', { 0: 3 }, 'info', { 0: 3 }] as const;
      assert.deepEqual(await anomalies(sequential([...main, commit, assign(3)])), []);
      assert.deepEqual(await anomalies(sequential([...main, commit, assign(2)])), [
        'garbage-commit',
      ]);
      assert.deepEqual(await anomalies(sequential([...main, commit, assign(4)])), []);
      assert.deepEqual(await anomalies(sequential([...main, commit, assign(5)])), [
        'garbage-commit',
      ]);
      for (const offset of [-1, 0])
        assert.deepEqual(await anomalies(sequential([...main, assign(offset)])), []);
      assert.deepEqual(await anomalies(sequential([assign(0), send('a', 1), assign(1)])), []);
    });

    it('a message that appears when a final poll is repeated is late, not lost', async () => {
      const last = [poll({ 0: 3 }, {}), poll({ 0: 3 }, { 0: [[3, 'b']] })];
      assert.equal((await check(kafka(), sequential(main, last))).valid, true);
    });

    it('a message that a final poll skips is lost', async () => {
      const last = [
        poll(
          { 0: 0 },
          {
            0: [
              [0, 'a'],
              [4, 'c'],
            ],
          },
        ),
      ];
      assert.deepEqual(await anomalies(sequential([...main, send('c', 4)], last)), ['lost-write']);
    });

    it('a log whose end no poll reached is inconclusive', async () => {
      const failed = ['poll', [['poll', { 0: 0 }]], 'fail', [['poll', { 0: 0 }]]] as const;
      assert.equal((await check(kafka(), sequential(main, [failed]))).valid, 'unknown');
    });

    it('a commit counts as a part of its poll', () => {
      const commit = (type: 'ok' | 'info') => ['commit', { 0: 0 }, type, { 0: 0 }] as const;
      assert.deepEqual(countOperations(sequential([...main, commit('ok')])), { all: 3, ok: 3 });
      assert.deepEqual(countOperations(sequential([...main, commit('info')])), { all: 3, ok: 2 });
    });
  });

  it('echo: detects a changed value and ignores key order', async () => {
    const sent = { a: 1, b: [2] };
    const answered = (value: unknown) =>
      historyOf([
        { process: 0, type: 'invoke', f: 'echo', value: sent },
        { process: 0, type: 'ok', f: 'echo', value },
      ]);
    assert.equal((await check(echo(), answered({ b: [2], a: 1 }))).valid, true);
    assert.equal((await check(echo(), answered({ a: 1, b: ['2'] }))).valid, false);
    assert.equal((await check(echo(), historyOf([]))).valid, 'unknown');
  });

  it('echo: an error is a wrong echo, and so is a timeout unless a node was paused', async () => {
    const line = { process: 0, f: 'echo', value: 'x' } as const;
    const invoke = { ...line, type: 'invoke' } as const;
    const pause = {
      process: 'nemesis',
      type: 'info',
      f: 'pause',
      value: { outcome: { kind: 'installed' } },
    } as const;
    const verdict = async (error: string, ...faults: (typeof pause)[]) => {
      const lines = [
        invoke,
        { ...line, type: 'ok' },
        invoke,
        { ...line, type: 'info', error },
      ] as const;
      return (await check(echo(), historyOf([...faults, ...lines]))).valid;
    };
    assert.equal(await verdict('crash: oops', pause), false);
    assert.equal(await verdict('no answer within 5000 ms'), false);
    assert.equal(await verdict('no answer within 5000 ms', pause), true);
    assert.equal(await verdict('the client was closed'), true);
  });

  it('a reason is one line, and a report does not repeat it', async () => {
    const elements = Array.from({ length: 60 }, (_, i) => i);
    const added = elements.flatMap((value) =>
      (['invoke', 'ok'] as const).map((type) => ({ process: 0, type, f: 'add', value })),
    );
    const read = (value: number[]) =>
      historyOf([
        ...added,
        phase('final'),
        { process: 0, type: 'invoke', f: 'read', value: null },
        { process: 0, type: 'ok', f: 'read', value },
      ]);
    for (const value of [elements.slice(1), [...elements, 7]]) {
      const result = await check(eventualSet('add'), read(value));
      assert.equal(result.valid, false);
      assert.doesNotMatch(result.reason ?? '', /\n/);
      assert.equal(reasonWithCulprit(result, { faults: [] }), result.reason);
    }
  });

  it('availability: compares the success rate with a threshold', async () => {
    const line = { process: 0, f: 'read' } as const;
    const half = historyOf([
      { ...line, type: 'invoke' },
      { ...line, type: 'ok' },
      { ...line, type: 'invoke' },
      { ...line, type: 'fail' },
    ]);
    assert.equal((await check(availability(0.5), half)).valid, true);
    assert.equal((await check(availability(0.51), half)).valid, false);
  });
});
