/** Constants of Linux that several kinds of descriptor share. */

import { abi } from '../arch/abi.ts';

export const O = {
  RDONLY: 0,
  WRONLY: 1,
  RDWR: 2,
  ACCMODE: 3,
  CREAT: 0x40,
  EXCL: 0x80,
  NOCTTY: 0x100,
  TRUNC: 0x200,
  APPEND: 0x400,
  NONBLOCK: 0x800,
  DSYNC: 0x1000,
  ASYNC: 0x2000,
  ...abi.openFlags,
  NOATIME: 0x4_0000,
  CLOEXEC: 0x8_0000,
  /** Without the bit of DSYNC, which libc adds. */
  SYNC: 0x10_0000,
  PATH: 0x20_0000,
  /** Without the bit of DIRECTORY, which libc adds. */
  TMPFILE: 0x40_0000,
} as const;

/** IN and OUT include their synonyms RDNORM and WRNORM. */
export const POLL = {
  IN: 0x41,
  PRI: 2,
  OUT: 0x104,
  ERR: 8,
  HUP: 0x10,
  NVAL: 0x20,
  RDHUP: 0x2000,
} as const;

/** The file types in a mode. */
export const S = {
  IFMT: 0o170000,
  IFIFO: 0o010000,
  IFCHR: 0o020000,
  IFDIR: 0o040000,
  IFREG: 0o100000,
  IFLNK: 0o120000,
  IFSOCK: 0o140000,
} as const;
