/** The memory mappings of a real process, from proc_pid_maps(5). */

import { readFileSync } from 'node:fs';

export interface RealMapping {
  readonly start: number;
  readonly end: number;
  /** As in `r-xp`. */
  readonly permissions: string;
  readonly offset: number;
  /** The file's major and minor device numbers and its inode, in decimal and with commas. */
  readonly fileId: string;
  /** On the host. Undefined for private anonymous memory. */
  readonly path: string | undefined;
  /** `VmFlags`, which only `smaps` has. */
  readonly flags: readonly string[];
}

const pattern =
  /^(\w+)-(\w+) (\S+) (\w+) (\w+):(\w+) (\d+) *(\/.*)?.*(?:(?:\n[A-Z].*)*?\nVmFlags: (.*))?/gm;

const fromHex = (digits = ''): number => Number.parseInt(digits, 16);

/** `smaps` is slow, because Linux walks the page tables for it. */
export const readMappings = (pid: number, file: 'maps' | 'smaps' = 'maps'): RealMapping[] =>
  Array.from(
    readFileSync(`/proc/${pid}/${file}`, 'utf8').matchAll(pattern),
    ([, start, end, permissions = '', offset, major, minor, inode, path, flags]) => ({
      start: fromHex(start),
      end: fromHex(end),
      permissions,
      offset: fromHex(offset),
      fileId: [fromHex(major), fromHex(minor), inode].join(),
      path,
      flags: flags?.split(' ') ?? [],
    }),
  );
