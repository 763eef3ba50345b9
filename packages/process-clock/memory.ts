/**
 * Reads and writes another process's memory through /proc/PID/mem. As with a debugger, writing to a
 * read-only page gives the process a private copy.
 */

import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';

export class Memory implements Disposable {
  readonly #file: number;

  /** Throws EACCES or EPERM without permission, and ENOENT if the process does not exist. */
  constructor(pid: number, mode: 'r' | 'r+') {
    this.#file = openSync(`/proc/${pid}/mem`, mode);
  }

  /** Throws on a short read, as when the process has exited. */
  read(address: number, bytes: number): Buffer {
    const buffer = Buffer.alloc(bytes);
    const got = readSync(this.#file, buffer, 0, bytes, address);
    if (got !== bytes) throw new Error(`${got} of ${bytes} bytes could be read; it may have ended`);
    return buffer;
  }

  write(address: number, bytes: Buffer): void {
    const done = writeSync(this.#file, bytes, 0, bytes.length, address);
    if (done !== bytes.length) {
      throw new Error(`${done} of ${bytes.length} bytes could be written; it may have ended`);
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
  }
}

/** A process's memory map. Empty for a zombie; throws if the process does not exist. */
export const mapsOf = (pid: number): string => readFileSync(`/proc/${pid}/maps`, 'utf8');
