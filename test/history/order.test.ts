/** Lines that contradict their times, and files that were copied from a page. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { readUserJson } from '#packages/core/user-files/json';
import { readUserYaml } from '#packages/core/user-files/yaml';
import { checkFile } from '#src/check/check-file';

/** As a recorder writes them that logs an invocation together with its completion. */
const paired = (...operations) =>
  operations.flatMap(([process, f, value, start, end, result = value]) => [
    { process, type: 'invoke', f, value: f === 'read' ? null : value, time: start },
    { process, type: 'ok', f, value: result, time: end },
  ]);

const overlap = paired([1, 'read', 7, 2, 5], [0, 'write', 7, 1, 6], [1, 'read', 7, 7, 8]);
const stale = paired([1, 'read', null, 5, 6], [0, 'write', 7, 1, 2], [1, 'read', 7, 7, 8]);

const lines = (events, lineOf) => `${events.map(lineOf).join('\n')}\n`;
const formats = {
  jsonl: (events) => lines(events, (one) => JSON.stringify(one)),
  json: (events) => JSON.stringify(events),
  csv: (events) =>
    `process,type,f,value,time\n${lines(events, (one) => Object.values(one).join(','))}`,
  edn: (events) =>
    lines(
      events,
      ({ process, type, f, value, time }) =>
        `{:process ${process} :type :${type} :f :${f} :value ${value ?? 'nil'} :time ${time}}`,
    ),
};

const folder = mkdtempSync(join(tmpdir(), 'dissent-order-'));

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const checked = (text: string, format = 'jsonl', model = 'register') =>
  checkFile({ file: written(`h.${format}`, text), model, timeLimitMs: 60_000 });
const verdictOf = async (events, format = 'jsonl', model = 'register') =>
  (await checked(formats[format](events), format, model)).valid;

describe('a recorded file', () => {
  after(() => rmSync(folder, { recursive: true }));

  for (const format of Object.keys(formats)) {
    it(`in ${format} gets the verdict of its times`, async () => {
      assert.equal(await verdictOf(overlap, format), true);
      assert.equal(await verdictOf(stale, format), false);
    });
  }

  it('gets it for transactions too', async () => {
    const read = (list, start) => [
      1,
      'txn',
      [['r', 'x', null]],
      start,
      start + 1,
      [['r', 'x', list]],
    ];
    const events = paired(read([], 5), [0, 'txn', [['append', 'x', 7]], 1, 2], read([7], 7));
    assert.equal(await verdictOf(events, 'jsonl', 'list-append'), false);
  });

  it('keeps the order of its lines if they have an index', async () => {
    const indexed = (events) => events.map((one, index) => ({ index, ...one }));
    assert.deepEqual(
      [await verdictOf(indexed(overlap)), await verdictOf(indexed(stale))],
      [false, true],
    );
  });

  for (const [title, edit] of Object.entries({
    'a line has no time': (events) => events.with(-1, { ...events.at(-1), time: undefined }),
    'the times have another name': (events) =>
      events.map(({ time, ...one }) => ({ ...one, ts: time })),
    "a process's times go backwards": (events) =>
      [...events, ...paired([0, 'read', null, 0, 0])].with(-1, {
        process: 0,
        type: 'fail',
        f: 'read',
        time: 0,
      }),
  })) {
    it(`is inconclusive where the two orders disagree, if ${title}`, async () => {
      assert.deepEqual(
        [await verdictOf(edit(overlap)), await verdictOf(edit(stale))],
        ['unknown', 'unknown'],
      );
      const agreeing = (value) =>
        edit(paired([1, 'read', value, 5, 6], [0, 'write', 7, 1, 9], [1, 'read', 7, 10, 11]));
      assert.deepEqual(
        [await verdictOf(agreeing(null)), await verdictOf(agreeing(8))],
        [true, false],
      );
    });
  }

  it('never contradicts the verdict of its sorted lines', async () => {
    const operation = fc.tuple(fc.nat(2), fc.boolean(), fc.nat(1), fc.nat(20), fc.nat(6));
    await fc.assert(
      fc.property(fc.array(operation, { minLength: 2, maxLength: 5 }), async (all) => {
        const eventsOf = (processOf) =>
          paired(
            ...all.map(([process, isWrite, value, at, length], i) => {
              const start = 100 * at + 2 * i;
              const op = isWrite ? ['write', 1] : ['read', value || null];
              return [processOf(process, i), ...op, start, start + 100 * length + 1];
            }),
          );
        const sorted = eventsOf((_, i) => i).toSorted((a, b) => a.time - b.time);
        const given = await verdictOf(eventsOf((process) => process)).catch(() => 'unknown');
        assert.ok([await verdictOf(sorted), 'unknown'].includes(given));
      }),
      { numRuns: 60 },
    );
  });

  it('is refused with the name of its Markdown fence', async () => {
    const fenced = (text, before = '') => `${before}\`\`\`text\n${text}\n\`\`\`\n`;
    for (const [format, textOf] of Object.entries(formats))
      await assert.rejects(checked(fenced(textOf(stale)), format), /:1: a Markdown code fence/);
    await assert.rejects(
      checked(fenced(formats.csv(stale), 'Here:\n'), 'csv'),
      /Markdown code fence/,
    );
    for (const before of ['', '\n', '# The adapter\n']) {
      const file = written('a.yaml', fenced('name: kv', before));
      assert.throws(() => readUserYaml(file, 'the adapter'), /Markdown code fence/);
    }
    const schedule = written('s.json', '~~~\n[]\n~~~\n');
    assert.throws(() => readUserJson(schedule, 'the schedule'), /line 1 is a Markdown code fence/);
  });

  it('is refused with the invisible character in which two values differ', async () => {
    for (const code of ['00A0', '200B', 'FEFF']) {
      const value = `a${String.fromCharCode(Number.parseInt(code, 16))}b`;
      const events = paired([0, 'write', value, 1, 2, 'a b']);
      await assert.rejects(verdictOf(events), ({ message }) => message.includes(`"a\\u${code}b"`));
    }
  });
});
