import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { BadInput } from '#packages/core/errors';
import { type HistoryFormat, parseHistory } from '#packages/core/history/index';
import { ednReader } from '#packages/porcupine-ts/src/history/edn';
import { jepsenLogReader } from '#packages/porcupine-ts/src/history/jepsen-log';
import { jsonReader } from '#packages/porcupine-ts/src/history/json';
import { jsonlReader } from '#packages/porcupine-ts/src/history/jsonl';
import type { FormatReader } from '#packages/porcupine-ts/src/history/reader';
import { tableReader } from '#packages/porcupine-ts/src/history/table';

const parse = (format: HistoryFormat, text: string) =>
  parseHistory(text, { format, file: `h.${format}` });
const assertRejected = (format: HistoryFormat, text: string, message: RegExp) =>
  assert.throws(
    () => parse(format, text),
    (error: unknown) => {
      assert.ok(error instanceof BadInput, String(error));
      assert.match(error.message, message);
      return true;
    },
  );

/** `0 invoke write 1` for each operation. */
const summarize = (format: HistoryFormat, text: string): readonly string[] =>
  parse(format, text).history.map(({ process, processName, type, f, key, value }) =>
    [processName ?? process, type, f, key, JSON.stringify(value)]
      .filter((part) => part !== undefined)
      .join(' '),
  );

describe('chunked input', () => {
  const texts: readonly (readonly [(file: string) => FormatReader, string])[] = [
    [
      ednReader,
      '; all\n[#_{:x 1} ^{:line 3} #jepsen.history.Op{:process 0, :type :invoke, :f :read, :value #{"a\\"]" \\newline 12345}}\n' +
        '#:a{:b 1, :_/process 0, :_/type :ok, :_/f :read} ; end ]\n {:process 1 :type :info :f "r" :value #"}"}]\n',
    ],
    [
      jsonReader,
      '[{"process":0,"type":"invoke","f":"w","value":["]}\\\\",{"a":"\\"}"}]},\n {"process":0,\n"type":"ok","f":"w"}\n]\n',
    ],
    [jsonlReader, '{"process":0,"type":"invoke","f":"w"}\r\n\n{"process":0,"type":"ok","f":"w"}'],
    [
      tableReader,
      'A title, and more\n\nprocess;type;f;value\n0;invoke;add;"a ""b"";\nc"\n0;ok;add;\n',
    ],
    [jepsenLogReader, 'x\n0\t:invoke\t:write\t"a\\tb"\n0\t:ok\t:write\t"a\\tb"'],
  ];

  it('parses the same for any chunk boundaries', async () => {
    for (const [reader, text] of texts) {
      const whole = reader('h');
      whole.write(text);
      const expected = whole.finish();
      assert.ok(expected.history.length >= 2, text);
      await fc.assert(
        fc.property(fc.array(fc.nat({ max: text.length })), (cuts) => {
          const chunked = reader('h');
          let from = 0;
          for (const cut of [...cuts.sort((a, b) => a - b), text.length]) {
            chunked.write(text.slice(from, cut));
            from = cut;
          }
          assert.deepEqual(chunked.finish(), expected);
        }),
      );
    }
  });
});

describe('histories in JSON', () => {
  const write = '{"process":0,"type":"invoke","f":"write","value":1}';

  it('may be arrays, multi-line objects or a field of a wrapper object', () => {
    const indented = JSON.stringify(JSON.parse(write), null, 2);
    for (const text of [
      `[${write}]`,
      `[\n${indented},\n]`,
      `${indented}\n`,
      `{"run":7,"history":[${write}]}`,
    ]) {
      assert.deepEqual(summarize('json', text), ['0 invoke write 1'], text);
    }
    assert.deepEqual(parse('json', `[\n${indented},\n${indented}]`).lines, [2, 8]);
  });

  it('are rejected with a line number if truncated or not objects', () => {
    assertRejected('json', `[${write},\n{"process":`, /h\.json:2: the text ends in the middle/);
    assertRejected('json', `[${write}\n`, /the text ends in the middle.*close the list/);
    assertRejected('json', `[${write},\n7]`, /h\.json:2: not a JSON object: "7\]"/);
    assertRejected('json', `${write}]`, /not a JSON object/);
    assertRejected('json', '[{"a":}]', /h\.json:1: not JSON/);
    assertRejected('json', '{"history":[3]}', /3 in the list/);
    assertRejected('jsonl', "{'process': 0}\n", /Python.*json\.dumps/);
  });

  it('accept large integers, numeric strings and variant spellings of types', () => {
    const line = (index: unknown, time: unknown, type: string) =>
      `${JSON.stringify({ index, time, type, process: '3', f: 'read' })}\n`;
    const read = parse('jsonl', line('0', '1700000000000000001', ' OK ') + line(1, null, ':ok'));
    assert.deepEqual(
      read.history.map(({ type, process, time }) => [type, process, time]),
      [
        ['ok', 3, 0],
        ['ok', 3, 0],
      ],
    );
  });
});

describe('operations with a call and a return', () => {
  const operation = (
    client: unknown,
    Input: object,
    Call: unknown,
    Output: unknown,
    Return: unknown,
  ) => JSON.stringify({ ClientId: client, Input, Call, Output, Return });

  it('are sorted by time across clients', () => {
    const text = [
      operation(0, { Op: 'put', Key: 'a', Value: 'p' }, 1, null, 9),
      operation(0, { Op: 'get', Key: 'a' }, 9, { Value: 'q' }, 12),
      operation(1, { Op: 'put', Key: 'a', Value: 'q' }, 5, { Error: 'timeout' }, 8),
      operation(1, { Op: 'cas', Key: 'a', From: 'q', To: 'r' }, 20, false, 21),
      operation(1, { Op: 'put', Key: 'a', Value: 's' }, 22, null, '9223372036854775807'),
    ].join('\n');
    for (const format of ['jsonl', 'json'] as const) {
      assert.deepEqual(summarize(format, text), [
        '0 invoke put a "p"',
        '1 invoke put a "q"',
        '1 info put a "q"',
        '0 ok put a "p"',
        '0 invoke get a null',
        '0 ok get a "q"',
        '1 invoke cas a ["q","r"]',
        '1 fail cas a ["q","r"]',
        '1 invoke put a "s"',
      ]);
    }
  });

  it("get separate processes if one client's operations overlap", () => {
    const put = (call: number, end: number) =>
      operation(4, { Op: 'put', Value: call }, call, null, end);
    assert.deepEqual(summarize('json', `${put(1, 5)}${put(2, 3)}${put(6, 7)}`), [
      '4 invoke put 1',
      '4 (2) invoke put 2',
      '4 (2) ok put 2',
      '4 ok put 1',
      '4 invoke put 6',
      '4 ok put 6',
    ]);
  });

  it('are rejected for a return before the call, an unknown function or an invalid client', () => {
    assertRejected(
      'json',
      operation(1, { Op: 'get' }, 5, 1, 4),
      /return at 4, before the call at 5/,
    );
    assertRejected('json', operation(1, { Op: 3 }, 5, 1, 6), /the function "Op": 3 is not known/);
    assertRejected('json', operation([], { Op: 'get' }, 5, 1, 6), /ClientId \[\]/);
  });

  it("from etcd's tests become single-key reads and writes", () => {
    const put = (Key: string, Value: string, LeaseID = 0) => ({
      Type: 'put-operation',
      Put: { Key, Value: { Value, Hash: 0 }, LeaseID },
    });
    const range = (Start: string, End = '') => ({ Type: 'range-operation', Range: { Start, End } });
    const txn = (yes: readonly object[], no: readonly object[] = []) => ({
      Type: 'txn',
      Txn: { Conditions: null, OperationsOnSuccess: yes, OperationsOnFailure: no },
    });
    const done = (Failure: boolean, ...Results: readonly object[]) => ({
      Txn: { Failure, Results },
    });
    const found = { KVs: [{ Key: 'a', Value: { Value: 'p', Hash: 0 } }], Count: 1 };
    const text = [
      operation(1, txn([put('a', 'p', 7), put('b', 'q')]), 1, done(false, {}, {}), 2),
      operation(1, { Type: 'range', Range: { Start: 'a', End: '' } }, 3, { Range: found }, 4),
      operation(1, { Type: 'range', Range: { Start: 'a', End: 'z' } }, 5, { Range: found }, 6),
      operation(1, txn([put('a', 'r')], [range('a')]), 7, done(true, found), 8),
      operation(1, txn([put('a', 's')]), 9, { Error: 'deadline' }, 10),
      operation(2, { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: 7 }, Txn: null }, 11, {}, 12),
      operation(2, { Type: 'compact', Txn: null }, 13, {}, 14),
    ].join('\n');
    assert.deepEqual(summarize('json', text), [
      '1 invoke write a "p"',
      '1 (2) invoke write b "q"',
      '1 ok write a "p"',
      '1 (2) ok write b "q"',
      '1 invoke read a null',
      '1 ok read a "p"',
      '1 invoke read a null',
      '1 ok read a "p"',
      '1 invoke write a "s"',
      '1 info write a "s"',
      '2 invoke write a null',
      '2 info write a null',
    ]);
    const { warnings } = parseHistory(text, { format: 'json' });
    assert.match(warnings.map(({ message }) => message).join(), /ignored: 1 reads of ranges$/);
  });
});

describe('tables', () => {
  it('accept common delimiters, header spellings and null markers', () => {
    for (const [delimiter, end] of [
      [',', '\n'],
      [';', '\r\n'],
      ['\t', '\n'],
      ['|', '\n'],
    ] as const) {
      const rows = [
        ['Process', ' TYPE', 'f', 'Value', 'note'],
        ['0', 'INVOKE', ':add', '"[1, ""a""]"', ''],
        ['0', 'ok', 'add', '"[1, ""a""]"', 'x'],
        ['', '', '', '', ''],
        ['n1', 'invoke', 'read', 'NULL', ''],
        ['n1', 'ok', 'read', '#{1 :b}', ''],
        ['n1', 'invoke', 'add', 'TRUE', ''],
        ['n1', 'ok', 'add', '1.50E+02', ''],
      ];
      const text = `sep=${delimiter}${end}${rows.map((row) => row.join(delimiter) + end).join('')}`;
      assert.deepEqual(summarize('csv', text), [
        '0 invoke add [1,"a"]',
        '0 ok add [1,"a"]',
        'n1 invoke read null',
        'n1 ok read ["b",1]',
        'n1 invoke add true',
        'n1 ok add 150',
      ]);
    }
  });

  it('are rejected for rounded numbers, unclosed quotes or missing columns', () => {
    const table = (row: string) => `process,type,f,value\n${row}\n`;
    assertRejected(
      'csv',
      table('0,ok,read,9.0072E+15'),
      /h\.csv:2: value "9\.0072E\+15": a spreadsheet/,
    );
    assertRejected('csv', table('0,ok,read,"a'), /h\.csv:2: a quoted cell that is never closed/);
    assertRejected('csv', 'name,price\napple,3\n', /no line names the columns type and f/);
  });
});

describe('clients and fields', () => {
  it('any string or number identifies a client, except the nemesis and info-only processes', () => {
    const line = (process: unknown, type: string) =>
      `${JSON.stringify({ process, type, f: 'read' })}\n`;
    const text =
      line('anna', 'invoke') +
      line(-7, 'invoke') +
      line(0, 'invoke') +
      line('leaders', 'info') +
      line('anna', 'info') +
      line('Nemesis', 'info') +
      line('1', 'invoke') +
      line(1, 'ok');
    const { history } = parse('jsonl', text);
    assert.deepEqual(
      history.map(({ process, processName }) => [process, processName]),
      [
        [0, 'anna'],
        [1, '-7'],
        [2, '0'],
        ['nemesis', 'leaders'],
        [0, 'anna'],
        ['nemesis', undefined],
        [3, '1'],
        [3, '1'],
      ],
    );
  });

  it('a likely misspelling of a missing field is rejected, and other fields are ignored', () => {
    const line = (fields: object) =>
      JSON.stringify({ process: 0, type: 'ok', f: 'read', ...fields });
    for (const [name, field] of [
      ['val', 'value'],
      ['Value', 'value'],
      ['vaule', 'value'],
      ['result', 'value'],
      ['Key', 'key'],
      ['kye', 'key'],
    ] as const) {
      const message = new RegExp(`field "${name}", and there is no ${field}.*call it "${field}"`);
      assertRejected('jsonl', line({ [name]: 3 }), message);
      assertRejected('edn', `{:process 0 :type :ok :f :read :${name} 3}`, message);
    }
    assertRejected('jsonl', line({ f: 'cas', result: false }), /field "result"/);
    assertRejected('jsonl', line({ type: 'invoke', f: 'write', arg: 3 }), /field "arg"/);
    assertRejected('jsonl', '{"client":0,"type":"ok","f":"read"}', /field "client".*no process/);
    assertRejected('jsonl', '{"process":0,"status":"ok","f":"read"}', /field "status".*no type/);
    const fine = [
      { region: 'n', attempt: 1, latencyMs: 3, 'final?': true, debug: {} },
      { value: 3, result: 4 },
      { result: null },
      { f: 'write', result: 'OK' },
      { f: 'put', result: 1 },
      { type: 'info', f: 'read', response: 'timeout' },
      { type: 'invoke', f: 'read', args: {} },
      { value: 3, object: { id: 7 } },
    ];
    for (const fields of fine) assert.equal(parse('jsonl', line(fields)).history.length, 1);
  });
});
