/** Sparse file contents, against a dense buffer that is copied before every change. */

import assert from 'node:assert/strict';
import { mix } from '#src/sim/mix';
import { Contents } from '#src/sim/runtime/fs/file';

const resized = (bytes: Buffer, size: number): Buffer =>
  Buffer.concat([bytes, Buffer.alloc(size)], size);

describe('the contents of a simulated file', () => {
  it('match a dense buffer through writes, truncations, syncs and power losses, and notify watchers', () => {
    for (let seed = 0; seed < 100; seed += 1) {
      let draws = 0;
      const below = (bound: number) => mix(seed, draws++) % bound;
      const place = () => below(6) * 4096 + [0, 1, 4095, below(4096)][below(4)];
      let dense: Buffer = Buffer.alloc(place(), 255);
      let durable = dense;
      const contents = new Contents(dense);
      const mirror = resized(dense, 60_000);
      contents.watchers.add((at, size) =>
        contents.read(at, mirror.subarray(at, at + size).fill(0)),
      );
      for (let step = 1; step <= 20; step += 1) {
        const [kind, offset, bytes] = [below(7), place(), Buffer.alloc(1 + place(), step)];
        if (kind < 3) {
          contents.write(offset, bytes);
          dense = resized(dense, Math.max(dense.length, offset + bytes.length));
          dense.set(bytes, offset);
        } else if (kind < 5) {
          contents.truncate(offset);
          dense = resized(dense, offset);
        } else if (kind === 5) {
          contents.sync(contents.version);
          durable = dense;
        } else {
          contents.lose(undefined);
          dense = durable;
        }
        assert.ok(contents.bytes.equals(dense), `seed ${seed}, step ${step}`);
        assert.ok(mirror.equals(resized(dense, mirror.length)), `seed ${seed}, step ${step}`);
      }
    }
  });

  it('may be larger than memory', () => {
    const contents = new Contents();
    contents.truncate(2 ** 42);
    contents.write(2 ** 41, Buffer.from('far'));
    contents.sync(contents.version);
    contents.truncate(0);
    contents.lose(undefined);
    assert.deepEqual([contents.size, String(contents.slice(2 ** 41 - 1, 5))], [2 ** 42, '\0far\0']);
  });
});
