/** What a replay says about the inputs of a native program. */

import assert from 'node:assert/strict';
import { hostDifferences } from '#src/run/programs/host-differences';

describe('the differences between the inputs of two simulations', () => {
  const before = {
    files: { '/a/server': '1', '/lib/libc.so': '2', '/lib/old.so': '3', '/etc/same': '4' },
    cpu: { model: 'One', features: 'avx sha' },
  };

  it('are empty for equal inputs', () => assert.deepEqual(hostDifferences(before, before), []));

  it('name files and CPU features', () => {
    const files = { '/b/server': '1', '/lib/libc.so': '5', '/lib/new.so': '6', '/etc/same': '4' };
    assert.deepEqual(
      hostDifferences(before, { files, cpu: { model: 'Two', features: 'avx adx' } }),
      [
        'changed: /lib/libc.so',
        'moved to: /b/server',
        'no longer read: /lib/old.so',
        'newly read: /lib/new.so',
        'CPU: Two, not One',
        'missing CPU features: sha',
        'new CPU features: adx',
      ],
    );
  });
});
