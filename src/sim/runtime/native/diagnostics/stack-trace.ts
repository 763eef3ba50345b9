/** The call stack of a suspended thread. Reading it has no effect on the run. */

import { basename } from 'node:path';
import type { Simulation } from '../../kernel/simulation.ts';
import { abi } from '../arch/abi.ts';
import type { FrameRule, Registers } from '../arch/types.ts';
import { registersOf } from '../debug/registers.ts';
import { ElfFile } from '../elf/file.ts';
import { hex } from '../errors.ts';
import type { Thread } from '../thread.ts';
import { frameRulesOf } from './frame-rules.ts';
import { type NameOf, namesOf } from './symbols.ts';

export interface NativeFrame {
  /** Undefined without symbols. */
  readonly name: string | undefined;
  /** The file and address, as `addr2line` takes them: `server+0x11c9`. */
  readonly place: string;
}

interface Tables {
  readonly elf: ElfFile;
  readonly nameOf: NameOf;
  readonly ruleOf: (address: number) => FrameRule | undefined;
}

const framesMax = 40;
const { fp, sp, atEntry, hasRecordAtTop } = abi.frames;
/** For Go, generated code and the vDSO. */
const byFramePointer: FrameRule = { register: fp, offset: 16, savedFp: -16, savedReturn: -8 };

const tablesByRun = new WeakMap<Simulation, Map<string, Tables>>();

function tablesOf(simulation: Simulation, path: string): Tables {
  const known = tablesByRun.get(simulation) ?? new Map<string, Tables>();
  tablesByRun.set(simulation, known);
  if (!known.has(path)) {
    const elf = new ElfFile(path);
    known.set(path, { elf, nameOf: namesOf(elf), ruleOf: frameRulesOf(elf) });
  }
  return known.get(path) as Tables;
}

function lookUp({ guest, process }: Thread, pc: number): { frame?: NativeFrame; rule: FrameRule } {
  const region = guest.space.regionAt(pc);
  // A pc of 0 follows the call of a null pointer.
  if (region?.file === undefined) return { rule: pc <= 0 ? atEntry : byFramePointer };
  const { elf, nameOf, ruleOf } = tablesOf(process.simulation, region.file.path);
  const position = region.offset + pc - region.start;
  const segment = elf.loads.findLast(({ offset }) => offset <= position);
  const address = position + (segment === undefined ? 0 : segment.address - segment.offset);
  const frame = { name: nameOf(address), place: `${basename(region.file.path)}+${hex(address)}` };
  return { frame, rule: ruleOf(address) ?? byFramePointer };
}

/**
 * Whether the innermost function has no frame record, like a leaf in Go. Otherwise the link
 * register is saved in that record, or points into the function itself.
 */
function isFrameless(thread: Thread, { pc, fp: base, link }: Registers): boolean {
  if (link === undefined || link === thread.memory.int64(base + 8)) return false;
  return lookUp(thread, pc).frame?.name !== lookUp(thread, link - 1).frame?.name;
}

/** Innermost first. Code that belongs to no file is omitted. */
export function stackTrace(thread: Thread): readonly NativeFrame[] {
  const { memory, guest } = thread;
  const registers = registersOf(guest, thread.tid);
  let { pc, sp: stack, fp: base, link = 0 } = registers;
  let isStackExact = true;
  const frames: NativeFrame[] = [];
  try {
    for (let depth = 0; depth < framesMax && (depth === 0 || pc > 0); depth += 1) {
      let { frame, rule } = lookUp(thread, pc);
      if (frame !== undefined) frames.push(frame);
      if (depth === 0 && rule === byFramePointer && isFrameless(thread, registers)) rule = atEntry;
      if (rule.register !== fp && rule.register !== sp) break;
      if (isStackExact || rule.savedFp === undefined)
        stack = (rule.register === fp ? base : stack) + rule.offset;
      else stack = base - rule.savedFp;
      isStackExact = hasRecordAtTop || rule !== byFramePointer;
      if (rule.savedFp !== undefined) base = memory.int64(stack + rule.savedFp);
      // The return address may already belong to the next function.
      pc = (rule.savedReturn === undefined ? link : memory.int64(stack + rule.savedReturn)) - 1;
      link = 0;
    }
  } catch {
    // The trace ends at a corrupt stack, or at a file that cannot be read.
  }
  return frames;
}
