/** What is given as a system: a name, or a file of a kind that can hold one. */

import assert from 'node:assert/strict';
import { systemNamed } from '#src/run/spec/system-files';

describe('what is given as a system', () => {
  it('may be a name, also with options, or the folder of a run, which are looked up later', async () => {
    for (const name of ['raft', 'zab', 'raft:path=./a.b', './src']) {
      assert.equal(await systemNamed(name), name);
    }
  });

  it('is refused when it is a file of another kind, or not there', async () => {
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
