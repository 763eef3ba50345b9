/** User files in common encodings are read, or rejected with the cause. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { loadSchedule } from '#nemesis/schedule/validate';
import { parseUserJson } from '#packages/core/user-files/json';
import { maxFileMiB, readUserText } from '#packages/core/user-files/text';
import { parseUserYaml } from '#packages/core/user-files/yaml';
import { readBudget } from '#src/batch/failover/expectation';
import { parseScenario } from '#study/scenario/parse';
import { playScenario } from '#study/scenario/play';

const refused = (run: () => unknown, message: RegExp) =>
  assert.throws(run, { name: 'BadInput', message });

describe('user files', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'user-files-'));
  });
  after(() => rmSync(folder, { recursive: true }));
  const saved = (content: string | Uint8Array) => {
    writeFileSync(join(folder, 'file'), content);
    return join(folder, 'file');
  };
  const utf16 = (text: string) => Buffer.from(text, 'utf16le');

  it('UTF-8 is read with and without a byte order mark, with any line ending', () => {
    for (const mark of ['', '\ufeff']) {
      for (const end of ['\n', '\r\n', '\r']) {
        const text = `${mark}a: é${end}b: 2${end}`;
        assert.equal(readUserText(saved(text), 'it'), 'a: é\nb: 2\n');
      }
    }
  });

  it('any other encoding is refused with the file and the line', () => {
    const wrong = (bytes: Uint8Array, line: number) =>
      refused(
        () => readUserText(saved(bytes), 'it'),
        RegExp(`file: line ${line} is not UTF-8.*iconv`),
      );
    wrong(Buffer.from('a: 1\nb: "#é"\n', 'latin1'), 2);
    wrong(Buffer.from('# é\na: 1\n', 'latin1'), 1);
    for (const text of ['a: 1', '\ufeffa: 1']) {
      wrong(utf16(text), 1);
      wrong(utf16(text).swap16(), 1);
    }
  });

  it('a directory and a file past the size limit are refused', () => {
    refused(() => readUserText(folder, 'it'), /it is a directory/);
    const file = saved('');
    truncateSync(file, maxFileMiB * 2 ** 20 + 1);
    refused(() => readUserText(file, 'it'), /limit of 16 MiB/);
  });

  it('JSON errors name the line and the mistake', () => {
    const wrong = (text: string, message: RegExp) =>
      refused(() => parseUserJson(text, 'f'), message);
    wrong('[\n1,\n2,\n]', /line 3: remove the comma before "]"/);
    wrong('{"a": 1\n"b": 2}', /line 2: expected ","/);
    wrong('[\n// why\n1]', /line 2: JSON has no comments/);
    wrong("{\n'a': 1}", /line 2: .*double quotes/);
    wrong('["C:\\Users"]', /backslash/);
    wrong('[\n1', /line 2: it ends before "]"/);
    wrong(' ', /it is empty/);
    wrong('['.repeat(100_000), /limit of 200 levels/);
  });

  it('exactly what JSON.parse accepts is accepted', async () => {
    const pieces = fc.constantFrom(...'[]{}:,"\\ \n-1'.split(''), '"a"', '"a":', 'null', '0');
    const texts = fc.oneof(fc.json(), fc.string({ unit: pieces, maxLength: 7 }));
    await fc.assert(
      fc.property(texts, (text) => {
        let expected: unknown;
        try {
          expected = JSON.parse(text);
        } catch {
          return refused(() => parseUserJson(text, 'f'), /line \d+/);
        }
        assert.deepEqual(parseUserJson(text, 'f'), expected);
      }),
      { numRuns: 2000 },
    );
  });

  it('YAML past a limit is refused with the limit', () => {
    const wrong = (text: string, message: RegExp) =>
      refused(() => parseUserYaml(text, 'f'), message);
    wrong(`a: 1\nb: ${'['.repeat(100_000)}`, /^f:2: .*limit of 200 levels/);
    wrong('- '.repeat(100_000), /limit of 200 levels/);
    wrong('a: &a [*a]', /limit of 200 levels/);
    wrong('a: *nowhere', /nowhere/);
    const levels = Array.from({ length: 9 }, (_, i) => `- &a${i + 1} [${`*a${i},`.repeat(9)}]`);
    wrong(['- &a0 x', ...levels].join('\n'), /aliases .* limit of 10000/);
  });

  it('schedules and budgets may have a byte order mark, and targets may have spaces', () => {
    const entry = { at: 1, for: 1, fault: 'kill', target: 'n1, n2' };
    assert.equal(loadSchedule(saved(`\ufeff${JSON.stringify([entry])}`))[0]?.target, 'n1,n2');
    assert.equal(readBudget(saved('\ufeffkill p99 < 2s\r\n'))[0]?.limitMs, 2000);
  });

  it('a scenario with aliases and merge keys runs as if they were written out', () => {
    const runScenario = (a: string, b: string, c: string, steps: string) =>
      playScenario(
        parseScenario(
          'f',
          `title: t\nsystem: raft\nnodes: [A, B, C]\ndisks:\n  A: ${a}\n  B: ${b}\n  C: ${c}\nsteps: [${steps}]`,
        ),
      );
    const disk = '{term: 1, log: [1, 1]}';
    assert.deepEqual(
      runScenario(`&d ${disk}`, '*d', '{<<: *d, term: 2}', '&s crash A, restart A, *s'),
      runScenario(disk, disk, '{term: 2, log: [1, 1]}', 'crash A, restart A, crash A'),
    );
  });
});
