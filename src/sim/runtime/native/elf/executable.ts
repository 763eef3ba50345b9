/**
 * The part of `execve` that can still fail: finds the program behind any `#!` lines, and its
 * dynamic linker.
 */

import type { MappedFile } from '../call.ts';
import type { TaskIo } from '../descriptors/io.ts';
import { fail } from '../errors.ts';
import { ElfFile, PT, perFile, readRange, stringAt } from './file.ts';

const scriptsMax = 5;
const firstLineBytes = 256;
export const argumentBytesMax = 2 ** 21;

export interface Image {
  readonly file: MappedFile;
  readonly elf: ElfFile;
}

export interface Invocation {
  readonly path: string;
  readonly args: readonly Buffer[];
  readonly env: readonly Buffer[];
}

export interface Executable extends Invocation {
  readonly program: Image;
  readonly linker: Image | undefined;
}

const elfOf = perFile(({ hostPath }: MappedFile) => new ElfFile(hostPath));

function imageOf(io: TaskIo, path: string): Image {
  const file = { ...io.executable(path), isWritable: false };
  return { file, elf: elfOf(file) };
}

/** The interpreter and its one optional argument; empty if the file is no script. */
function interpreterOf(io: TaskIo, path: string): string[] {
  const start = readRange(io.executable(path).hostPath, 0, firstLineBytes).toString();
  const [, ...parts] = /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(start) ?? [];
  return parts.filter((part) => part !== '');
}

export function findExecutable(io: TaskIo, invocation: Invocation): Executable {
  let { path, args } = invocation;
  const bytes = [...args, ...invocation.env].reduce((sum, one) => sum + one.length + 9, 0);
  if (bytes > argumentBytesMax) fail('E2BIG');
  for (let depth = 0; depth <= scriptsMax; depth += 1) {
    const interpreter = interpreterOf(io, path);
    if (interpreter[0] === undefined) {
      const program = imageOf(io, path);
      const named = program.elf.segments.find(({ type }) => type === PT.INTERP);
      const linker = named && imageOf(io, stringAt(program.elf.read(named), 0));
      return { ...invocation, args, program, linker };
    }
    args = [...[...interpreter, path].map((word) => Buffer.from(word)), ...args.slice(1)];
    path = interpreter[0];
  }
  return fail('ELOOP');
}
