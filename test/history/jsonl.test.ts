import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { BadInput } from '#packages/core/errors';
import { parseHistory, serializeHistory, serializeOperation } from '#packages/core/history/index';
import { anyHistory, history } from './support.ts';

const parse = (text: string) => parseHistory(text, { format: 'jsonl', file: 'h.jsonl' });
const refuses = (text: string, ...parts: readonly (string | RegExp)[]) => {
  assert.throws(
    () => parse(text),
    (error: unknown) => {
      assert.ok(error instanceof BadInput, String(error));
      for (const part of parts) {
        assert.ok(
          typeof part === 'string' ? error.message.includes(part) : part.test(error.message),
          `${part} in: ${error.message}`,
        );
      }
      return true;
    },
  );
};
const invoke = '{"type":"invoke","process":0,"f":"read","value":null}';
const ok = '{"type":"ok","process":0,"f":"read","value":1}';

describe('history in JSON lines', () => {
  it('round-trips any history', async () => {
    await fc.assert(
      fc.property(anyHistory, (original) => {
        const read = parse(serializeHistory(original));
        assert.deepEqual(read.history, original);
        assert.deepEqual(
          read.lines,
          original.map((op) => op.index + 1),
        );
      }),
    );
  });

  it('writes only known fields, in a fixed order', () => {
    const op = {
      value: [1, 2],
      f: 'cas',
      process: 3,
      type: 'ok',
      time: 5,
      index: 0,
      extra: 1,
    } as const;
    assert.equal(
      serializeOperation(op),
      '{"index":0,"time":5,"type":"ok","process":3,"f":"cas","value":[1,2]}\n',
    );
  });

  it('derives missing indices and times from line order', () => {
    assert.deepEqual(parse(`${invoke}\n\n${ok}\n`).history, [
      { index: 0, time: 0, type: 'invoke', process: 0, f: 'read', value: null },
      { index: 1, time: 1, type: 'ok', process: 0, f: 'read', value: 1 },
    ]);
    assert.deepEqual(parse(`${invoke}\n\n${ok}\n`).lines, [1, 3]);
  });

  it('fills in a missing time from a neighbouring operation', () => {
    const timed = ok.replace('"value"', '"time":70,"value"');
    const times = parse(`${invoke}\n${timed}\n${invoke}\n`).history.map((op) => op.time);
    assert.deepEqual(times, [70, 70, 70]);
  });

  it('accepts a last line without a newline', () => {
    const read = parse(`${invoke}\n${ok}`);
    assert.equal(read.history.length, 2);
    assert.deepEqual(read.warnings, []);
  });

  it('ignores a last line truncated at any offset, and warns', () => {
    for (let cut = 1; cut < ok.length; cut += 1) {
      const read = parse(`${invoke}\n${ok.slice(0, cut)}`);
      assert.equal(read.history.length, 1);
      assert.equal(read.warnings.length, 1);
      assert.deepEqual([read.warnings[0]?.kind, read.lines], ['torn-last-line', [1]]);
      assert.match(read.warnings[0]?.message ?? '', /^h\.jsonl:2: the last line is truncated/);
    }
  });

  it('rejects any other malformed line, with file, line and expected format', () => {
    refuses(`${invoke}\n{"type":"ok"\n${ok}`, 'h.jsonl:2: ', 'not a JSON object', 'Allowed: ');
    refuses(`${invoke}\n{"type":"ok"\n`, 'h.jsonl:2: ');
    refuses('[1]\n', 'h.jsonl:1: ');
    refuses('null\n', 'h.jsonl:1: ');
  });

  it('rejects invalid field values', () => {
    refuses(
      ok.replace('"ok"', '"done"'),
      'h.jsonl:1: unknown type "done"',
      'invoke, ok, fail, info',
    );
    refuses('{"process":0,"f":"read"}', 'no type');
    refuses(ok.replace('0', '[1]'), 'process [1]', 'a number or a string');
    refuses(ok.replace('0', 'true'), 'process true');
    refuses(`${ok}\n{"type":"ok","f":"read"}`, 'h.jsonl:2: no process');
    refuses(`{"type":"ok","f":"read"}\n${ok}`, 'h.jsonl:2: process 0', 'one on every operation');
    refuses('{"type":"ok","process":0}', 'no f');
    refuses(ok.replace('"read"', '7'), 'f 7');
    refuses(ok.replace('"f"', '"key":[1],"f"'), 'key [1]', 'a string or a number');
    refuses(ok.replace('"f"', '"time":-2,"f"'), 'time -2', 'nanoseconds');
    refuses(ok.replace('"f"', '"time":"01/02/2026 10:00","f"'), 'time "01/02', '2026-02-03T10');
  });

  it('accepts indices with gaps, provided they increase', () => {
    const at = (index: number) => ok.replace('{', `{"index":${index},`);
    assert.deepEqual(
      parse(`${at(10)}\n${at(12)}\n`).history.map((op) => op.index),
      [0, 1],
    );
    refuses(`${at(10)}\n${at(10)}\n`, 'h.jsonl:2: index 10', 'an integer above 10');
  });

  it('keeps integers above 2^53 distinct', () => {
    const values = ['9007199254740992', '9007199254740993'].map(
      (digits) => parse(ok.replace('"value":1', `"value":${digits}`)).history[0]?.value,
    );
    assert.deepEqual(values, [9007199254740992, '9007199254740993']);
    const decimal = parse(ok.replace('"value":1', '"value":[0.0000010000000000000002,1e-7]'));
    assert.deepEqual(decimal.history[0]?.value, [0.0000010000000000000002, 1e-7]);
  });

  it('stringifies structured errors', () => {
    const read = parse(ok.replace('"f"', '"error":["net",1],"f"'));
    assert.equal(read.history[0]?.error, '["net",1]');
  });

  it('warns if there are no client operations', () => {
    const nemesis = serializeHistory(history({ type: 'info', process: 'nemesis', f: 'kill' }));
    assert.deepEqual(
      ['', nemesis].map((text) => parse(text).warnings.map((warning) => warning.kind)),
      [['no-operations'], ['no-operations']],
    );
  });
});
