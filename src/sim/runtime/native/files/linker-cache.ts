/**
 * glibc's /etc/ld.so.cache changes with every installed package, and would change every run with
 * it. Programs get only the entries that the dynamic linker would not find by itself, such as those
 * in /usr/local/lib, and those of the C and C++ runtimes, which spare most programs a search.
 */

import { existsSync, readFileSync } from 'node:fs';
import { i32, i64, struct, u32 } from '#packages/struct-layout/struct';
import { abi } from '../arch/abi.ts';
import type { Call } from '../call.ts';
import { ints, noBytes } from '../descriptors/structs.ts';

const path = '/etc/ld.so.cache';
const magic = 'glibc-ld.so.cache1.1';
const headerBytes = 48;
const file_entry = struct({ flags: i32, key: u32, value: u32, osversion: u32, hwcap: i64 });
const inDefaultDirectory = new RegExp(`^(/usr)?/lib(64|/${abi.machine}-linux-gnu)?/[^/]+$`);
const runtimeLibrary = /^lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+)\.so\./;

function reduce(cache: Buffer): Buffer {
  if (cache.toString('latin1', 0, magic.length) !== magic) return cache;
  const textAt = (at: number): string => cache.toString('latin1', at, cache.indexOf(0, at) + 1);
  const libraries = Array.from({ length: cache.readUInt32LE(magic.length) }, (_, i) =>
    file_entry.decode(cache, headerBytes + i * file_entry.sizeof),
  )
    .filter((entry) => entry.flags === abi.libraryFlags && entry.hwcap === 0)
    .map((entry) => ({ name: textAt(entry.key), file: textAt(entry.value) }))
    // The first of equal names wins.
    .filter(({ name }, i, all) => name !== all[i - 1]?.name)
    .filter(({ name, file }) => runtimeLibrary.test(name) || !inDefaultDirectory.test(file));
  let strings = '';
  const entries = libraries.map(({ name, file }) => {
    const at = headerBytes + libraries.length * file_entry.sizeof + strings.length;
    strings += name + file;
    return file_entry.encode({ flags: abi.libraryFlags, key: at, value: at + name.length });
  });
  const header = Buffer.concat(
    [Buffer.from(magic), ints(entries.length, strings.length)],
    headerBytes,
  );
  return Buffer.concat([header, ...entries, Buffer.from(strings, 'latin1')]);
}

const read = (): Buffer => (existsSync(path) ? readFileSync(path) : noBytes);
let reduced: Buffer | undefined;

export function linkerCache({ io, process }: Call): Buffer {
  // Python's ctypes and JNA search the output of `ldconfig -p`.
  if (/\/ldconfig[^/]*$/.test(io.program)) {
    process.simulation.hostFiles.add(path);
    return read();
  }
  reduced ??= reduce(read());
  return reduced;
}
