/** FUSE structs, against the offsets in the kernel's header. */

import assert from 'node:assert/strict';
import { constants } from 'node:os';
import * as fc from 'fast-check';
import {
  type Attributes,
  attributesResponse,
  createResponse,
  decodeAttributeChange,
  decodeHeader,
  ErrnoError,
  entriesResponse,
  entryResponse,
  finish,
  initResponse,
  names,
  opcodes,
  outHeaderBytes,
  response,
} from '#packages/faulty-folder/protocol';

const seen: Attributes = {
  ino: 77n,
  size: 5_000_000_000n,
  blocks: 8n,
  atimeNs: 1_500_000_000_000_000_001n,
  mtimeNs: 1_600_000_000_000_000_002n,
  ctimeNs: 1_700_000_000_000_000_003n,
  mode: 0o100644n,
  nlink: 2n,
  uid: 1000n,
  gid: 1001n,
  rdev: 0n,
  blksize: 4096n,
};

/** Parses directory entries as getdents(2) does. */
function entriesOf(frame: Buffer): readonly { name: string; type: number; next: number }[] {
  const found = [];
  for (let at = outHeaderBytes; at < frame.length;) {
    const length = frame.readUInt32LE(at + 16);
    found.push({
      name: frame.toString('utf8', at + 24, at + 24 + length),
      type: frame.readUInt32LE(at + 20),
      next: Number(frame.readBigUInt64LE(at + 8)),
    });
    at += 24 + Math.ceil(length / 8) * 8;
  }
  return found;
}

describe('the FUSE protocol', () => {
  it('decodes the opcode, inode and caller of a request', () => {
    const request = Buffer.alloc(40);
    request.writeUInt32LE(40, 0);
    request.writeUInt32LE(opcodes.fsync, 4);
    request.writeBigUInt64LE(0xffff_ffff_ffffn, 8);
    request.writeBigUInt64LE(12n, 16);
    request.writeUInt32LE(1000, 24);
    request.writeUInt32LE(1001, 28);
    request.writeUInt32LE(4711, 32);
    assert.deepEqual(decodeHeader(request), {
      opcode: 20,
      unique: 0xffff_ffff_ffffn,
      inode: 12,
      uid: 1000,
      gid: 1001,
      thread: 4711,
    });
  });

  it('encodes the length, negative errno and request ID of a response', () => {
    const frame = finish(response(8), 99n, constants.errno.EIO);
    assert.deepEqual(
      [frame.length, frame.readUInt32LE(0), frame.readInt32LE(4), frame.readBigUInt64LE(8)],
      [24, 24, -5, 99n],
    );
    assert.equal(finish(response(0), 99n).readInt32LE(4), 0);
  });

  it('encodes attributes, alone and in entries', () => {
    const frames = [
      { frame: attributesResponse(seen), at: 16 + 16, bytes: 104 },
      { frame: entryResponse(5, seen), at: 16 + 40, bytes: 128 },
      { frame: createResponse(5, seen), at: 16 + 40, bytes: 144 },
    ];
    for (const { frame, at, bytes } of frames) {
      assert.equal(frame.length, outHeaderBytes + bytes);
      assert.equal(frame.readBigUInt64LE(at), 77n);
      assert.equal(frame.readBigUInt64LE(at + 8), 5_000_000_000n);
      assert.equal(frame.readBigUInt64LE(at + 32), 1_600_000_000n);
      assert.equal(frame.readUInt32LE(at + 52), 2);
      assert.equal(frame.readUInt32LE(at + 60), 0o100644);
      assert.equal(frame.readUInt32LE(at + 64), 2);
      assert.equal(frame.readUInt32LE(at + 68), 1000);
    }
    assert.equal(entryResponse(5, seen).readBigUInt64LE(16), 5n);
    // Entries and attributes of files are not cached.
    assert.equal(entryResponse(5, seen).readBigUInt64LE(32), 0n);
    assert.equal(attributesResponse(seen).readBigUInt64LE(16), 0n);
  });

  it('negotiates the version, without the write-back cache', () => {
    const body = Buffer.alloc(64);
    body.writeUInt32LE(7, 0);
    body.writeUInt32LE(45, 4);
    body.writeUInt32LE(131_072, 8);
    body.writeUInt32LE(0xffff_ffff, 12);
    const frame = initResponse(body);
    assert.deepEqual([frame.readUInt32LE(16), frame.readUInt32LE(20)], [7, 31]);
    const writebackCache = 1 << 16;
    assert.equal(frame.readUInt32LE(28) & writebackCache, 0);
  });

  it('decodes NUL-terminated names, and rejects invalid UTF-8', () => {
    assert.deepEqual(names(Buffer.from('xxold\0nëw\0'), 2, 2), ['old', 'nëw']);
    assert.throws(() => names(Buffer.from('old'), 0, 1), ErrnoError);
    assert.throws(() => names(Buffer.from([0xff, 0xfe, 0]), 0, 1), ErrnoError);
  });

  it('paginates a directory listing without gaps or duplicates', async () => {
    const entry = fc
      .tuple(
        fc.string({ minLength: 1, maxLength: 40, unit: fc.constantFrom('a', 'ö', '.', '7') }),
        fc.constantFrom(4, 8, 10),
      )
      .map(([name, type]) => ({ name, type }));
    await fc.assert(
      fc.property(
        fc.array(entry, { maxLength: 30 }),
        fc.integer({ min: 104, max: 500 }),
        (entries, bytes) => {
          const found: { name: string; type: number }[] = [];
          for (let from = 0; ;) {
            const frame = entriesResponse(entries, from, bytes);
            assert.ok(frame.length - outHeaderBytes <= bytes);
            const piece = entriesOf(frame);
            const last = piece.at(-1);
            if (last === undefined) break;
            found.push(...piece.map(({ name, type }) => ({ name, type })));
            from = last.next;
          }
          assert.deepEqual(found, entries);
        },
      ),
    );
  });

  it('decodes only the attributes that SETATTR marks as valid', () => {
    const body = Buffer.alloc(88);
    assert.deepEqual(decodeAttributeChange(body), {});
    body.writeBigUInt64LE(4096n, 16);
    body.writeBigUInt64LE(7n, 40);
    body.writeUInt32LE(5, 60);
    body.writeUInt32LE(0o600, 68);
    body.writeUInt32LE(8, 0);
    assert.deepEqual(decodeAttributeChange(body), { size: 4096 });
    body.writeUInt32LE(1 | 16 | 128 | 32, 0);
    assert.deepEqual(decodeAttributeChange(body), {
      mode: 0o600,
      atimeNs: 'now',
      mtimeNs: 7_000_000_005n,
    });
  });
});
