/** Separate from `released.test.ts`, because these programs start real clusters. */

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { passedChecks, released, timeoutMs } from './released.ts';

describe('programs written for earlier releases', function () {
  this.timeout(timeoutMs);

  it('all run and type-check', async () => {
    const programs = globSync('programs/*.{ts,sh}', { cwd: released });
    const env = { NODE_OPTIONS: `--require "${released}/../support/bundle/user-program.cjs"` };
    assert.equal(await passedChecks('run-programs.sh', env), programs.length + 1);
  });
});
