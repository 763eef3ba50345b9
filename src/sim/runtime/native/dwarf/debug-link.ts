/** Finds debug information that `objcopy --add-gnu-debuglink` has left in another file. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import zlib from 'node:zlib';
import { ElfFile, stringAt } from '../elf/file.ts';

/** Searches where gdb does. The checksum rejects the file of another build. */
export function debugFileOf(elf: ElfFile): ElfFile {
  const link = elf.read(elf.sections.get('.gnu_debuglink'));
  if (link.length < 8 || elf.sections.has('.debug_info')) return elf;
  const checksum = link.readUInt32LE(link.length - 4);
  const folder = dirname(elf.hostPath);
  const found = [folder, join(folder, '.debug'), join('/usr/lib/debug', folder)]
    .map((one) => join(one, stringAt(link, 0)))
    .filter((path) => existsSync(path) && statSync(path).isFile())
    .find((path) => zlib.crc32(readFileSync(path)) === checksum);
  return found === undefined ? elf : new ElfFile(found);
}
