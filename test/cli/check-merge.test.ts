/** `dissent check` with one file per client. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';

const jsonl = (records) => records.map((one) => `${JSON.stringify(one)}\n`).join('');
const csv = (records) => [Object.keys(records[0]), ...records.map(Object.values)].join('\r\n');
const edn = (records) => jsonl(records).replace(/"(\w+)":?/g, ':$1 ');

const operation = (f, value, start, end) => [{ client: 0, f, key: 'k', value, start, end }];
const events = (f, value, start, end) => [
  { index: 0, process: 0, type: 'invoke', f, key: 'k', value, time: start },
  { index: 1, process: 0, type: 'ok', f, key: 'k', value, time: end },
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
    const args = ['check', ...names, ...more, '--model', 'register'];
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

  it('interprets a record by those of all files', async () => {
    const succeeded = [...operation('put', 1, 10, 20), ...operation('get', 1, 50, 60)];
    await check(0, [
      jsonl(succeeded.map((one) => ({ ...one, ok: true }))),
      jsonl(operation('put', 2, 30, 40)),
    ]);
  });

  it('warns of shared processes and of clocks that each begin at 0', async () => {
    const text = await check(0, [jsonl(events('put', 1, 0, 9)), edn(events('get', 1, 0, 5))]);
    assert.match(text, /every file begins at time 0.*several files have the process 0/s);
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
