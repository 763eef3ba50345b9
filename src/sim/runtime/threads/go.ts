/** The goroutines of a native or WebAssembly program. It needs no symbols. */

import type { Stack, StackFrame } from '#reports/threads/types';
import { findModule, GoTables } from './go-tables.ts';
import { ifReadable, limits, type Reading, readable, type TargetMemory } from './target.ts';

/** Of `runtime.g`. `sp`, `pc` and `self` are in its `sched`; releases differ in `goid`. */
const g = { stackHigh: 8, sp: 56, pc: 64, self: 72, goid: [160, 152], statusBeforeGoid: 8 };
/** The statuses in which `sched` is current: runnable, syscall, waiting, preempted and leaked. */
const suspended = [1, 3, 4, 9, 10];
const running = 2;

type Architecture = 'x64' | 'arm64' | 'wasm';

/** `allgs` is the slice that begins with goroutine 1, and each goroutine points to itself. */
function findGoroutines({ word }: TargetMemory, tables: GoTables) {
  const sliceAt = (at: number) => {
    const [list, length, capacity] = [word(at), word(at + 8), word(at + 16)];
    if (length < 2 || capacity < length || capacity > 2 * length + 64) return undefined;
    const main = word(list);
    const goid = g.goid.find((offset) => word(main + offset) === 1);
    if (word(main + g.self) !== main || goid === undefined) return undefined;
    const count = Math.min(length, limits.threads);
    const all = Array.from({ length: count }, (_, i) => word(list + 8 * i));
    return { all, status: goid - g.statusBeforeGoid };
  };
  for (let [at, end] = [tables.field('bss'), tables.field('ebss')]; at < end; at += 8) {
    const found = ifReadable(() => sliceAt(at));
    if (found !== undefined) return found;
  }
  throw new Error('its release of Go is not supported');
}

function* unwind(
  { word }: TargetMemory,
  tables: GoTables,
  goroutine: number,
  architecture: Architecture,
): Generator<StackFrame> {
  const top = word(goroutine + g.stackHigh);
  for (let [pc, sp] = [word(goroutine + g.pc), word(goroutine + g.sp)]; sp < top;) {
    const { frames, frameBytes } = tables.callAt(pc - 1);
    if (frameBytes < 0 || frames[0]?.name === 'runtime.goexit') return;
    yield* frames;
    // ARM64 saves its link register at the bottom of the frame.
    if (architecture === 'arm64') [pc, sp] = [word(sp), sp + frameBytes];
    else [pc, sp] = [word(sp + frameBytes), sp + frameBytes + 8];
  }
}

/** `data`: the ranges of memory that hold the program's initialized variables. */
export function goStacks(
  memory: TargetMemory,
  data: readonly (readonly [from: number, size: number])[],
  architecture: Architecture,
): Reading {
  const module = data
    .values()
    .map(([from, size]) => findModule(memory, from, size))
    .find(Boolean);
  if (module === undefined) throw new Error('that needs Go 1.20 or later');
  const tables = new GoTables(memory, module, architecture === 'wasm');
  const { all, status } = findGoroutines(memory, tables);
  let unreadable = 0;
  const stacks = all.flatMap((goroutine): Stack | Stack[] => {
    const state = memory.u8(goroutine + status);
    if (state === running) return { kind: 'goroutine', frames: [] };
    if (!suspended.includes(state)) return [];
    const frames = readable(unwind(memory, tables, goroutine, architecture), limits.frames, () => {
      unreadable += 1;
    });
    return { kind: 'goroutine', frames };
  });
  // A few goroutines of a real process move on while they are read.
  if (unreadable <= stacks.length / 4) return { stacks };
  return {
    stacks,
    note: 'Many goroutines have unreadable stacks: this release of Go may not be supported.',
  };
}
