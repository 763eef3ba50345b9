import assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { planCorruption } from '#nemesis/world/corruption';
import { Unavailable } from '#nemesis/world/world';
import { stream } from '#packages/core/random/random';
import { damageFiles } from '#src/cluster/file-damage';

/** Two sectors of text, two of zeros, one of text, and zeros up to the end. */
const log = Buffer.concat([
  Buffer.alloc(1024, 'ab'),
  Buffer.alloc(1024),
  Buffer.alloc(300, 'c'),
  Buffer.alloc(5000),
]);

const random = (seed: number) => stream(seed, 'damage');

function damagedBytes(original: Buffer, damage, source): Buffer {
  let bytes = Buffer.from(original);
  const file = {
    path: 'log',
    size: bytes.length,
    allocated: bytes.length,
    modifiedMs: 0,
    read: () => original,
  };
  for (const step of planCorruption([file], damage, source).steps) {
    if (step.kind === 'resize') bytes = bytes.subarray(0, step.size);
    else bytes.set(step.bytes, step.offset);
  }
  return bytes;
}

async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-damage-'));
  try {
    await use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe('format-agnostic file corruption', () => {
  it('flips one bit in each of the requested number of written sectors', () => {
    for (let seed = 0; seed < 50; seed += 1) {
      const bytes = damagedBytes(log, { kind: 'bit-rot', sectors: 2, seed }, random(seed));
      assert.ok(bytes.length === log.length);
      const flipped = [...bytes].flatMap((byte, n) => {
        const difference = byte ^ (log[n] ?? 0);
        return difference === 0 ? [] : [{ sector: Math.floor(n / 512), difference }];
      });
      assert.equal(flipped.length, 2);
      assert.equal(new Set(flipped.map(({ sector }) => sector)).size, 2);
      for (const { sector, difference } of flipped) {
        assert.ok([0, 1, 4].includes(sector));
        assert.equal(difference & (difference - 1), 0, `${difference} is more than one bit`);
      }
    }
  });

  it('overwrites one sector with another for a misdirected write', () => {
    const bytes = damagedBytes(log, { kind: 'misdirected', seed: 1 }, random(1));
    assert.ok(!bytes.equals(log) && bytes.length === log.length);
    const known = [0, 1, 4].map((n) => log.toString('latin1', n * 512, (n + 1) * 512));
    const changed = [0, 1, 2, 3, 4].filter(
      (n) => !bytes.subarray(n * 512, (n + 1) * 512).equals(log.subarray(n * 512, (n + 1) * 512)),
    );
    assert.equal(changed.length, 1);
    const [at = 0] = changed;
    assert.ok(known.includes(bytes.toString('latin1', at * 512, (at + 1) * 512)));
  });

  it('truncates relative to the end of the data, ignoring trailing zeros', () => {
    const cut = damagedBytes(log, { kind: 'truncated', bytes: 100 }, random(1));
    assert.equal(cut.length, 2248);
    const all = damagedBytes(log, { kind: 'truncated', bytes: 100_000 }, random(1));
    assert.equal(all.length, 0);
  });

  it('is unavailable if there is no data', async () => {
    const damage = { kind: 'bit-rot', sectors: 1, seed: 1 } as const;
    assert.throws(() => damagedBytes(Buffer.alloc(4096), damage, random(1)), Unavailable);
    await withFolder(async (folder) => {
      await assert.rejects(damageFiles(folder, damage, random(1)), Unavailable);
      await assert.rejects(damageFiles(folder, { kind: 'wiped' }, random(1)), Unavailable);
    });
  });

  it('corrupts only the largest or the newest file, and reports which', async () => {
    const hit = new Set<string>();
    for (let seed = 0; seed < 12; seed += 1) {
      await withFolder(async (folder) => {
        mkdirSync(join(folder, 'deep'));
        const texts = { 'deep/large': 3000, latest: 1000, other: 2000 };
        for (const [name, size] of Object.entries(texts)) {
          writeFileSync(join(folder, name), Buffer.alloc(size, 'x'));
          utimesSync(join(folder, name), 1, name === 'latest' ? 3 : 2);
        }
        // The largest and newest file, but only preallocated.
        writeFileSync(join(folder, 'reserved'), Buffer.alloc(9000));
        const damage = { kind: 'bit-rot', sectors: 1, seed } as const;
        const done = await damageFiles(folder, damage, random(seed));
        const changed = Object.entries(texts).filter(
          ([name, size]) => !readFileSync(join(folder, name)).equals(Buffer.alloc(size, 'x')),
        );
        assert.equal(changed.length, 1);
        const name = changed[0]?.[0] ?? '';
        assert.ok(done.startsWith(`${name}: a flipped bit at `), done);
        hit.add(name);
      });
    }
    assert.deepEqual([...hit].toSorted(), ['deep/large', 'latest']);
  });

  it('chooses among the files that match a pattern, by name or by path', async () => {
    await withFolder(async (folder) => {
      mkdirSync(join(folder, 'a/msgs'), { recursive: true });
      writeFileSync(join(folder, 'a/msgs/1.blk'), 'text');
      writeFileSync(join(folder, 'spare'), Buffer.alloc(9000, 'x'));
      const rot = (files: string) =>
        damageFiles(folder, { kind: 'bit-rot', sectors: 1, seed: 1, files }, random(1));
      for (const files of ['*.blk', '**/msgs/*', 'a/**'])
        assert.match(await rot(files), /^a\/msgs\/1\.blk: /);
      await assert.rejects(rot('*.wal'), {
        name: 'Unavailable',
        message: 'no file with content matches *.wal; the data folder has spare, a/msgs/1.blk',
      });
      await damageFiles(folder, { kind: 'wiped', files: '*.blk' }, random(1));
      assert.deepEqual(readdirSync(folder, { recursive: true }).toSorted(), [
        'a',
        'a/msgs',
        'spare',
      ]);
    });
  });

  it('wipes all files but keeps the directory', async () => {
    await withFolder(async (folder) => {
      mkdirSync(join(folder, 'deep'));
      writeFileSync(join(folder, 'deep', 'file'), 'text');
      assert.equal(await damageFiles(folder, { kind: 'wiped' }, random(1)), 'all 1 files are gone');
      assert.deepEqual(readdirSync(folder), []);
    });
  });
});
