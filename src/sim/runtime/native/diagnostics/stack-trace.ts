/** The call stack of a suspended thread. Reading it has no effect on the run. */

import { basename } from 'node:path';
import { getOrCreate } from '#packages/core/maps';
import { abi } from '../arch/abi.ts';
import type { FrameRule, Registers } from '../arch/types.ts';
import { registersOf } from '../debug/registers.ts';
import { ElfFile } from '../elf/file.ts';
import { hex } from '../errors.ts';
import type { Guest } from '../guest.ts';
import type { Thread } from '../thread.ts';
import { frameRulesOf } from './frame-rules.ts';
import { type FunctionAt, namesOf } from './symbols.ts';

export interface NativeFrame {
  /** Undefined without symbols. */
  readonly name: string | undefined;
  /** The file and address, as `addr2line` takes them: `server+0x11c9`. */
  readonly place: string;
  readonly path: string;
  /** Both as the file has them. */
  readonly address: number;
  readonly functionStart: number | undefined;
}

export interface FileRegion {
  readonly start: number;
  readonly end: number;
  readonly offset: number;
  readonly path: string;
}

export type ThreadRegisters = Pick<Registers, 'pc' | 'sp' | 'fp' | 'link'>;

/** An address space, simulated or real. */
interface Space {
  readonly regions: readonly FileRegion[];
  readonly word: (at: number) => number;
  /** The tables of its files are kept as long as this. */
  readonly cacheKey: object;
}

export const isRuntime = ({ name = '', place }: NativeFrame): boolean =>
  /^(libc|libpthread|libstdc\+\+|libgcc_s|ld)[.-]/.test(place) ||
  /^(<?(std|core|alloc|panic_abort|parking_lot\w*)::|(runtime|syscall|internal|sync|time)[./]|__|rust_(?!\w*::))/.test(
    name,
  );

export const fileRegionsOf = ({ space }: Guest): FileRegion[] =>
  space.regions.flatMap(({ start, end, offset, file }) =>
    file ? { start, end, offset, path: file.path } : [],
  );

interface Tables {
  readonly elf: ElfFile;
  readonly functionAt: FunctionAt;
  readonly ruleOf: (address: number) => FrameRule | undefined;
}

const framesMax = 40;
const { fp, sp, atEntry, hasRecordAtTop } = abi.frames;
/** For Go, generated code and the vDSO. */
const byFramePointer: FrameRule = { register: fp, offset: 16, savedFp: -16, savedReturn: -8 };

const cachedTables = new WeakMap<object, Map<string, Tables>>();

/** The look-ups are linear, and thousands of threads may wait at one address. */
function memoized<T>(find: (address: number) => T): (address: number) => T {
  const found = new Map<number, readonly [T]>();
  return (address) => getOrCreate(found, address, () => [find(address)] as const)[0];
}

function tablesOf(key: object, path: string): Tables {
  const known = cachedTables.get(key) ?? new Map<string, Tables>();
  cachedTables.set(key, known);
  if (!known.has(path)) {
    const elf = new ElfFile(path);
    known.set(path, {
      elf,
      functionAt: memoized(namesOf(elf)),
      ruleOf: memoized(frameRulesOf(elf)),
    });
  }
  return known.get(path) as Tables;
}

function lookUp(
  { regions, cacheKey }: Space,
  pc: number,
): { frame?: NativeFrame; rule: FrameRule } {
  const region = regions.find(({ start, end }) => pc >= start && pc < end);
  // A pc of 0 follows the call of a null pointer.
  if (region === undefined) return { rule: pc <= 0 ? atEntry : byFramePointer };
  const { path } = region;
  const { elf, functionAt, ruleOf } = tablesOf(cacheKey, path);
  const position = region.offset + pc - region.start;
  const segment = elf.loads.findLast(({ offset }) => offset <= position);
  const address = position + (segment === undefined ? 0 : segment.address - segment.offset);
  const { name, address: functionStart } = functionAt(address) ?? {};
  const frame = { name, place: `${basename(path)}+${hex(address)}`, path, address, functionStart };
  return { frame, rule: ruleOf(address) ?? byFramePointer };
}

/**
 * Whether the innermost function has no frame record, like a leaf in Go. Otherwise the link
 * register is saved in that record, or points into the function itself.
 */
function isFrameless(space: Space, { pc, fp: base, link }: ThreadRegisters): boolean {
  if (link === undefined || link === space.word(base + 8)) return false;
  return lookUp(space, pc).frame?.name !== lookUp(space, link - 1).frame?.name;
}

/** Innermost first. Code that belongs to no file is omitted. */
export function unwind(space: Space, registers: ThreadRegisters): readonly NativeFrame[] {
  let { pc, sp: stack, fp: base, link = 0 } = registers;
  let isStackExact = true;
  const frames: NativeFrame[] = [];
  try {
    for (let depth = 0; depth < framesMax && (depth === 0 || pc > 0); depth += 1) {
      let { frame, rule } = lookUp(space, pc);
      if (frame !== undefined) frames.push(frame);
      if (depth === 0 && rule === byFramePointer && isFrameless(space, registers)) rule = atEntry;
      if (rule.register !== fp && rule.register !== sp) break;
      if (isStackExact || rule.savedFp === undefined)
        stack = (rule.register === fp ? base : stack) + rule.offset;
      else stack = base - rule.savedFp;
      isStackExact = hasRecordAtTop || rule !== byFramePointer;
      if (rule.savedFp !== undefined) base = space.word(stack + rule.savedFp);
      // The return address may already belong to the next function.
      pc = (rule.savedReturn === undefined ? link : space.word(stack + rule.savedReturn)) - 1;
      link = 0;
    }
  } catch {
    // The trace ends at a corrupt stack, or at a file that cannot be read.
  }
  return frames;
}

export const stackTrace = ({ guest, memory, process, tid }: Thread): readonly NativeFrame[] =>
  unwind(
    { regions: fileRegionsOf(guest), word: (at) => memory.int64(at), cacheKey: process.simulation },
    registersOf(guest, tid),
  );
