/** Systems as they are given on a command line. */

import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemsGiven } from '#src/batch/system-argument';

describe('systems on a command line', () => {
  it('may be a file with options', async () => {
    const file = 'examples/systems/kv.yaml';
    assert.deepEqual(await systemsGiven([file, `${file}:bug=a.js`]), ['kv', 'kv:bug=a.js']);
  });

  it('are rejected if two files declare the same name', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'dissent-systems-'));
    const files = ['old.yaml', 'new.yaml'].map((name) => join(folder, name));
    try {
      for (const file of files) copyFileSync('examples/systems/kv.yaml', file);
      await assert.rejects(
        systemsGiven(files),
        /old\.yaml and .*new\.yaml both call their system "kv".*\n.*change `name`/,
      );
      const [file = ''] = files;
      assert.deepEqual(await systemsGiven([file, file, 'raft:preVote=false']), [
        'kv',
        'kv',
        'raft:preVote=false',
      ]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
