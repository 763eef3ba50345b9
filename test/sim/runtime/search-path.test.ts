/** The PATH of simulated native programs. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram, pathFor, systemPath } from '#src/sim/runtime/command/search-path';

describe('the PATH of a simulated program', () => {
  it('has only the directories that its command needs, unless the adapter sets it', () => {
    using root = mkdtempDisposableSync(join(tmpdir(), 'dissent-path-'));
    using restore = new DisposableStack();
    const [used, unused] = ['server', 'other'].map((name) => {
      mkdirSync(join(root.path, name));
      writeFileSync(join(root.path, name, name), '', { mode: 0o755 });
      return join(root.path, name);
    });
    restore.adopt(process.env['PATH'], (PATH) => Object.assign(process.env, { PATH }));
    process.env['PATH'] = `${unused}:${used}`;
    assert.equal(
      pathFor('# other\ncd /other && exec server --other', root.path),
      `${used}:${systemPath}`,
    );
    assert.equal(findProgram('server', systemPath, '/'), join(used, 'server'));
    assert.equal(findProgram('server', unused, '/'), undefined);
  });
});
