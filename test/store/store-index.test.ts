import assert from 'node:assert/strict';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { indexFile, StoreIndex } from '#src/store/store-index';
import { writeRun } from './support.ts';

describe('the index of a store', () => {
  let outside = '';
  let store = '';
  beforeEach(() => {
    outside = mkdtempSync(join(tmpdir(), 'dissent-index-'));
    store = join(outside, 'store');
    mkdirSync(store);
  });
  afterEach(() => rmSync(outside, { recursive: true }));

  const run = (day: number, exitCode = 0): string =>
    writeRun(store, {
      path: `raft-register/2026-12-0${day}T01-00-00.000`,
      startedAt: `2026-12-0${day}T01:00:00.000Z`,
      exitCode,
    });
  const listed = async (index: StoreIndex) =>
    (await index.read()).entries.map(({ path, verdict }) => [path.slice(14, 24), verdict]);

  it('picks up new, changed and removed runs on refresh and after a restart', async () => {
    const [first, second] = [run(1), run(2, 1)];
    const index = new StoreIndex(store);
    assert.deepEqual(await listed(index), [
      ['2026-12-02', 'violation'],
      ['2026-12-01', 'valid'],
    ]);
    assert.ok(existsSync(join(store, indexFile)));
    run(3);
    writeFileSync(join(first, 'results.json'), '{"exitCode": 3}');
    rmSync(second, { recursive: true });
    const now = [
      ['2026-12-03', 'valid'],
      ['2026-12-01', 'not-recovered'],
    ];
    assert.deepEqual(await listed(index), now);
    assert.deepEqual(await listed(new StoreIndex(store)), now);
  });

  it('reads only what has changed', async () => {
    for (let day = 1; day <= 9; day += 1) run(day);
    await new StoreIndex(store).read();
    const file = join(store, indexFile);
    // Marks the cached entries, which are reused while their files are unchanged.
    const { owner, entries } = JSON.parse(readFileSync(file, 'utf8'));
    for (const { entry } of entries) entry.workload = 'from the index';
    writeFileSync(file, JSON.stringify({ owner, entries }));
    run(4);
    const { entries: found } = await new StoreIndex(store).read();
    const reread = found.filter(({ workload }) => workload === 'register');
    assert.deepEqual(
      reread.map(({ path }) => path),
      ['raft-register/2026-12-04T01-00-00.000'],
    );
  });

  it('flags corrupt, incomplete, unrelated and symlinked entries, and lists the rest', async () => {
    truncateSync(join(run(1), 'results.json'), 30);
    const odder = '{"exitCode": 1, "checkers": {"x": {"valid": false, "anomalies": 5}}}';
    writeFileSync(join(run(7), 'results.json'), odder);
    writeFileSync(join(run(2), 'results.json'), '{"formatVersion": 99}');
    rmSync(join(run(3), 'results.json'));
    const linked = run(4);
    rmSync(join(linked, 'test.json'));
    writeFileSync(join(outside, 'secret.json'), '{"system": "secret"}');
    symlinkSync(join(outside, 'secret.json'), join(linked, 'test.json'));
    mkdirSync(join(store, 'raft-register', '2026-12-05T01-00-00.000'));
    mkdirSync(join(store, 'photos', 'summer'), { recursive: true });
    writeFileSync(join(store, 'photos', 'summer', 'a.jpg'), '');
    symlinkSync(outside, join(store, 'elsewhere'));
    run(6);
    const { entries, odd } = await new StoreIndex(store).read();
    assert.deepEqual(
      entries.map(({ verdict }) => verdict),
      ['damaged', 'valid', 'running', 'damaged', 'damaged'],
    );
    assert.match(entries[3]?.reason ?? '', /newer Dissent/);
    assert.match(entries[4]?.reason ?? '', /results\.json cannot be read/);
    assert.deepEqual(odd.map(({ path }) => path).toSorted(), [
      'elsewhere',
      'photos',
      'raft-register/2026-12-04T01-00-00.000',
      'raft-register/2026-12-05T01-00-00.000',
    ]);
    assert.doesNotMatch(JSON.stringify({ entries, odd }), /secret/);
  });

  it('is rebuilt if corrupt or from another store, and rejects a missing directory', async () => {
    run(1);
    const file = join(store, indexFile);
    await new StoreIndex(store).read();
    appendFileSync(file, '}');
    assert.equal((await listed(new StoreIndex(store))).length, 1);
    const foreign = { owner: 'somebody', entries: [{ stamps: {}, entry: { path: 'x' } }] };
    writeFileSync(file, JSON.stringify(foreign));
    assert.equal((await listed(new StoreIndex(store))).length, 1);
    assert.throws(() => new StoreIndex(join(store, 'nowhere')), BadInput);
  });
});
