/** The threads and suspended coroutines of CPython. Offsets are from its internal headers. */

import { basename } from 'node:path';
import type { Stack, StackFrame } from '#reports/threads/types';
import { ifReadable, limits, readable, type TargetMemory } from './target.ts';

// biome-ignore format: a table
const python311 = {
  interpreter: 40, threads: 16, generations: 672, currentFrame: [56, 8], code: 32, previous: 48,
  owner: 69, firstLine: 72, bytecode: 184, ascii: 48, coroutineFrame: 80, coroutineState: 75,
  hasStackPointer: false, awaiting: 0xff, awaitedDepth: 1,
};
// biome-ignore format: a table
const python312 = {
  interpreter: 40, threads: 72, generations: 136, currentFrame: [56, 0], code: 0, previous: 8,
  owner: 70, firstLine: 68, bytecode: 192, ascii: 40, coroutineFrame: 72, coroutineState: 67,
  hasStackPointer: false, awaiting: 0xff, awaitedDepth: 1,
};
// biome-ignore format: a table
const python313 = {
  ...python312, interpreter: 632, threads: 7344, generations: 7424, currentFrame: [72], bytecode: 200,
};
type Layout = typeof python311;
const layouts: Readonly<Record<number, Layout>> = { 11: python311, 12: python312, 13: python313 };

const object = { type: 8, size: 16, bytes: 32, stringState: 32 } as const;
const codeObject = { filename: 112, qualname: 128, linetable: 136 } as const;
const interpreterFrame = { instruction: 56, stacktop: 64, localsplus: 72 } as const;
const gc = {
  generations: 3,
  generationBytes: 24,
  headBytes: 16,
  objectsMax: 2e6,
} as const;
const [nextThread, FRAME_OWNED_BY_CSTACK] = [8, 3];

/** In the `_Py_DebugOffsets` of 3.14 and 3.15, with which `_PyRuntime` begins. */
const debugOffsets = { freeThreaded: 16, interpreter: 40, threads: 72, gc: 88, currentFrame: 208 };

/** By minor version, what Dissent does not take from that table. */
const describedReleases: Readonly<Record<number, Partial<Layout> & { firstGeneration: number }>> = {
  14: { firstGeneration: 24 },
  15: { firstGeneration: 8, awaiting: 2, awaitedDepth: 2 },
};

/** The interpreter's own table follows the changes of patch releases and platforms. */
function describedLayout(
  { word }: TargetMemory,
  runtime: number,
  minor: number,
): Layout | undefined {
  const release = describedReleases[minor];
  if (release === undefined) return undefined;
  const offset = (name: keyof typeof debugOffsets): number => word(runtime + debugOffsets[name]);
  if (offset('freeThreaded')) throw new Error('free-threaded CPython is not supported');
  return {
    ...python313,
    ...release,
    interpreter: offset('interpreter'),
    threads: offset('threads'),
    generations: offset('gc') + release.firstGeneration,
    currentFrame: [offset('currentFrame')],
    owner: 74,
    bytecode: 208,
    hasStackPointer: true,
  };
}

/** Since 3.14, the references in a frame have flags in their low bits. */
const untagged = (reference: number): number => reference - (reference % 4);

function stringAt(memory: TargetMemory, { ascii }: Layout, at: number): string {
  const state = memory.u8(at + object.stringState);
  const [width, isAscii] = [(state >> 2) & 7, state & 64];
  // Other strings have a longer header, by three words before 3.12 and by two since.
  const header = isAscii ? ascii : ascii + (ascii === python311.ascii ? 24 : 16);
  const bytes = memory.bytes(at + header, width * Math.min(4096, memory.word(at + object.size)));
  const length = bytes.length / width;
  return String.fromCodePoint(
    ...Array.from({ length }, (_, i) => bytes.readUIntLE(i * width, width)),
  );
}

/** Decodes `co_linetable` up to the instruction. Only the first byte of an entry has bit 7. */
function lineDelta(table: Buffer, instruction: number): number {
  let [line, end] = [0, 0];
  for (const [at, byte] of table.entries()) {
    if (byte < 128) continue;
    const form = (byte >> 3) & 15;
    if (form === 11 || form === 12) line += form - 10;
    if (form === 13 || form === 14) {
      let value = 0;
      for (let [i, part] = [0, 64]; part & 64; i += 1) {
        part = table.readUInt8(at + 1 + i);
        value |= (part & 63) << (6 * i);
      }
      line += value & 1 ? -(value >> 1) : value >> 1;
    }
    end += (byte & 7) + 1;
    if (end > instruction) break;
  }
  return line;
}

function frameAt(memory: TargetMemory, layout: Layout, at: number): StackFrame {
  const { word } = memory;
  const code = untagged(word(at + layout.code));
  const file = stringAt(memory, layout, word(code + codeObject.filename));
  const table = word(code + codeObject.linetable);
  const delta = lineDelta(
    memory.bytes(table + object.bytes, word(table + object.size)),
    (word(at + interpreterFrame.instruction) - code - layout.bytecode) / 2,
  );
  const isLibrary = /\/(?:site|dist)-packages\//.test(file);
  const isRuntime = /\/lib(?:64)?\/python3[\d.]*\/|^<frozen /.test(file);
  return {
    name: stringAt(memory, layout, word(code + codeObject.qualname)),
    place: `${basename(file)}:${memory.i32(code + layout.firstLine) + delta}`,
    origin: isLibrary ? 'library' : isRuntime ? 'runtime' : 'application',
  };
}

function* linked(first: number, next: (at: number) => number, end = 0): Generator<number> {
  for (let at = first; at !== end; at = next(at)) yield at;
}

/**
 * The frames of each chain of coroutines that await one another, found by the collector's lists.
 */
function tasksOf({ word, u8, i32 }: TargetMemory, layout: Layout, lists: number, type: number) {
  const coroutines = Array.from(
    { length: gc.generations },
    (_, i) => lists + i * gc.generationBytes,
  )
    .flatMap((head) => readable(linked(word(head), word, head), gc.objectsMax))
    .map((head) => head + gc.headBytes)
    .filter((at) => ifReadable(() => word(at + object.type)) === type)
    .filter((at) => u8(at + layout.coroutineState) === layout.awaiting);
  // What a coroutine awaits is on top of its value stack, or since 3.15 in the slot below.
  const awaitedBy = (at: number): number => {
    const frame = at + layout.coroutineFrame;
    if (layout.hasStackPointer) {
      const slot = word(frame + interpreterFrame.stacktop) - 8 * layout.awaitedDepth;
      return untagged(ifReadable(() => word(slot)) ?? 0);
    }
    const top = i32(frame + interpreterFrame.stacktop) - 1;
    return word(frame + interpreterFrame.localsplus + 8 * top);
  };
  const callers = new Map(coroutines.map((at) => [awaitedBy(at), at]));
  const all = new Set(coroutines);
  return coroutines
    .filter((at) => !all.has(awaitedBy(at)))
    .slice(0, limits.threads)
    .map((leaf) =>
      linked(leaf, (at) => callers.get(at) ?? 0).map((at) => at + layout.coroutineFrame),
    );
}

export function pythonStacks(memory: TargetMemory, addressOf: (name: string) => number): Stack[] {
  const { word, u8 } = memory;
  const minor = ifReadable(() => u8(addressOf('Py_Version') + 2)) ?? 0;
  const layout = layouts[minor] ?? describedLayout(memory, addressOf('_PyRuntime'), minor);
  if (layout === undefined) throw new Error('that needs CPython 3.11 to 3.15');
  const interpreter = word(addressOf('_PyRuntime') + layout.interpreter);
  const stackOf = (kind: Stack['kind'], addresses: Iterable<number>): Stack => ({
    kind,
    frames: readable(addresses, limits.frames).flatMap(
      (at) =>
        ifReadable(() =>
          u8(at + layout.owner) >= FRAME_OWNED_BY_CSTACK ? [] : frameAt(memory, layout, at),
        ) ?? [],
    ),
  });
  const states = linked(word(interpreter + layout.threads), (at) => word(at + nextThread));
  const threads = readable(states, limits.threads).map((state) => {
    const current = ifReadable(() => layout.currentFrame.reduce((at, by) => word(at + by), state));
    return stackOf(
      'thread',
      linked(current ?? 0, (at) => word(at + layout.previous)),
    );
  });
  if (threads.every(({ frames }) => frames.length === 0))
    throw new Error('its build of CPython is not supported');
  const tasks = tasksOf(memory, layout, interpreter + layout.generations, addressOf('PyCoro_Type'));
  return [...threads, ...tasks.map((frames) => stackOf('task', frames))];
}
