/** Separate from `released.test.ts`, because these programs start real clusters. */

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { passedChecks, released } from './released.ts';

describe('programs written for earlier releases', function () {
  this.timeout(1_200_000);

  it('all run and type-check', async () => {
    const programs = globSync('programs/*.{ts,sh}', { cwd: released });
    assert.equal(await passedChecks('run-programs.sh'), programs.length + 1);
  });
});
