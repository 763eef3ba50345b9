/** The descriptors of one Linux process. */

import { limit } from '#packages/syscall-shim/protocol';
import type { Call } from '../call.ts';
import { fail } from '../errors.ts';
import { releaseLocks } from '../files/locks.ts';
import type { Description, Direction } from './description.ts';
import { O } from './flags.ts';
import { ints, output } from './structs.ts';

export interface Descriptor {
  readonly table: DescriptorTable;
  readonly fd: number;
  readonly description: Description;
  closesOnExec: boolean;
}

export class DescriptorTable {
  readonly #entries: (Descriptor | undefined)[] = [];
  /** The descriptors whose forecast must be sent again. */
  readonly #stale: number[] = [];
  readonly #isStale = new Uint8Array(limit.hints);

  /** In ascending order. */
  numbers(): number[] {
    return this.#entries.flatMap((entry, fd) => (entry === undefined ? [] : fd));
  }

  find(fd: number): Description | undefined {
    return this.#entries[fd | 0]?.description;
  }

  /** For a call that may change it. */
  entry(fd: number): Descriptor {
    const entry = this.#entries[fd | 0] ?? fail('EBADF');
    entry.description.invalidate();
    return entry;
  }

  /** For I/O, which a descriptor with O_PATH does not allow. */
  get(fd: number, direction?: Direction): Description {
    const { description } = this.entry(fd);
    if (description.flags & O.PATH || (direction && !description.allows(direction))) fail('EBADF');
    return description;
  }

  lowestFree(from: number): number {
    let fd = from;
    while (this.#entries[fd] !== undefined) fd += 1;
    return fd;
  }

  /** Replaces what `fd` referred to. */
  set(fd: number, description: Description, closesOnExec = false): number {
    description.retain();
    this.close(fd);
    const entry = { table: this, fd, description, closesOnExec };
    this.#entries[fd] = entry;
    description.descriptors.push(entry);
    this.invalidate(fd);
    return fd;
  }

  close(fd: number): void {
    const entry = this.#entries[fd | 0];
    if (entry === undefined) return;
    const { description } = entry;
    description.descriptors.splice(description.descriptors.indexOf(entry), 1);
    this.invalidate(entry.fd);
    this.#entries[fd | 0] = undefined;
    if (!(description.flags & O.PATH)) releaseLocks(description.inode, this);
    description.release();
    if (description.references === 0) releaseLocks(description.inode, description);
  }

  invalidate(fd: number): void {
    if (fd >= limit.hints || this.#isStale[fd] === 1) return;
    this.#isStale[fd] = 1;
    this.#stale.push(fd);
  }

  invalidateAll(): void {
    for (const fd of this.#entries.keys()) this.invalidate(fd);
  }

  takeStale(): number | undefined {
    const fd = this.#stale.pop();
    if (fd !== undefined) this.#isStale[fd] = 0;
    return fd;
  }
}

/** Returns a new descriptor. Only O_CLOEXEC of the flags applies. */
export function install(call: Call, description: Description, flags: number, from = 0): number {
  const { table } = call.io;
  const fd = table.lowestFree(from);
  if (fd < call.task.descriptorLimit) return table.set(fd, description, (flags & O.CLOEXEC) !== 0);
  // Closes it if it is new.
  description.retain().release();
  return fail('EMFILE');
}

export const installPair = (
  call: Call,
  out: number,
  ends: readonly Description[],
  flags: number,
): number => output(call, out, ints(...ends.map((end) => install(call, end, flags))));
