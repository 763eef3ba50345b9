/** The system argument is a name or an adapter file. */

import assert from 'node:assert/strict';
import { systemNamed } from '#src/run/spec/system-files';

describe('the system argument', () => {
  it('passes names, names with options and run folders through unchanged', async () => {
    for (const name of ['raft', 'zab', 'raft:path=./a.b', './src']) {
      assert.equal(await systemNamed(name), name);
    }
  });

  it('rejects a missing file or an unsupported file type', async () => {
    for (const file of ['./package.json', 'package.json']) {
      await assert.rejects(systemNamed(file), {
        name: 'BadInput',
        message: /an adapter is a \.yaml, \.ts or \.js file/,
      });
    }
    for (const file of ['./none.ts', 'none.yaml', './none.ts:size=1']) {
      await assert.rejects(systemNamed(file), {
        name: 'BadInput',
        message: /no such file\.\nnext: `npx dissent init`$/,
      });
    }
  });
});
