/**
 * Maps a program and its dynamic linker into an empty process, and builds the initial stack as
 * Linux does.
 */

import { Elf64_Phdr } from '#packages/struct-layout/elf';
import { address } from '#packages/syscall-shim/protocol';
import { abi } from '../arch/abi.ts';
import { cpu } from '../arch/cpu.ts';
import type { Guest } from '../guest.ts';
import { MAP } from '../memory/address-space.ts';
import { mainStack, PROT, pageBytes, pageCeil, pageFloor, platform } from '../platform.ts';
import { hasQuietCalls } from '../schedule.ts';
import { setWord } from '../words.ts';
import { AT } from './auxiliary.ts';
import type { Executable, Image } from './executable.ts';
import { PT, type Segment } from './file.ts';

const programBase = 0x5555_0000_0000;
const heapStart = 0x5600_0000_0000;
const linkerBase = mainStack.end - 2 ** 29;
/** Strings take whole blocks, so that a longer path does not move the stack. */
const stringBlockBytes = 16_384;
/** Nor does a larger environment: some hash tables take their seeds from stack addresses. */
const reservedBytes = 2 ** 18;

export interface LoadedProgram extends Image {
  /** What was added to the file's addresses. */
  readonly base: number;
  /** Types and values, from which a debugger finds the program and its libraries. */
  readonly auxiliary: readonly number[];
}

export interface Loaded {
  readonly entry: number;
  readonly stack: number;
  /** The code that is known to keep frame pointers. */
  readonly framedCode: readonly [start: number, end: number];
}

const protectionOf = ({ flags }: Segment): number =>
  (flags & 4 ? PROT.READ : 0) | (flags & 2 ? PROT.WRITE : 0) | (flags & 1 ? PROT.EXEC : 0);

/** Returns what was added to the file's addresses. */
function mapImage({ space, memory }: Guest, { elf, file }: Image, preferred: number): number {
  const base = elf.isRelocatable ? preferred : 0;
  for (const segment of elf.loads) {
    const start = base + segment.address;
    const [at, dataEnd] = [pageFloor(start), start + segment.size];
    const protection = protectionOf(segment);
    if (segment.memorySize > segment.size)
      space.mapZeros(at, start + segment.memorySize - at, protection);
    if (segment.size === 0) continue;
    const [flags, offset] = [MAP.PRIVATE | MAP.FIXED, pageFloor(segment.offset)];
    space.map({ at, size: dataEnd - at, protection, flags, offset, file });
    if (segment.memorySize > segment.size)
      memory.write(dataEnd, Buffer.alloc(pageCeil(dataEnd) - dataEnd));
  }
  return base;
}

function auxiliaryVector({ elf }: Image, base: number, linkerAt: number): number[] {
  const first = elf.loads[0] as Segment;
  return [
    [AT.SYSINFO_EHDR, address.vdso],
    [AT.MINSIGSTKSZ, abi.minSignalStackBytes],
    [AT.HWCAP, cpu.capabilities()],
    [AT.PAGESZ, pageBytes],
    [AT.CLKTCK, 100],
    [AT.PHDR, base + first.address - first.offset + elf.segmentsOffset],
    [AT.PHENT, Elf64_Phdr.sizeof],
    [AT.PHNUM, elf.segments.length],
    [AT.BASE, linkerAt],
    [AT.ENTRY, base + elf.entry],
    ...[AT.UID, AT.EUID, AT.GID, AT.EGID].map((type) => [type, platform.id]),
    [AT.SECURE, 0],
  ].flat();
}

/** Returns the stack pointer. */
function writeStack(guest: Guest, { path, args, env }: Executable, auxiliary: number[]): number {
  const seed = Uint32Array.from({ length: 4 }, () => guest.tree.process.bits('exec'));
  const [random, machine, name] = [
    Buffer.from(seed.buffer),
    Buffer.from(abi.machine),
    Buffer.from(path),
  ];
  const size = [random, machine, name, ...args, ...env].reduce(
    (sum, one) => sum + one.length + 1,
    8,
  );
  const strings = Buffer.alloc(size);
  const stringsAt = mainStack.end - Math.ceil(size / stringBlockBytes) * stringBlockBytes;
  let used = 0;
  const place = (bytes: Buffer): number => {
    const at = stringsAt + used;
    used += bytes.copy(strings, used) + 1;
    return at;
  };
  const values = [
    [args.length, ...args.map(place), 0, ...env.map(place), 0, ...auxiliary],
    [AT.EXECFN, place(name), AT.PLATFORM, place(machine), AT.RANDOM, place(random), AT.NULL, 0],
  ].flat();
  const table = Buffer.alloc(8 * values.length);
  for (const [i, value] of values.entries()) setWord(table, 8 * i, value);
  const stack = pageFloor(Math.min(stringsAt - table.length, mainStack.end - reservedBytes));
  guest.memory.write(stringsAt, strings);
  guest.memory.write(stack, table);
  return stack;
}

export function load(guest: Guest, executable: Executable): Loaded {
  const { program, linker } = executable;
  const base = mapImage(guest, program, programBase);
  if (program.elf.goTable && hasQuietCalls(guest.tree.process))
    cpu.patchGoRuntime(guest, program.elf, base);
  const linkerAt = linker === undefined ? 0 : mapImage(guest, linker, linkerBase);
  const stackSegment = program.elf.segments.find(({ type }) => type === PT.GNU_STACK);
  const protection = PROT.READ | PROT.WRITE | (stackSegment ? protectionOf(stackSegment) : 0);
  guest.space.mapZeros(mainStack.start, mainStack.end - mainStack.start, protection);
  guest.space.heap = { start: heapStart, end: heapStart };
  const text = program.elf.goTable && program.elf.sections.get('.text');
  const auxiliary = auxiliaryVector(program, base, linkerAt);
  guest.program = { ...program, base, auxiliary: [...auxiliary, AT.NULL, 0] };
  return {
    entry: linker === undefined ? base + program.elf.entry : linkerAt + linker.elf.entry,
    stack: writeStack(guest, executable, auxiliary),
    framedCode: text ? [base + text.address, base + text.address + text.size] : [0, 0],
  };
}
