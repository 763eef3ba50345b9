/**
 * glibc's /etc/ld.so.cache changes with every installed package, and would change every run with it. Programs get only the entries that
 * the dynamic linker would not find by itself, such as those in /usr/local/lib.
 */

import { existsSync, readFileSync } from 'node:fs';
import type { Call } from '../call.ts';
import { ints, noBytes, padded } from '../descriptors/structs.ts';

const path = '/etc/ld.so.cache';
const magic = 'glibc-ld.so.cache1.1';
const [headerBytes, entryBytes] = [48, 24];
/** The flags of an x86-64 library. */
const nativeLibrary = 0x303;
const inDefaultDirectory = /^(\/usr)?\/lib(64|\/x86_64-linux-gnu)?\/[^/]+$/;

function reduce(cache: Buffer): Buffer {
  if (cache.toString('latin1', 0, magic.length) !== magic) return cache;
  const textAt = (at: number): string => cache.toString('latin1', at, cache.indexOf(0, at) + 1);
  const libraries = Array.from({ length: cache.readUInt32LE(magic.length) }, (_, i) =>
    cache.subarray(headerBytes + i * entryBytes),
  )
    .filter((entry) => entry.readInt32LE(0) === nativeLibrary && entry.readBigInt64LE(16) === 0n)
    .map((entry) => ({ name: textAt(entry.readUInt32LE(4)), file: textAt(entry.readUInt32LE(8)) }))
    // The first of equal names wins.
    .filter(
      ({ name, file }, i, all) => name !== all[i - 1]?.name && !inDefaultDirectory.test(file),
    );
  let strings = '';
  const entries = libraries.map(({ name, file }) => {
    const at = headerBytes + libraries.length * entryBytes + strings.length;
    strings += name + file;
    return padded(ints(nativeLibrary, at, at + name.length), entryBytes);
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
