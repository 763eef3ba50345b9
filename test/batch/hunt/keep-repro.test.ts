import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { keepRepro, replaceRepro } from '#src/batch/hunt/repro/keep-repro';
import { type Repro, readRepro } from '#src/batch/hunt/repro/repro';
import { buildSpec } from '#src/run/spec/build-spec';

describe('a saved repro', () => {
  let out = '';
  beforeEach(() => {
    out = mkdtempSync(join(tmpdir(), 'dissent-keep-'));
  });
  afterEach(() => rmSync(out, { recursive: true }));

  const repro = (operations: number): Repro => ({
    kind: 'dissent-repro',
    spec: buildSpec({ system: 'raft', world: 'sim' }, 1),
    failure: { by: 'checker', name: 'register', explanation: 'stale' },
    traceHash: 'abc',
    operations,
    origin: { seed: 6, faults: 1, operations: 9, tried: 0 },
  });

  it("never overwrites another hunt's file", () => {
    const one = keepRepro(out, 'raft-6', repro(9));
    const other = keepRepro(out, 'raft-6', repro(9));
    assert.notEqual(one.path, other.path);
    replaceRepro(one, 'raft-6', repro(5));
    replaceRepro(other, 'raft-6', repro(4));
    assert.deepEqual(
      [one, other].map(({ path }) => readRepro(path).operations),
      [5, 4],
    );
  });

  it('is deduplicated when the same failure is found again', () => {
    const first = replaceRepro(keepRepro(out, 'raft-6', repro(9)), 'raft-6', repro(4));
    const again = replaceRepro(keepRepro(out, 'raft-6', repro(9)), 'raft-6', repro(4));
    assert.equal(again.path, first.path);
    assert.deepEqual(readdirSync(out), ['raft-6.repro.json']);
  });

  it('falls back to another folder with a warning if its own cannot be created', () => {
    const file = join(out, 'file');
    writeFileSync(file, '');
    const { path, trouble = '' } = keepRepro(join(file, 'hunt'), 'raft-6', repro(9));
    assert.equal(readRepro(path).operations, 9);
    assert.ok(trouble.includes(file) && trouble.includes(dirname(path)), trouble);
    rmSync(dirname(path), { recursive: true });
  });

  it('keeps the original if the shrunk version cannot be written', () => {
    const kept = keepRepro(out, 'raft-6', repro(9));
    mkdirSync(join(out, `.raft-6.repro.json-${process.pid}.new`));
    const { path, trouble = '' } = replaceRepro(kept, 'raft-6', repro(4));
    assert.match(trouble, /could not be written/);
    assert.equal(readRepro(path).operations, 9);
    assert.ok(existsSync(path));
  });
});
