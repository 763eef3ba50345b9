/**
 * The unnamed real files behind shared memory and mirrors. A fork does not copy them, so a
 * checkpoint must.
 */

import { closeSync, ftruncateSync, openSync } from 'node:fs';
import { HarnessFailure } from '#packages/core/errors';
import { outside } from '../../kernel/running.ts';
import { launcher } from '../launcher.ts';

/** Their descriptors. */
export const sharedFiles = new Set<number>();

export function createMemoryFile(size: number): number {
  const channel = launcher();
  const created = channel.realCall('memfd_create', [Buffer.from('dissent\0')]);
  if (created < 0) throw new HarnessFailure(`cannot create shared memory: errno ${-created}`);
  try {
    const fd = outside(() => openSync(`/proc/${channel.realPid}/fd/${created}`, 'r+'));
    ftruncateSync(fd, size);
    return fd;
  } finally {
    channel.realCall('close', [created]);
  }
}

export function closeSharedFile(fd: number): void {
  sharedFiles.delete(fd);
  closeSync(fd);
}

/** Anonymous shared memory. It lasts until no address space has a part of it. */
export class SharedMemory {
  readonly fd: number;
  readonly #users = new Set<object>();

  constructor(size: number) {
    this.fd = createMemoryFile(size);
    sharedFiles.add(this.fd);
  }

  attach(user: object): void {
    this.#users.add(user);
  }

  detach(user: object): void {
    if (this.#users.delete(user) && this.#users.size === 0) closeSharedFile(this.fd);
  }
}
