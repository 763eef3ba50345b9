/**
 * Each program in `programs/` must have the same output and exit code in the simulated runtime as
 * on real Node.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { simulateFiles } from './support.ts';

const folder = join(import.meta.dirname, 'programs');
const files = readdirSync(folder, { withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ name }) => join(folder, name));
const members = join(folder, 'lib', 'members.mjs');

function runOnNode(file: string, scratch: string) {
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      [file, mkdtempSync(join(scratch, 'run-'))],
      (error, stdout) => resolve({ stdout, code: error?.code ?? 0 }),
    );
    child.stdin?.end();
  });
}

describe('the simulated runtime behaves like Node', function () {
  this.timeout(120_000);
  let simulated = new Map();
  let scratch = '';

  before(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'dissent-conformance-'));
    simulated = await simulateFiles([...files, members]);
  });

  after(() => rmSync(scratch, { recursive: true }));

  it('has every member of the real objects, simulated or refused', async () => {
    const real = JSON.parse((await runOnNode(members, scratch)).stdout);
    const { stdout, stderr, refusal } = simulated.get(members);
    assert.equal(refusal ?? stderr, '');
    const present = new Set(JSON.parse(stdout));
    assert.ok(real.includes('FileHandle.readv') && real.includes('process.resourceUsage'));
    assert.deepEqual(
      real.filter((name) => !present.has(name)),
      [],
    );
  });

  for (const file of files) {
    it(basename(file), async () => {
      const real = await runOnNode(file, scratch);
      const { stdout, stderr, code, refusal } = simulated.get(file);
      assert.notEqual(real.stdout, '');
      assert.equal(refusal, undefined);
      assert.equal(stdout, real.stdout, stderr);
      assert.equal(code, real.code, stderr);
    });
  }
});
