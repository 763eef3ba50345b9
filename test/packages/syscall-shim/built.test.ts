/** Needs no compiler. The integration suite also compares the bytes. */

import assert from 'node:assert/strict';
import { sourceHash } from '#packages/syscall-shim/build';
import { shim } from '#packages/syscall-shim/built';

describe('the system call shim', () => {
  it('was built from its present source', () => {
    assert.equal(shim.sourceHash, sourceHash(), 'run node packages/syscall-shim/build.ts');
  });
});
