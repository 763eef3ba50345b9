/** `dissent check` with one file per client. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkFile } from 'dissent';
import { readHistory } from 'porcupine-ts/history';
import { dissentInProcess } from '#test/support/command';

const jsonl = (records) => records.map((one) => `${JSON.stringify(one)}\n`).join('');
const csv = (records) => [Object.keys(records[0]), ...records.map(Object.values)].join('\r\n');
const edn = (records) => jsonl(records).replace(/"(\w+)":?/g, ':$1 ');

const operation = (f, value, start, end) => [{ client: 0, f, key: 'k', value, start, end }];
const events = (f, value, start, end) => [
  { process: 0, type: 'invoke', f, key: 'k', value, time: start },
  { process: 0, type: 'ok', f, key: 'k', value, time: end },
];
const date = (ns) => `2026-02-03T10:00:00.0000000${ns}Z`;
const stamped = (...args) =>
  events(...args).map(({ time, ...rest }) => ({ ...rest, process: undefined, ts: date(time) }));
const nested = (type, value, call, return_time) => [
  {
    client_id: call,
    input: { type, key: 'k', ...(type === 'put' && { value }) },
    output: { status: 'ok', ...(type === 'get' && { value }) },
    call,
    return_time,
  },
];

describe('check with one file per client', () => {
  let cwd: string;
  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-merge-'));
  });
  after(() => rmSync(cwd, { recursive: true }));

  async function check(expected: number, texts: string[], ...more: string[]) {
    const names = texts.map((_, i) => `c${i + 1}`);
    for (const [i, text] of texts.entries()) writeFileSync(join(cwd, names[i]), text);
    const args = ['check', ...names, ...more, '--model', 'cas-register'];
    const { all, exitCode } = await dissentInProcess(args, { cwd });
    assert.equal(exitCode, expected, all);
    return all;
  }

  for (const [format, records] of [
    [JSON.stringify, nested],
    [csv, operation],
    [csv, events],
    [edn, events],
    [jsonl, stamped],
  ]) {
    it(`orders ${records.name} in ${format.name} by their times`, async () => {
      const withReadAt = (start) =>
        [records('get', 1, start, 60), records('put', 2, 30, 40), records('put', 1, 10, 20)].map(
          (one) => format(one),
        );
      assert.match(await check(0, withReadAt(40)), /c1, c2, c3: valid \(3 operations/);
      assert.match(await check(1, withReadAt(41)), /from 0.0000[34]1 ms to 0.0000[56]0 ms/);
    });
  }

  describe('a write that makes a read of another file stale', () => {
    const having = (fields, records) =>
      records.map((one) => (one.type === 'invoke' ? one : { ...one, ...fields }));
    const first = (fields, records = operation) =>
      having(fields, [...records('put', 1, 10, 20), ...records('get', 1, 50, 60)]);
    const second = (fields, records = operation) => having(fields, records('put', 2, 30, 40));
    const cas = (fields) => having(fields, operation('cas', [1, 2], 30, 40));
    const returns = (...args) =>
      events(...args).map((one) => (one.type === 'ok' ? { ...one, type: 'return' } : one));
    const [ok, flag] = [{ status: 'ok' }, { ok: true }];

    for (const [title, texts, ...more] of [
      ['in a table without the status column', [csv(first(ok)), csv(second({}))]],
      ['with the column in another case', [csv(first(ok)), csv(second({ Status: 'ok' }))]],
      ['with a flag for a status', [jsonl(first(ok)), jsonl(second(flag))]],
      ['with one of two fields', [jsonl(first({ ...ok, ...flag })), jsonl(second(ok))]],
      ['with an empty error', [jsonl(first(flag)), jsonl(second({ err: null }))]],
      ['with a word as its response', [jsonl(first(flag)), jsonl(second({ result: 'ok' }))]],
      ['as a cas with its own field', [jsonl(first(flag)), jsonl(cas(ok))]],
      ['as the map says', [jsonl(first(flag)), jsonl(second({}))], '--map', 'ok:=ok'],
      [
        'as an event with a status',
        [jsonl(first(flag, returns)), jsonl(second(ok, returns))],
        '--map',
        'type:return=ok',
      ],
    ])
      it(`succeeded ${String(title)}`, async () => {
        await check(1, texts, ...more);
        await check(1, texts.toReversed(), ...more);
      });

    const omitted = /c2:\d: the outcome of this "\w+" is in doubt: c1:\d states a success.*:=ok/s;
    for (const [title, texts, why, ...more] of [
      ['without the flag', [jsonl(first(flag)), jsonl(second({}))], omitted],
      ['with an empty cell', [csv(first(ok)), csv(second({ status: '' }))], omitted],
      [
        'as a cas with only the status of two fields',
        [jsonl(first({ ...ok, ...flag })), jsonl(cas(ok))],
        omitted,
      ],
      [
        'as an event without the flag',
        [jsonl(first(flag, returns)), jsonl(second({}, returns))],
        omitted,
        '--map',
        'type:return=ok',
      ],
      [
        'with an unknown word',
        [csv(first(ok)), csv(second({ status: 'fine' }))],
        /c2:2: unknown status "fine".*no "put" of this file/s,
      ],
      [
        'with false as its response',
        [jsonl(first({})), jsonl(second({ result: false }))],
        /c2:1: unknown status false/,
      ],
      [
        'with another name for its end',
        [jsonl(first({})), jsonl(second({ end: undefined, t1: 40, ...ok }))],
        /c2:1: no operation of this file has an end.*t1=end/s,
      ],
    ])
      it(`is refused ${String(title)}`, async () =>
        assert.match(await check(254, texts, ...more), why));

    it('is indeterminate if its own file or the map says so, or if it never returned', async () => {
      const other = having(flag, operation('put', 1, 1, 2));
      await check(0, [jsonl(first(flag)), jsonl([...other, ...second({})])]);
      await check(0, [jsonl(first(flag)), jsonl(second({}))], '--map', 'ok:=info');
      await check(0, [jsonl(first(flag)), jsonl(second({ error: 'timeout' }))]);
      await check(0, [jsonl(first(flag)), jsonl(second({ end: undefined }))]);
    });
  });

  it('does not take a read of 0 for a miss because another file has `found`', async () => {
    const found = [...operation('put', 0, 10, 20), ...operation('get', 0, 30, 40)];
    const first = csv(found.map((one) => ({ ...one, found: true })));
    await check(0, [first, csv(operation('get', 0, 50, 60))]);
    assert.match(await check(254, [first, jsonl(operation('get', 0, 50, 60))]), /found:=ok/);
  });

  it('warns of shared processes and of clocks that each begin at 0', async () => {
    const text = await check(0, [jsonl(events('put', 1, 0, 9)), edn(events('get', 1, 0, 5))]);
    assert.match(text, /every file begins at time 0.*several files have the process 0/s);
  });

  describe('separate runs', () => {
    /** Each step is a process, a function, a value and a time. */
    const run = (steps, { from = 0, origin = 0, ids = 0 } = {}) =>
      steps
        .flatMap(([process, f, value, time]) =>
          events(f, value, origin + time, origin + time + 4).map((one) => ({
            ...one,
            process: ids + process,
          })),
        )
        .map((one, at) => ({ index: from + at, ...one }));
    const unindexed = (records) => records.map((one) => ({ ...one, index: undefined }));
    // Tuesday's write would explain Monday's stale read, and Wednesday's would make Tuesday's
    // stale.
    const monday = [
      [0, 'put', 1, 100],
      [0, 'put', 2, 200],
      [1, 'get', 1, 400],
    ];
    const tuesday = [
      [0, 'put', 1, 290],
      [1, 'get', 1, 500],
    ];
    const wednesday = [
      [0, 'put', 4, 320],
      [1, 'get', 4, 600],
    ];
    const epoch = 1_800_000_000_000;

    for (const format of [edn, jsonl, csv]) {
      it(`in ${format.name} are checked separately, and the worst verdict counts`, async () => {
        const [mon, tue, wed] = [monday, tuesday, wednesday].map((steps) => format(run(steps)));
        assert.match(
          await check(1, [tue, mon, wed]),
          /c1: valid.*c2: VIOLATION.*c3: valid.*1 of 3 separate runs/s,
        );
        await check(0, [tue, wed]);
        await check(0, [mon, tue], '--files', 'merged');
      });
    }

    it('may be days apart, or be folders', async () => {
      const later = run(tuesday, { origin: epoch + 86_400_000 });
      await check(1, [jsonl(run(monday, { origin: epoch })), jsonl(later)]);
      const file = [monday, tuesday].map((steps, at) => {
        mkdirSync(join(cwd, `run${at}`));
        writeFileSync(join(cwd, `run${at}/history.jsonl`), jsonl(run(steps)));
        return join(cwd, `run${at}`);
      });
      assert.equal((await checkFile({ file, model: 'register' })).valid, false);
    });

    it('have one result each in the library, and the page of the worst', async () => {
      await check(
        1,
        [tuesday, monday, wednesday].map((steps) => edn(run(steps))),
      );
      const file = ['c1', 'c2', 'c3'].map((name) => join(cwd, name));
      const visualize = join(cwd, 'page.html');
      const { valid, historyFile, runs, anomalies } = await checkFile({
        file,
        model: 'register',
        visualize,
      });
      assert.deepEqual([valid, historyFile, anomalies.length], [false, file[1], 1]);
      assert.deepEqual(
        runs.map((one) => one.valid),
        [true, false, true],
      );
      assert.match(readFileSync(visualize, 'utf8'), /<title>c2/);
      await assert.rejects(readHistory(file), /are separate runs: .* an index 0 and a process 0/);
    });

    const alone = (steps) => steps.map(([, ...rest]) => [0, ...rest]);
    for (const [title, first, second, why] of [
      ['of one client each', run(alone(monday)), run(alone(tuesday)), /an index 0 and a process 0/],
      ['without their first events', run(monday), run(tuesday, { from: 2 }), /a process 0/],
      ['without an index', unindexed(run(monday)), unindexed(run(tuesday)), /a process 0/],
      [
        'at the same wall-clock time',
        run(monday, { origin: epoch }),
        run(tuesday, { origin: epoch }),
        /an index 0/,
      ],
      [
        'with other processes',
        run(monday),
        run(tuesday, { origin: 1000, ids: 2 }),
        /do not overlap/,
      ],
    ] as const) {
      it(`${title} are refused until the user says what they are`, async () => {
        const texts = [first, second].map(jsonl);
        const refusal = await check(254, texts);
        assert.match(refusal, /may be separate runs or one: .*next: pass --files separate/s);
        assert.match(refusal, why);
        await check(1, texts, '--files', 'separate');
      });
    }

    it('are not the parts of a rotated log, or machines with processes of their own', async () => {
      const write = [
        [0, 'put', 1, 100],
        [1, 'get', 1, 500],
      ];
      const read = [
        [0, 'get', 1, 300],
        [1, 'get', 1, 400],
      ];
      await check(0, [jsonl(run(write)), jsonl(run(read, { from: 4, origin: 1000 }))]);
      await check(0, [jsonl(run(write)), jsonl(run(read, { ids: 2 }))]);
    });
  });

  it('says why files cannot be merged, and where', async () => {
    const first = jsonl(events('put', 1, 10, 10));
    for (const [second, why] of [
      [jsonl(events('get', 1)), /c2:1: an event without a time/],
      [jsonl(events('get', 1, 30, 20)), /c2:2: the time of process 0 goes backwards/],
      [jsonl(events('get', 1, 10, 10)), /all their times are 10/],
      [jsonl(stamped('get', 1, 30, 40)), /differ in unit or origin/],
      [jsonl(events('get', 1, 30, 40).slice(1)), /c2:1: .* without an invocation/],
      ['0\t:invoke\t:read\tnil\n', /c2: the format jepsen-log has no times/],
    ])
      assert.match(await check(254, [first, second]), why);
    assert.match(await check(254, [first], './c1'), /given twice/);
    assert.match(await check(254, [jsonl(operation('get', 1, 3, 4)), first]), /one kind of record/);
    assert.match(
      await check(254, [jsonl([{ Kind: false, Id: 0 }]), first]),
      /c1:1: .* without a time/,
    );
  });
});
