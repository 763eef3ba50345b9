/** Which source paths belong to downloaded crates and modules. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isLibraryPath, SourceFile } from '#src/sim/runtime/native/coverage/source-files';

describe('the sources that line coverage omits', () => {
  it("are Cargo's registry, but not a crate of that name", () => {
    assert.ok(isLibraryPath('/opt/cargo/registry/src/index-1949cf8c/raft-proto-0.7.0/src/lib.rs'));
    assert.ok(!isLibraryPath('/srv/store/crates/registry/src/lib.rs'));
    assert.ok(!isLibraryPath('/srv/store/crates/registry/src/raft/log/mod.rs'));
  });

  it('are Go modules in any cache, but not a project with a version in its path', () => {
    const top = mkdtempSync(join(tmpdir(), 'dissent-modules-'));
    const isCounted = (folder) => {
      const file = join(top, folder, 'a.go');
      mkdirSync(join(top, folder), { recursive: true });
      writeFileSync(file, 'package a\n');
      return SourceFile.open(file, join(top, 'kv@v1.0.0')) !== undefined;
    };
    const own = ['kv@v1.0.0/raft', 'shared/v2'];
    const downloaded = [
      'cache/google.golang.org/grpc@v1.64.0/status',
      'kv@v1.0.0/.cache/golang.org/x/net@v0.0.0-20210405180319-a5a99cb37ef4',
      'dissent/go/links/go.etcd.io_bbolt_v1.3.10',
    ];
    try {
      assert.deepEqual([...own, ...downloaded].filter(isCounted), own);
    } finally {
      rmSync(top, { recursive: true });
    }
  });
});
