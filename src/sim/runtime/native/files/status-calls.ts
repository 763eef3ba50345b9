/** Calls that read metadata. Owners, inode numbers and times of the host are replaced, so that a run repeats elsewhere. */

import { File, type Inode } from '../../fs/inodes.ts';
import type { Call, CallTable } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { ints, output, padded } from '../descriptors/structs.ts';
import { errno } from '../errors.ts';
import { pageBytes, pageCeil, platform } from '../platform.ts';
import { words } from '../words.ts';
import { Device } from './devices.ts';
import {
  AT,
  byLink,
  byPath,
  inodeAt,
  isRemoved,
  nameBytesMax,
  pathOf,
  requirePermission,
} from './paths.ts';
import { GeneratedFile } from './special-inodes.ts';
import { timesOf } from './times.ts';

const AT_STATX_SYNC_TYPE = 0x6000;
/** The basic fields and the time of birth. */
const statxFields = 0xfff;
const magic = { ext4: 0xef53, tmpfs: 0x0102_1994, proc: 0x9fa0 };
const diskBlocks = 2 ** 26;

function sizeOf(call: Call, inode: Inode): number {
  // Files in /proc have the size 0.
  if (inode instanceof GeneratedFile && inode.parent?.name === 'etc')
    return Buffer.byteLength(inode.generate(call));
  if (inode.target !== undefined) return Buffer.byteLength(inode.target);
  return inode instanceof File ? inode.size : pageBytes;
}

function statusOf(call: Call, inode: Inode) {
  const size = sizeOf(call, inode);
  return {
    device: inode.isVolatile ? 2 : 1,
    number: call.io.disk.volume.numberOf(inode),
    // 1 tells `find` that a directory's count says nothing about its subdirectories.
    links: isRemoved(inode) ? 0 : (inode instanceof File && inode.links) || 1,
    mode: inode.target === undefined ? inode.mode : S.IFLNK | 0o777,
    special: inode instanceof Device ? inode.number : 0,
    size,
    blocks: pageCeil(size) / 512,
  };
}

function stat(call: Call, inode: Inode, out: number): number {
  const { device, number, links, mode, special, size, blocks } = statusOf(call, inode);
  const { accessed, modified: time } = timesOf(inode);
  const head = [words(device, number, links), ints(mode, platform.id, platform.id, 0)];
  return output(
    call,
    out,
    Buffer.concat([...head, words(special, size, pageBytes, blocks), accessed, time, time], 144),
  );
}

function statx(call: Call, inode: Inode, out: number): number {
  const { device, number, links, mode, special, size, blocks } = statusOf(call, inode);
  const { accessed, modified: time } = timesOf(inode);
  const head = ints(statxFields, pageBytes, 0, 0, links, platform.id, platform.id, mode);
  const devices = ints(special >> 8, special & 0xff, 0, device);
  return output(
    call,
    out,
    Buffer.concat([head, words(number, size, blocks, 0), accessed, time, time, time, devices], 256),
  );
}

function statfs(call: Call, inode: Inode, out: number): number {
  const stored = inode.isVolatile ? magic.tmpfs : magic.ext4;
  const type = /^\/proc(\/|$)/.test(pathOf(inode)) ? magic.proc : stored;
  const free = diskBlocks * 0.75;
  const fields = words(
    type,
    pageBytes,
    diskBlocks,
    free,
    free,
    diskBlocks,
    free,
    0,
    nameBytesMax,
    pageBytes,
  );
  return output(call, out, padded(fields, 120));
}

function faccessat2(call: Call, base: number, at: number, wanted: number, flags: number): number {
  if (wanted & ~7) return errno.EINVAL;
  requirePermission(inodeAt(call, base, at, flags & ~AT.EACCESS), wanted | 0);
  return 0;
}

export const statusCalls: CallTable = {
  stat: (call, at, out) => stat(call, byPath(call, at), out),
  lstat: (call, at, out) => stat(call, byLink(call, at), out),
  fstat: (call, fd, out) => stat(call, call.io.table.entry(fd).description.inode, out),
  newfstatat: (call, base, at, out, flags) => stat(call, inodeAt(call, base, at, flags), out),
  statx: (call, base, at, flags, _fields, out) =>
    statx(call, inodeAt(call, base, at, flags & ~AT_STATX_SYNC_TYPE), out),
  statfs: (call, at, out) => statfs(call, byPath(call, at), out),
  fstatfs: (call, fd, out) => statfs(call, call.io.table.entry(fd).description.inode, out),
  access: (call, at, wanted) => faccessat2(call, AT.FDCWD, at, wanted, 0),
  faccessat: (call, base, at, wanted) => faccessat2(call, base, at, wanted, 0),
  faccessat2,
};
