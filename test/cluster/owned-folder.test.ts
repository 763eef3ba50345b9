import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ownedFolder } from '#src/cluster/owned-folder';

describe('a temporary folder of a process', () => {
  it('is removed by the next process once its own is gone, but not from another container', () => {
    using first = mkdtempDisposableSync(join(tmpdir(), 'owned-'));
    using second = mkdtempDisposableSync(join(tmpdir(), 'owned-'));
    const alive = basename(ownedFolder('test', first.path));
    const dead = alive.replace(`-${process.pid}-`, `-${spawnSync('true').pid}-`);
    const foreign = dead.replace('test-', 'test-0');
    for (const name of [alive, dead, foreign]) mkdirSync(join(second.path, name));
    const own = basename(ownedFolder('test', second.path));
    assert.deepEqual(readdirSync(second.path).sort(), [alive, foreign, own].sort());
  });
});
