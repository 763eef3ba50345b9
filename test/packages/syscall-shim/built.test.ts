/** Needs no compiler. The integration suite also compares the bytes. */

import assert from 'node:assert/strict';
import { architectures, sourceHash } from '#packages/syscall-shim/build';
import { shims } from '#packages/syscall-shim/built';

describe('the system call shim', () => {
  for (const arch of architectures) {
    it(`was built from its present source for ${arch}`, () => {
      assert.equal(
        shims[arch].sourceHash,
        sourceHash(arch),
        'run node packages/syscall-shim/build.ts',
      );
    });
  }
});
