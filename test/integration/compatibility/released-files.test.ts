/** The stored files of earlier releases keep working. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { passedChecks, released, timeoutMs } from './released.ts';

describe('compatibility with earlier releases', function () {
  this.timeout(timeoutMs);

  it('opens the stored files of every release, with the same verdicts', async () => {
    const rows = globSync('stored-*/expected.tsv', { cwd: released }).flatMap((file) =>
      readFileSync(join(released, file), 'utf8').match(/^\d/gm),
    );
    assert.equal(await passedChecks('open-stored.sh'), rows.length);
  });
});
