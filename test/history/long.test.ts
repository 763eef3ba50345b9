import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { withReduction } from '#checkers/reduce';
import { parseHistory, serializeHistory, validateHistory } from '#packages/core/history/index';
import { invocationCounts } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { pairs, pairsByKey } from '#packages/core/history/pairs';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { measure } from '#packages/core/metrics/measure';
import { stream } from '#packages/core/random/random';
import { readLong } from '#packages/porcupine-ts/src/history/long/read-long';
import { validHistory, workloadNamed } from '#test/checkers/claims/valid';
import { workloads } from '#workloads/index';
import { anyHistory, history } from './support.ts';

const folder = mkdtempSync(join(tmpdir(), 'dissent-long-'));
const file = join(folder, 'history.jsonl');

/** Reads the text with the long-history reader; undefined if that defers to the general one. */
function readAsLong(text: string): History | undefined {
  writeFileSync(file, text);
  return readLong(file, 0)?.history;
}

const isRead = (step: unknown): step is [f: string, key: unknown, value: unknown] =>
  Array.isArray(step) && step.length === 3 && (step[0] === 'r' || step[0] === 'read');

/** Replaces one read's result with another's, which may introduce an anomaly. */
function withWrongRead(valid: History, pick: number): Operation[] {
  const completions = valid.filter(({ type, value }) => type === 'ok' && value !== undefined);
  const reads = completions.flatMap(({ index, value }) =>
    (Array.isArray(value) ? value : []).flatMap((step, at) =>
      isRead(step) ? [{ index, at, step }] : [],
    ),
  );
  const wrong = reads[(31 * pick + 11) % reads.length];
  if (wrong === undefined) {
    // Excludes writes, whose completions echo their arguments.
    const results = pairs(valid).flatMap(({ invoke, completion }) =>
      completion?.type === 'ok' &&
      completion.value !== undefined &&
      !isDeepStrictEqual(completion.value, invoke.value)
        ? [completion]
        : [],
    );
    const unlike = (answer: Operation): Operation[] =>
      results.filter(({ f, value }) => f === answer.f && !isDeepStrictEqual(value, answer.value));
    const changeable = results.filter((answer) => unlike(answer).length > 0);
    const to = changeable[pick % changeable.length];
    const from = to && unlike(to)[pick % unlike(to).length];
    return valid.map((op) => (op === to ? { ...op, value: from?.value } : op));
  }
  const others = reads.filter(
    ({ step: [, key, value] }) => key === wrong.step[1] && !isDeepStrictEqual(value, wrong.step[2]),
  );
  const step = others[pick % others.length]?.step ?? wrong.step;
  return valid.map((op) =>
    op.index === wrong.index ? { ...op, value: (op.value as unknown[]).with(wrong.at, step) } : op,
  );
}

describe('a long history', () => {
  after(() => rmSync(folder, { recursive: true }));

  it('has the same invocation counts as a short one, without the nemesis', () => {
    const lines = [
      ['invoke', 0, 'read'],
      ['info', 'nemesis', 'kill'],
      ['invoke', 1, 'write'],
      ['ok', 0, 'read'],
      ['invoke', 0, 'read'],
    ].map(([type, process, f], index) => ({ index, time: index, type, process, f, value: 1 }));
    const expected = new Map(Object.entries({ read: 2, write: 1 }));
    assert.deepEqual(invocationCounts(lines), expected);
    assert.deepEqual(invocationCounts(readAsLong(serializeHistory(lines))), expected);
  });

  it('has the same operations as the general parser returns', async () => {
    await fc.assert(
      fc.property(anyHistory, (lines) => {
        const text = serializeHistory(lines);
        const plain = parseHistory(text, { format: 'jsonl' }).history;
        const found = readAsLong(text);
        // Input that is not in the recorder's exact format falls back to the general parser.
        if (found !== undefined) assert.deepEqual([...found], plain);
      }),
    );
  });

  it('behaves like an array', () => {
    const lines = history(
      { type: 'invoke' },
      { type: 'ok', value: 7 },
      { type: 'invoke', process: 1, f: 'write', value: [1, 2] },
    );
    const found = readAsLong(serializeHistory(lines));
    assert.ok(found !== undefined && Array.isArray(found));
    assert.equal(found.length, 3);
    assert.deepEqual(found[1], lines[1]);
    assert.equal(found[3], undefined);
    assert.deepEqual(found.at(-1), lines[2]);
    assert.deepEqual(found.slice(1), lines.slice(1));
    assert.deepEqual(
      found.map(({ index }) => index),
      [0, 1, 2],
    );
    assert.deepEqual(JSON.parse(JSON.stringify(found)), lines);
    const isInvoke = ({ type }: Operation): boolean => type === 'invoke';
    assert.deepEqual(found.filter(isInvoke), lines.filter(isInvoke));
    assert.deepEqual(found.find(isInvoke), lines[0]);
    assert.equal(
      found.find(({ f }) => f === 'cas'),
      undefined,
    );
    assert.deepEqual(
      found.flatMap(({ index }) => [index, index]),
      [0, 0, 1, 1, 2, 2],
    );
    assert.equal(
      found.reduce((sum, { index }) => sum + index, 0),
      3,
    );
  });

  it('returns a fresh copy of a value on each access', () => {
    const found = readAsLong(
      serializeHistory(history({ type: 'invoke', value: [[1], { a: [2] }] })),
    );
    const [first] = (found?.[0]?.value ?? []) as [number[]];
    first.push(5);
    assert.deepEqual(found?.[0]?.value, [[1], { a: [2] }]);
  });

  it('may end in a torn line', () => {
    const text = serializeHistory(history({ type: 'invoke' }, { type: 'ok', value: 7 }));
    writeFileSync(file, text.slice(0, -9));
    const found = readLong(file, 0);
    assert.deepEqual([found?.history.length, found?.warnings[0]?.kind], [1, 'torn-last-line']);
  });

  it("falls back to the general parser for a line not in the recorder's format", () => {
    const [line = ''] = serializeHistory(history({ type: 'invoke' })).split('\n');
    for (const odd of [
      line.replace('"index":0', '"index":1'),
      line.replace('"f"', '"more":1,"f"'),
      line.replace('"process":0', '"process":"c1"'),
      line.replace(/"time":\d+/, '"time":1.5'),
      line.replace('{', '{ '),
      line.replace('}', ',"value":[1,,2]}'),
      line.replace('}', ',"key":null}'),
      `${line} `,
      '',
    ]) {
      assert.equal(readAsLong(`${odd}\n`), undefined, odd);
    }
  });

  for (const name of workloads.keys()) {
    it(`gets the same verdicts and metrics: ${name}`, async () => {
      // Short enough for the explanation to complete on a loaded machine.
      const shape = { operations: 60, concurrency: 5, troubleOneIn: 10 };
      for (let seed = 0; seed < 2; seed += 1) {
        const valid = validHistory(name, stream(seed, 'long'), shape);
        const isBroken = seed % 2 === 1;
        const written = isBroken ? withWrongRead(valid, 7 * seed) : valid;
        assert.equal(isDeepStrictEqual(written, valid), !isBroken);
        const text = serializeHistory(written);
        const { history: plain } = parseHistory(text, { format: 'jsonl' });
        const found = readAsLong(text);
        assert.ok(found !== undefined);
        for (const checker of workloadNamed(name).checkers) {
          const check = async (lines: History): Promise<unknown> => {
            try {
              // With a tight time limit, the explanation would depend on machine speed.
              const limits = { timeLimitMs: 60_000, isToldInFull: true };
              return await withReduction(checker).check({ history: lines, ...limits });
            } catch (error) {
              return String(error);
            }
          };
          assert.deepEqual(await check(found), await check(plain));
        }
        const metricsOf = (lines: History) =>
          measure({ history: lines, faults: faultWindowsOf(lines), workloadEndNs: 1e12 });
        assert.deepEqual(metricsOf(found), metricsOf(plain));
        assert.deepEqual([...attemptsOf(found)], [...attemptsOf(plain)]);
        assert.deepEqual([...pairs(found)], pairs(plain));
        assert.deepEqual([...pairsByKey(found)], [...pairsByKey(plain)]);
      }
    });
  }

  it('is rejected if malformed', () => {
    const found = readAsLong(serializeHistory(history({ type: 'ok', value: 7 })));
    assert.ok(found !== undefined);
    assert.throws(() => validateHistory(found), /a completion without an invocation/);
  });
});
