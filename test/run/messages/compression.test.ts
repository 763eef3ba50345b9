import assert from 'node:assert/strict';
import { deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { inflated } from '#src/run/messages/body';

describe('a compressed message', () => {
  const message = Buffer.from('{"type":"vote","term":2}');
  for (const [name, compress] of Object.entries({
    gzip: gzipSync,
    deflate: deflateSync,
    zstd: zstdCompressSync,
  })) {
    it(`is decompressed unless it is truncated or too large: ${name}`, () => {
      assert.deepEqual(inflated(compress(message)), message);
      assert.equal(inflated(compress(Buffer.alloc(2 ** 20))).length, 2 ** 20);
      for (const bytes of [compress(message).subarray(0, 6), compress(Buffer.alloc(2 ** 25 + 1))])
        assert.deepEqual(inflated(bytes), bytes);
    });
  }
});
