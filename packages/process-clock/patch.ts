/**
 * Patches a process's vDSO: writes our code into its unused tail, and a jump to that code at the
 * start of each time function.
 *
 *     [vdso]  | ELF header, tables | clock_gettime: jmp --. | gettimeofday: jmp --. | ...  0 0 0 | code | state |
 *                                                         '---------------------- '--------------^
 *
 * The pages are copy-on-write, so the patch affects only this process and the children that it
 * forks. execve maps a fresh vDSO.
 */

import { blob } from './blob/built.ts';
import { Memory, mapsOf } from './memory.ts';
import {
  type Clocks,
  clocksOffset,
  decodeState,
  encodeClocks,
  encodeState,
  nextSequence,
  stateBytes,
} from './state.ts';
import { findVdso, type Mapping, parseVdso } from './vdso.ts';

/** The addresses that a patch writes to. */
interface Site {
  /** Where our code goes. */
  readonly code: number;
  readonly jumps: readonly { readonly at: number; readonly bytes: Buffer }[];
}

const jumpBytes = 5;
const alignment = 16;

/** Only `clock_gettime` is required; a vDSO may lack the others. */
const names = ['clock_gettime', 'gettimeofday', 'time'] as const;

/** `jmp rel32`, whose offset is relative to the next instruction. */
function jump(from: number, to: number): Buffer {
  const bytes = Buffer.from([0xe9, 0, 0, 0, 0]);
  bytes.writeInt32LE(to - (from + jumpBytes), 1);
  return bytes;
}

/** Keeps a leading `endbr64`, which indirect branch tracking requires at a call target. */
const skipEndbr = (image: Buffer, offset: number): number =>
  image.readUInt32BE(offset) === 0xf30f1efa ? offset + 4 : offset;

const codeOffsetIn = (vdsoBytes: number): number =>
  Math.floor((vdsoBytes - blob.code.length) / alignment) * alignment;

/** Throws an Error saying why the vDSO cannot be patched. */
export function siteIn(image: Buffer, start: number): Site {
  const { functions, endOffset } = parseVdso(image);
  const codeOffset = codeOffsetIn(image.length);
  if (codeOffset < endOffset) {
    throw new Error(
      `its vDSO has ${image.length - endOffset} unused bytes, and ${blob.code.length} are needed`,
    );
  }
  if (!functions.has('clock_gettime')) throw new Error('its vDSO has no clock_gettime');
  const code = start + codeOffset;
  const jumps = names.flatMap((name) => {
    const found = functions.get(name);
    if (found === undefined) return [];
    const offset = skipEndbr(image, found.offset);
    if (found.offset + found.bytes < offset + jumpBytes) {
      throw new Error(`${name} of its vDSO has ${found.bytes} bytes, too few for a jump`);
    }
    const at = start + offset;
    return [{ at, bytes: jump(at, code + blob.entries[name]) }];
  });
  return { code, jumps };
}

function ownVdso(): Mapping {
  const mapping = findVdso(mapsOf(process.pid));
  if (mapping === undefined) throw new Error('this process has no vDSO');
  return mapping;
}

/** Where a patch keeps its state in this kernel's vDSO, in bytes from the start. */
export function stateOffset(): number {
  const { start, end } = ownVdso();
  return codeOffsetIn(end - start) + blob.state;
}

/** A copy of this kernel's vDSO, patched with these clocks. Throws if it cannot be patched. */
export function patchedImage(lines: Clocks): Buffer {
  const mapping = ownVdso();
  using memory = new Memory(process.pid, 'r');
  const image = memory.read(mapping.start, mapping.end - mapping.start);
  const { code, jumps } = siteIn(image, 0);
  blob.code.copy(image, code);
  encodeState(lines).copy(image, code + blob.state);
  for (const { at, bytes } of jumps) bytes.copy(image, at);
  return image;
}

/** One process's vDSO. Use it immediately, because the process may exit or exec. */
export class ProcessVdso implements Disposable {
  readonly #memory: Memory;
  readonly #site: Site;
  readonly #image: Buffer;
  readonly #start: number;

  /** Throws if the process has exited, its memory is inaccessible or its vDSO cannot be patched. */
  constructor(pid: number) {
    const mapping = findVdso(mapsOf(pid));
    if (mapping === undefined) throw new Error('it has no vDSO');
    this.#start = mapping.start;
    this.#memory = new Memory(pid, 'r+');
    try {
      this.#image = this.#memory.read(mapping.start, mapping.end - mapping.start);
      this.#site = siteIn(this.#image, mapping.start);
    } catch (error) {
      this.#memory[Symbol.dispose]();
      throw error;
    }
  }

  /** The process's clocks; undefined if it is unpatched. Throws if it is only partly patched. */
  get lines(): Clocks | undefined {
    const at = this.#offset(this.#site.code);
    const code = this.#image.subarray(at, at + blob.state);
    const parts = [
      code.equals(blob.code.subarray(0, blob.state)),
      ...this.#site.jumps.map(({ at: from, bytes }) =>
        this.#image.subarray(this.#offset(from), this.#offset(from) + jumpBytes).equals(bytes),
      ),
    ];
    if (parts.every((isThere) => !isThere)) return undefined;
    if (parts.some((isThere) => !isThere)) {
      throw new Error('its vDSO holds a part of our code only: another tool has changed it too');
    }
    return decodeState(this.#state()).lines;
  }

  /** Whether a thread with this program counter would resume in the middle of a patched jump. */
  isInsideJump(counter: number): boolean {
    return this.#site.jumps.some(({ at }) => counter > at && counter < at + jumpBytes);
  }

  /**
   * The process must be stopped, with no thread inside a jump. Throws if the vDSO's tail is in use.
   */
  patch(lines: Clocks): void {
    const { code, jumps } = this.#site;
    if (this.#image.subarray(this.#offset(code)).some((byte) => byte !== 0)) {
      throw new Error('the end of its vDSO is in use');
    }
    this.#memory.write(code, blob.code.subarray(0, blob.state));
    this.#memory.write(code + blob.state, encodeState(lines));
    for (const { at, bytes } of jumps) this.#memory.write(at, bytes);
  }

  /** Atomically replaces the clocks of a patched process, which may be running. */
  set(lines: Clocks): void {
    const at = this.#site.code + blob.state;
    const sequence = nextSequence(decodeState(this.#state()).sequence);
    this.#memory.write(at + clocksOffset(sequence), encodeClocks(lines));
    this.#memory.write(at, Buffer.from([sequence]));
  }

  [Symbol.dispose](): void {
    this.#memory[Symbol.dispose]();
  }

  #offset(address: number): number {
    return address - this.#start;
  }

  #state(): Buffer {
    return this.#memory.read(this.#site.code + blob.state, stateBytes);
  }
}
