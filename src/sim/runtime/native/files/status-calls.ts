/**
 * Calls that read metadata. Owners, inode numbers and times of the host are replaced, so that a run
 * repeats elsewhere.
 */

import { File, type Inode } from '../../fs/inodes.ts';
import { abi } from '../arch/abi.ts';
import type { Call, CallTable } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { output } from '../descriptors/structs.ts';
import { errno } from '../errors.ts';
import * as layouts from '../layouts.ts';
import { pageBytes, pageCeil, platform } from '../platform.ts';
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
  const status = abi.stat.encode({
    st_dev: device,
    st_ino: number,
    st_nlink: links,
    st_mode: mode,
    st_uid: platform.id,
    st_gid: platform.id,
    st_rdev: special,
    st_size: size,
    st_blksize: pageBytes,
    st_blocks: blocks,
    st_atim: accessed,
    st_mtim: time,
    st_ctim: time,
  });
  return output(call, out, status);
}

function statx(call: Call, inode: Inode, out: number): number {
  const { device, number, links, mode, special, size, blocks } = statusOf(call, inode);
  const { accessed, modified: time } = timesOf(inode);
  const status = layouts.statx.encode({
    stx_mask: statxFields,
    stx_blksize: pageBytes,
    stx_nlink: links,
    stx_uid: platform.id,
    stx_gid: platform.id,
    stx_mode: mode,
    stx_ino: number,
    stx_size: size,
    stx_blocks: blocks,
    stx_atime: accessed,
    stx_btime: time,
    stx_ctime: time,
    stx_mtime: time,
    stx_rdev_major: special >> 8,
    stx_rdev_minor: special & 0xff,
    stx_dev_minor: device,
  });
  return output(call, out, status);
}

function statfs(call: Call, inode: Inode, out: number): number {
  const stored = inode.isVolatile ? magic.tmpfs : magic.ext4;
  const type = /^\/proc(\/|$)/.test(pathOf(inode)) ? magic.proc : stored;
  const free = diskBlocks * 0.75;
  const status = layouts.statfs.encode({
    f_type: type,
    f_bsize: pageBytes,
    f_blocks: diskBlocks,
    f_bfree: free,
    f_bavail: free,
    f_files: diskBlocks,
    f_ffree: free,
    f_namelen: nameBytesMax,
    f_frsize: pageBytes,
  });
  return output(call, out, status);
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
