/** `dissent replay DIR` in two clones of a project, one of which has fixed its bug. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SuiteResult } from '#reports/replay/types';
import { storeEntries } from '#src/store/entries';
import { dissentInProcess } from '#test/support/command';
import { copyStorm, findLostWrite, fixStorm } from './storm.ts';

describe('a folder of repros', () => {
  let top = '';
  const at = (path: string) => join(top, path);
  async function dissent(words: string) {
    const ran = await dissentInProcess([...words.split(' '), '--json'], { cwd: at('buggy') });
    return { exitCode: ran.exitCode, text: ran.stderr, result: JSON.parse(ran.stdout) };
  }
  async function replay(words: string, expected: string): Promise<SuiteResult> {
    const { exitCode, text, result } = await dissent(`replay ${words} --out ../out`);
    const { repros = [] } = result as Partial<SuiteResult>;
    assert.equal([exitCode, ...repros.map(({ status }) => status)].join(' '), expected, text);
    if (expected === '1 failed') assert.match(text, /^✗ .*\n {2}signature: checker/ms);
    return result;
  }

  before(async () => {
    top = mkdtempSync(join(tmpdir(), 'dissent-suite-'));
    copyStorm(at('buggy'));
    cpSync((await findLostWrite(at('buggy'))).repro, at('buggy/repros/lost.repro.json'));
    cpSync(at('buggy'), at('fixed'), { recursive: true });
    fixStorm(at('fixed'));
    writeFileSync(at('buggy/repros/damaged.repro.json'), '{"kind":');
    writeFileSync(at('buggy/known.txt'), 'checker *\n');
  });
  after(() => rmSync(top, { recursive: true }));

  it('tests each clone with its own program, and names a damaged repro', async () => {
    for (const clone of ['buggy', 'fixed']) rmSync(at(`${clone}/store`), { recursive: true });
    const { repros } = await replay('.. --variations 2 --workers 1', '1 error failed passed');
    assert.ok(existsSync(at(`out/latest/${repros[1]?.run}/report.html`)));
    assert.equal(repros[2]?.runs, 3);
    const junit = readFileSync(at('out/latest/junit.xml'), 'utf8');
    assert.match(junit, /tests="3" failures="1" errors="1".*damaged.repro.json"><error/s);
    assert.deepEqual(
      storeEntries(at('out')).map(({ kind, verdict }) => `${kind} ${verdict}`),
      ['replay violation'],
    );
  });

  it('mutes known failures, but not a damaged repro', async () => {
    await replay('repros --known known.txt', '254 error known');
    await replay('repros/lost.repro.json --known known.txt', '0');
  });

  it('passes a single fixed repro that would be inconclusive as a test', async () => {
    const repro = JSON.parse(readFileSync(at('fixed/repros/lost.repro.json'), 'utf8'));
    writeFileSync(
      at('fixed/shrunk.json'),
      JSON.stringify({ ...repro, spec: { ...repro.spec, require: ['kill'] } }),
    );
    await replay('../fixed/shrunk.json --variations 2', '0');
    assert.equal(JSON.parse(readFileSync(at('out/latest/results.json'), 'utf8')).valid, 'unknown');
    assert.match(readFileSync(at('out/latest/junit.xml'), 'utf8'), /failures="0" errors="0"/);
  });

  it('tests the adapter that is named', async () => {
    await replay('../fixed/repros/lost.repro.json --adapter storm.yaml', '1');
  });

  it("names the options that differ from the adapter's defaults, and can replace them", async () => {
    const { notes } = await replay('repros/lost.repro.json --workers 1', '1 failed');
    assert.match(notes.join(), /with mode="lossy".*--system-options '{"mode":"quiet"}'/);
    const fixed = 'repros/lost.repro.json --variations 2 --system-options {"mode":"quiet"}';
    await replay(`${fixed} --workers 1`, '0 passed');
  });

  it('does not suggest allowing stale reads after a lost write', async () => {
    const { result } = await dissent('replay repros/lost.repro.json --out ../out');
    const { advice, anomalies } = result.checkers.linearizable;
    assert.ok(advice && result.evidence.harm.kind === 'lost-write');
    assert.doesNotMatch(anomalies[0].explanation, /allows stale reads/);
  });

  it('does not pass a repro that had no time', async () => {
    await replay('../fixed/repros --time-budget 0.001', '2 not-run');
  });
});
