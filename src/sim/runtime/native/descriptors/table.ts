/** The descriptors of one Linux process. */

import type { Call } from '../call.ts';
import { fail } from '../errors.ts';
import { releaseLocks } from '../files/locks.ts';
import type { Description, Direction } from './description.ts';
import { O } from './flags.ts';
import { ints, output } from './structs.ts';

interface Entry {
  readonly description: Description;
  closesOnExec: boolean;
}

export class DescriptorTable {
  readonly #entries: (Entry | undefined)[] = [];

  /** In ascending order. */
  numbers(): number[] {
    return this.#entries.flatMap((entry, fd) => (entry === undefined ? [] : fd));
  }

  find(fd: number): Description | undefined {
    return this.#entries[fd | 0]?.description;
  }

  entry(fd: number): Entry {
    return this.#entries[fd | 0] ?? fail('EBADF');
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
    this.#entries[fd] = { description, closesOnExec };
    return fd;
  }

  close(fd: number): void {
    const description = this.find(fd);
    if (description === undefined) return;
    this.#entries[fd | 0] = undefined;
    if (!(description.flags & O.PATH)) releaseLocks(description.inode, this);
    description.release();
    if (description.references === 0) releaseLocks(description.inode, description);
  }

  hints(into: Uint8Array): void {
    const count = Math.min(into.length, this.#entries.length);
    for (let fd = 0; fd < count; fd += 1) into[fd] = this.#entries[fd]?.description.hints() ?? 0;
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
