/** Each C program in `programs/` must print the same results and error codes on Linux and in simulation. */

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { compile, needCompiler, runOnLinux, sharedDirectory, simulate } from './support.ts';

const sources = globSync('programs/*.c', { cwd: import.meta.dirname }).sort();

describe('system calls of a native program', function () {
  this.timeout(600_000);
  const files = [];
  let directory: ReturnType<typeof sharedDirectory>;
  let results = [];

  before(async function () {
    needCompiler(this);
    directory = sharedDirectory();
    for (const source of sources) files.push(await compile(source, directory.path));
    results = await simulate(files.map((file) => ({ words: [file] })));
  });

  after(() => directory?.remove());

  for (const [i, source] of sources.entries()) {
    it(`behave as on Linux: ${basename(source, '.c')}`, async () => {
      const expected = await runOnLinux([files[i]]);
      const { stdout, code, refusal } = results[i];
      assert.notEqual(expected.stdout, '');
      assert.equal(refusal, undefined);
      assert.equal(stdout, expected.stdout);
      assert.equal(code, expected.code);
    });
  }
});
