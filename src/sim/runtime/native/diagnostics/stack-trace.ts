/** The call stack of a suspended thread. Reading it has no effect on the run. */

import { basename } from 'node:path';
import { command } from '#packages/syscall-shim/protocol';
import type { Simulation } from '../../kernel/simulation.ts';
import { ElfFile } from '../elf/file.ts';
import { hex } from '../errors.ts';
import type { Thread } from '../thread.ts';
import { getWord } from '../words.ts';
import { type FrameRule, frameRulesOf, rbp, rsp } from './frame-rules.ts';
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
/** Offsets in a `gregset_t`. */
const saved = { rbp: 80, rsp: 120, rip: 128 } as const;
/** For Go, generated code and the vDSO. */
const byFramePointer: FrameRule = { register: rbp, offset: 16, savedRbp: -16 };
/** After a call of a bad function pointer. */
const atEntry: FrameRule = { register: rsp, offset: 8, savedRbp: undefined };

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
  if (region?.file === undefined) return { rule: pc <= 0 ? atEntry : byFramePointer };
  const { elf, nameOf, ruleOf } = tablesOf(process.simulation, region.file.path);
  const position = region.offset + pc - region.start;
  const segment = elf.loads.findLast(({ offset }) => offset <= position);
  const address = position + (segment === undefined ? 0 : segment.address - segment.offset);
  const frame = { name: nameOf(address), place: `${basename(region.file.path)}+${hex(address)}` };
  return { frame, rule: ruleOf(address) ?? byFramePointer };
}

/** Innermost first. Code that belongs to no file is omitted. */
export function stackTrace(thread: Thread): readonly NativeFrame[] {
  const { memory, guest } = thread;
  guest.channel.ask(command.registers, thread.tid);
  const register = (offset: number): number => getWord(guest.channel.data, offset);
  let [pc, stack, base] = [register(saved.rip), register(saved.rsp), register(saved.rbp)];
  const frames: NativeFrame[] = [];
  try {
    for (let depth = 0; depth < framesMax && (depth === 0 || pc > 0); depth += 1) {
      const { frame, rule } = lookUp(thread, pc);
      if (frame !== undefined) frames.push(frame);
      if (rule.register !== rbp && rule.register !== rsp) break;
      stack = (rule.register === rbp ? base : stack) + rule.offset;
      if (rule.savedRbp !== undefined) base = memory.int64(stack + rule.savedRbp);
      // The return address may already belong to the next function.
      pc = memory.int64(stack - 8) - 1;
    }
  } catch {
    // The trace ends at a corrupt stack, or at a file that cannot be read.
  }
  return frames;
}
