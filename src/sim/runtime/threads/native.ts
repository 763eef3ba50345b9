/** The threads of a program in C, C++ or Rust, with source lines where it has them. */

import { getOrCreate } from '#packages/core/maps';
import type { Stack, StackFrame } from '#reports/threads/types';
import { sourceLineOf, statementsIn } from '../native/diagnostics/source-line.ts';
import { isRuntime, type NativeFrame, unwind } from '../native/diagnostics/stack-trace.ts';
import type { ElfFile } from '../native/elf/file.ts';
import type { Target } from './target.ts';

/** For programs without debug information. */
const libraryName = /^<?(?:tokio|mio|hyper|futures\w*|crossbeam\w*|boost|asio|absl|grpc\w*)::/;

function describe(frame: NativeFrame, elf: ElfFile): StackFrame {
  const { name = '?', place, path } = frame;
  if (isRuntime(frame) || name === '_start') return { name, place, origin: 'runtime' };
  if (path !== elf.hostPath || libraryName.test(name)) return { name, place, origin: 'library' };
  const statements = statementsIn(elf);
  if (statements.length === 0) return { name, place, origin: 'application' };
  const line = sourceLineOf(frame, statements);
  return line ? { name, place: line, origin: 'application' } : { name, place, origin: 'library' };
}

export function nativeStacks(target: Target, elf: ElfFile): Stack[] {
  const space = { regions: target.regions, word: target.memory.word, cacheKey: target };
  const described = new Map<string, StackFrame>();
  return target.threads().map((registers) => ({
    kind: 'thread',
    frames: (registers ? unwind(space, registers) : []).map((frame) =>
      getOrCreate(described, frame.place, () => describe(frame, elf)),
    ),
  }));
}
