/**
 * The mappings of a real process. The simulator chooses every address, so the host's address
 * randomization has no effect.
 */

import { constants } from 'node:fs';
import { address, command } from '#packages/syscall-shim/protocol';
import { abi } from '../arch/abi.ts';
import { cpu } from '../arch/cpu.ts';
import type { MappedFile, Region } from '../call.ts';
import { check, fail } from '../errors.ts';
import { mainStack, PROT, pageBytes, pageCeil, pageFloor } from '../platform.ts';
import { type Channel, descriptorPath } from '../shim/channel.ts';
import { SharedMemory } from './shared-files.ts';

export const MAP = {
  SHARED: 1,
  PRIVATE: 2,
  FIXED: 0x10,
  ANONYMOUS: 0x20,
  LOW_2GB: abi.lowMapFlag,
  NORESERVE: 0x4000,
  FIXED_NOREPLACE: 0x10_0000,
} as const;
export const MREMAP = { MAYMOVE: 1, FIXED: 2 } as const;

const lowest = address.program;
/** As on Linux, mappings grow down from below the stack. */
const highest = mainStack.end - 2 ** 30;

/** Such a mapping fails only if the host is out of memory, so its result is not awaited. */
const smallBytes = 2 ** 28;
const ordinaryProtection = PROT.READ | PROT.WRITE | PROT.EXEC;

export interface Mapping extends Region {
  /** Equal for all shared mappings of the same memory, in any process. */
  readonly object: unknown;
}

export interface MapRequest {
  readonly at: number;
  readonly size: number;
  readonly protection: number;
  readonly flags: number;
  readonly offset?: number;
  readonly file?: MappedFile | undefined;
}

const isPlain = (one: Mapping): boolean => one.file === undefined && !one.isShared;

export class AddressSpace {
  /** In ascending order. */
  readonly regions: Mapping[];
  /** The range of `brk`. */
  heap: { readonly start: number; readonly end: number };
  readonly #channel: Channel;

  constructor(channel: Channel, parent?: AddressSpace) {
    this.#channel = channel;
    this.regions = [...(parent?.regions ?? [])];
    this.heap = parent?.heap ?? { start: 0, end: 0 };
    for (const { object } of this.regions) if (object instanceof SharedMemory) object.attach(this);
  }

  /** Call it when the process ends. */
  close(): void {
    for (const { object } of this.regions) if (object instanceof SharedMemory) object.detach(this);
  }

  /** The index of the first region that ends after the address. */
  #indexAfter(at: number): number {
    let [low, high] = [0, this.regions.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.regions[middle] as Mapping).end > at) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  regionAt(at: number): Mapping | undefined {
    const region = this.regions[this.#indexAfter(at)];
    return region !== undefined && region.start <= at ? region : undefined;
  }

  isFree(at: number, size: number): boolean {
    return at >= lowest && at + size <= (this.regions[this.#indexAfter(at)]?.start ?? address.shim);
  }

  isMapped(at: number, size: number): boolean {
    let next: number | undefined = at;
    while (next !== undefined && next < at + size) next = this.regionAt(next)?.end;
    return next !== undefined;
  }

  /** The highest free range below `top`. */
  findFree(size: number, top = highest): number {
    let end = top;
    for (let i = this.regions.length - 1; i >= 0; i -= 1) {
      const region = this.regions[i] as Mapping;
      if (region.end + size <= end) break;
      end = Math.min(end, region.start);
    }
    return end - size >= lowest ? end - size : fail('ENOMEM');
  }

  #place(at: number, size: number, flags: number): number {
    if (!(flags & (MAP.FIXED | MAP.FIXED_NOREPLACE))) {
      if (this.isFree(pageFloor(at), size)) return pageFloor(at);
      return this.findFree(size, flags & MAP.LOW_2GB ? 2 ** 31 : highest);
    }
    if (at % pageBytes !== 0) fail('EINVAL');
    if (at < 0 || at + size > address.shim) fail('ENOMEM');
    if (at < lowest) fail('EPERM');
    return flags & MAP.FIXED_NOREPLACE && !this.isFree(at, size) ? fail('EEXIST') : at;
  }

  map({ at, size, protection, flags, offset = 0, file }: MapRequest): number {
    if (size === 0 || offset % pageBytes !== 0 || !(flags & (MAP.SHARED | MAP.PRIVATE)))
      fail('EINVAL');
    if (size < 0) fail('ENOMEM');
    const start = this.#place(at, pageCeil(size), flags);
    const isShared = (flags & MAP.SHARED) !== 0;
    // Without a reservation, the result does not depend on the host's free memory.
    const realFlags = (isShared ? MAP.SHARED : MAP.PRIVATE) | MAP.FIXED | MAP.NORESERVE;
    let object = isShared ? (file?.identity ?? file?.path) : undefined;
    if (file === undefined && isShared) {
      object = this.#mapSharedMemory(size, [start, size, protection, realFlags]);
    } else if (file === undefined && size <= smallBytes && !(protection & ~ordinaryProtection)) {
      this.#channel.queue(command.mapZeros, start, size, protection, realFlags | MAP.ANONYMOUS);
    } else if (file === undefined) {
      check(
        this.#channel.realCall('mmap', [start, size, protection, realFlags | MAP.ANONYMOUS, -1]),
      );
    } else {
      const args = [start, size, protection, realFlags, 0, offset];
      const access = file.isWritable ? constants.O_RDWR : constants.O_RDONLY;
      check(this.#channel.mapFile(file.hostPath, access, args));
      if (protection & PROT.EXEC && !isShared)
        cpu.patchCode?.(this.#channel, file, { start, offset, size });
    }
    // Such code can change after it has been patched.
    if (protection & PROT.EXEC && (isShared || protection & PROT.WRITE))
      this.#channel.queue(command.trapCounter);
    this.#add({ start, end: start + pageCeil(size), isShared, file, offset, object });
    return start;
  }

  #mapSharedMemory(size: number, args: readonly number[]): SharedMemory {
    const memory = new SharedMemory(pageCeil(size));
    memory.attach(this);
    const result = this.#channel.mapFile(descriptorPath(memory.fd), constants.O_RDWR, args);
    if (result < 0) memory.detach(this);
    check(result);
    return memory;
  }

  /** Private, zeroed memory at a fixed address. */
  mapZeros(at: number, size: number, protection: number = PROT.READ | PROT.WRITE): void {
    this.map({ at, size, protection, flags: MAP.PRIVATE | MAP.FIXED });
  }

  unmap(at: number, size: number): void {
    if (at % pageBytes !== 0 || at < 0 || size <= 0 || at + size > address.shim) fail('EINVAL');
    const start = Math.max(at, lowest);
    if (start < at + size) this.#channel.queue(command.unmap, start, at + size - start);
    this.#remove(at, at + pageCeil(size));
  }

  /** Sizes are whole pages. The mapping stays in place if `to` equals `from`. */
  remap(from: number, oldSize: number, to: number, size: number): number {
    const region = this.regionAt(from) ?? fail('EFAULT');
    if (to < lowest || Math.max(to + size, from + oldSize) > address.shim) fail('EINVAL');
    const flags = to === from ? 0 : MREMAP.MAYMOVE | MREMAP.FIXED;
    check(this.#channel.realCall('mremap', [from, oldSize, size, flags, to]));
    this.#remove(from, from + oldSize, region.object);
    this.#add({
      ...region,
      start: to,
      end: to + size,
      offset: region.offset + from - region.start,
    });
    return to;
  }

  /** `moved`: an object that is about to be added again. */
  #remove(start: number, end: number, moved?: unknown): void {
    const index = this.#indexAfter(start);
    const kept: Mapping[] = [];
    let count = 0;
    for (
      let one = this.regions[index];
      one && one.start < end;
      one = this.regions[index + ++count]
    ) {
      if (one.start < start) kept.push({ ...one, end: start });
      if (one.end > end) kept.push({ ...one, start: end, offset: one.offset + end - one.start });
    }
    for (const { object } of this.regions.splice(index, count, ...kept)) {
      if (!(object instanceof SharedMemory) || object === moved) continue;
      if (!this.regions.some((one) => one.object === object)) object.detach(this);
    }
  }

  /** Merges anonymous neighbors, which keeps the search for free ranges short. */
  #add(region: Mapping): void {
    let { start, end } = region;
    if (isPlain(region)) {
      const [before, after] = [this.regionAt(start - 1), this.regionAt(end)];
      if (before !== undefined && isPlain(before)) start = before.start;
      if (after !== undefined && isPlain(after)) end = after.end;
    }
    this.#remove(start, end, region.object);
    this.regions.splice(this.#indexAfter(start), 0, { ...region, start, end });
  }
}
