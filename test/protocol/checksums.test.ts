/** Stored events have the checksums of values, so the fast path must equal zlib's. */

import assert from 'node:assert/strict';
import { crc32 as expected } from 'node:zlib';
import { crc32 } from '#src/system-kind/messages/crc32';

describe('the checksum of a value', () => {
  it("is zlib's CRC-32, for text and bytes of any length", () => {
    const bytes = Array.from({ length: 256 }, (_, byte) => Uint8Array.of(byte, 7));
    for (const data of ['', 'term', 'naïve', '\ud800', 'x'.repeat(64), 'x'.repeat(65), ...bytes])
      for (const initial of [0, 1, 0xffffffff])
        assert.equal(crc32(data, initial), expected(data, initial));
  });
});
