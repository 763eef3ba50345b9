/**
 * The function tables in the memory of a program of Go 1.20 or later. They survive stripping, and
 * are the same in WebAssembly. Names are those of Go's `runtime/symtab.go`.
 */

import { getOrCreate } from '#packages/core/maps';
import type { StackFrame } from '#reports/threads/types';
import { ifReadable, limits, type TargetMemory } from './target.ts';

/** In words, as in Go 1.27. Older releases differ after `types`. */
// biome-ignore format: a table
const moduledata = {
  pcHeader: 0, funcnametab: 1, cutab: 4, filetab: 7, pctab: 10, pclntable: 13, ftab: 16,
  ftabLength: 17, text: 22, bss: 28, ebss: 29, types: 37, typedesclen: 38, etypes: 39,
  gofunc: 43, gofuncBefore127: 40,
} as const;
// biome-ignore format: a table
const func = {
  nameOff: 4, pcsp: 16, pcfile: 20, pcln: 24, npcdata: 28, cuOffset: 32, pcdata: 44,
} as const;
const inlinedCall = { nameOff: 4, parentPc: 8, sizeof: 16 } as const;
const pcHeader = { magic: 0xffff_fff1 | 0, minLC: 6, bytesMax: 256 } as const;
const [PCDATA_InlTreeIndex, FUNCDATA_InlTree] = [2, 3];
/** A pc in WebAssembly has the index of its function above its low 16 bits. */
const wasmFunctionSize = 2 ** 16;

/** The address of `firstmoduledata`, which begins with pointers to the header and just past it. */
export function findModule(memory: TargetMemory, from: number, size: number): number | undefined {
  const bytes = memory.bytes(from, size);
  for (let at = -from & 7; at + 16 <= size; at += 8) {
    const gap = bytes.readInt32LE(at + 8) - bytes.readInt32LE(at);
    if (gap <= 0 || gap > pcHeader.bytesMax) continue;
    if (ifReadable(() => memory.i32(memory.word(from + at))) === pcHeader.magic) return from + at;
  }
  return undefined;
}

/** With -trimpath, nothing else tells these from a module whose path has no domain. */
const standardPackage =
  /^(?:bufio|bytes|compress|container|context|crypto|database|encoding|errors|fmt|hash|internal|io|iter|log|maps|math|mime|net|os|path|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|text|time|unique|vendor)[./]/;

export function frameOf(name: string, file: string, line: number): StackFrame {
  const isRuntime = standardPackage.test(name) || /\.gowrap\d+$|-fm$/.test(name);
  const isLibrary = /[@_]v\d+\.\d+\.\d+[^/]*\/|\/vendor\/|\.pb\.go$|^</.test(file);
  return {
    name: name.replace(/\[.*\]/, '').replace(/^.*\/(?!v\d+\.)/, ''),
    place: `${file.replace(/^.*\//, '')}:${line}`,
    origin: isRuntime ? 'runtime' : isLibrary ? 'library' : 'application',
  };
}

function varint(next: () => number): number {
  let value = 0;
  for (let [shift, byte] = [0, 128]; byte & 128; shift += 7) {
    byte = next();
    value |= (byte & 127) << shift;
  }
  return value;
}

interface Call {
  /** The inlined functions, and then the compiled one. */
  readonly frames: readonly StackFrame[];
  readonly frameBytes: number;
}

export class GoTables {
  readonly #memory: TargetMemory;
  readonly #module: number;
  readonly #scale: number;
  readonly #calls = new Map<number, Call>();

  constructor(memory: TargetMemory, module: number, isWasm: boolean) {
    this.#memory = memory;
    this.#module = module;
    // Older releases store whole pcs.
    const second = memory.i32(this.field('ftab') + 8) - memory.i32(this.field('ftab'));
    this.#scale = isWasm && second < wasmFunctionSize ? wasmFunctionSize : 1;
  }

  field(name: keyof typeof moduledata): number {
    return this.#memory.word(this.#module + 8 * moduledata[name]);
  }

  /**
   * The magic number did not change in 1.27. Before it, an address stood in place of the length.
   */
  get gofunc(): number {
    const hasLength = this.field('typedesclen') <= this.field('etypes') - this.field('types');
    return this.field(hasLength ? 'gofunc' : 'gofuncBefore127');
  }

  /** Throws RangeError outside Go's code. */
  callAt(pc: number): Call {
    return getOrCreate(this.#calls, pc, () => {
      const { i32 } = this.#memory;
      const [ftab, text] = [this.field('ftab'), this.field('text')];
      const entry = (i: number): number => (text + (i32(ftab + 8 * i) >>> 0)) * this.#scale;
      let [low, high] = [0, this.field('ftabLength') - 1];
      if (pc < entry(low) || pc >= entry(high) + this.#scale) throw new RangeError('not Go code');
      while (high - low > 1) {
        const middle = (low + high) >> 1;
        if (entry(middle) <= pc) low = middle;
        else high = middle;
      }
      const record = this.field('pclntable') + i32(ftab + 8 * low + 4);
      const offset = pc - entry(low);
      return {
        frames: [...this.#frames(record, offset).take(limits.frames)],
        frameBytes: this.#value(record + func.pcsp, offset),
      };
    });
  }

  /** Looks up the table whose offset is stored at `field`. -1 without a value. */
  #value(field: number, target: number): number {
    const memory = this.#memory;
    const table = memory.i32(field);
    const quantum = memory.u8(this.field('pcHeader') + pcHeader.minLC);
    const next = memory.stream(this.field('pctab') + table);
    let value = -1;
    for (let [pc, isFirst] = [0, true]; table !== 0 && pc <= target; isFirst = false) {
      const delta = varint(next);
      if (delta === 0 && !isFirst) return -1;
      value += -(delta & 1) ^ (delta >>> 1);
      pc += quantum * varint(next);
    }
    return value;
  }

  *#frames(record: number, offset: number): Generator<StackFrame> {
    const memory = this.#memory;
    const { i32 } = memory;
    const [pcdata, count] = [record + func.pcdata, i32(record + func.npcdata)];
    const fileIndex = i32(record + func.cuOffset) + this.#value(record + func.pcfile, offset);
    const named = (nameAt: number): StackFrame =>
      frameOf(
        memory.string(this.field('funcnametab') + i32(nameAt)),
        memory.string(this.field('filetab') + i32(this.field('cutab') + 4 * fileIndex)),
        this.#value(record + func.pcln, offset),
      );
    const index =
      count > PCDATA_InlTreeIndex ? this.#value(pcdata + 4 * PCDATA_InlTreeIndex, offset) : -1;
    if (index < 0) return yield named(record + func.nameOff);
    const tree = this.gofunc + i32(pcdata + 4 * (count + FUNCDATA_InlTree));
    const call = tree + index * inlinedCall.sizeof;
    yield named(call + inlinedCall.nameOff);
    yield* this.#frames(record, i32(call + inlinedCall.parentPc));
  }
}
