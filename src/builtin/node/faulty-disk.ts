/**
 * Stands between the log and its files. Knows at every moment which writes no sync has covered, and fails or delays calls when it is told
 * to. Costs two entries in a list per batch.
 */

import type { DiskTrouble, UnsyncedWrite } from './fault-hooks.ts';
import type { Done } from './wal.ts';
import type { ByteFile } from './wal-files.ts';

/** The system's error of a call that a fault made fail. The word in brackets tells it from a real one. */
class InjectedError extends Error {
  override readonly name = 'InjectedError';
}

export class FaultyDisk {
  #troubles: readonly DiskTrouble[];
  /** Ids of troubles that happen once and did. */
  readonly #spent = new Set<string>();
  /** The file that has the name of the log. */
  #log: WatchedFile | undefined;
  #isOff = false;

  constructor(troubles: readonly DiskTrouble[]) {
    this.#troubles = troubles;
  }

  get troubles(): readonly DiskTrouble[] {
    return this.#troubles;
  }

  get spent(): readonly string[] {
    return [...this.#spent];
  }

  set(troubles: readonly DiskTrouble[]): void {
    this.#troubles = troubles;
  }

  /** Recovery syncs what it read. Throws the injected error. */
  beforeRecovery(): void {
    const error = this.failure('fdatasync', (code) => code === 'EIO');
    if (error !== undefined) throw error;
  }

  /** The same file, with faults. `bytes`: its size, all of it on disk. The first is the log. */
  over(file: ByteFile, bytes: number): ByteFile {
    const watched = new WatchedFile(this, file, bytes);
    this.#log ??= watched;
    return watched;
  }

  /** This one, which came from `over`, is the log from now on. */
  renamed(file: ByteFile): void {
    this.#log = file as WatchedFile;
  }

  get isOff(): boolean {
    return this.#isOff;
  }

  /** No call completes any more, so nothing more can be promised, and nothing is written. What was not synced by then is given back. */
  turnOff(): { readonly syncedBytes: number; readonly writes: readonly UnsyncedWrite[] } {
    this.#isOff = true;
    return this.#log?.unsynced ?? { syncedBytes: 0, writes: [] };
  }

  /** Added to every sync. */
  get slownessMs(): number {
    let sum = 0;
    for (const trouble of this.#troubles) if (trouble.kind === 'slow') sum += trouble.fsyncMs;
    return sum;
  }

  /** The error that this call has to end with. */
  failure(call: string, applies: (code: 'EIO' | 'ENOSPC') => boolean): Error | undefined {
    for (const trouble of this.#troubles) {
      if (trouble.kind !== 'error' || this.#spent.has(trouble.id)) {
        continue;
      }
      if (trouble.only === undefined ? !applies(trouble.code) : call === 'write') continue;
      if (trouble.once) this.#spent.add(trouble.id);
      const words = trouble.code === 'EIO' ? 'i/o error' : 'no space left on device';
      return new InjectedError(`${trouble.code}: ${words}, ${call} (injected)`);
    }
    return undefined;
  }
}

class WatchedFile implements ByteFile {
  readonly #disk: FaultyDisk;
  readonly #file: ByteFile;
  #writes: UnsyncedWrite[] = [];
  /** Of those before them. */
  #covered = 0;
  #bytes: number;
  #syncedBytes: number;

  constructor(disk: FaultyDisk, file: ByteFile, bytes: number) {
    this.#disk = disk;
    this.#file = file;
    this.#bytes = bytes;
    this.#syncedBytes = bytes;
  }

  get syncsMax(): number {
    return this.#file.syncsMax;
  }

  get unsynced(): { readonly syncedBytes: number; readonly writes: readonly UnsyncedWrite[] } {
    return { syncedBytes: this.#syncedBytes, writes: this.#writes };
  }

  write(buffer: Buffer, position: number, done: Done, atOnce: boolean): void {
    if (this.#disk.isOff) return;
    const error = this.#disk.failure('write', () => true);
    if (error !== undefined) {
      setImmediate(done, error);
      return;
    }
    // Noted before it begins: a write that is on its way may have reached any part of the disk.
    this.#writes.push({ position, bytes: buffer.length });
    this.#bytes = Math.max(this.#bytes, position + buffer.length);
    const onWritten: Done = (failed) => {
      if (!this.#disk.isOff) done(failed);
    };
    this.#file.write(buffer, position, onWritten, atOnce);
  }

  sync(done: Done): void {
    if (this.#disk.isOff) return;
    // Space was found when the write was taken.
    const error = this.#disk.failure('fdatasync', (code) => code === 'EIO');
    if (error !== undefined) {
      setImmediate(done, error);
      return;
    }
    const covered = this.#covered + this.#writes.length;
    const bytes = this.#bytes;
    const start = (): void =>
      this.#file.sync((failed) => {
        if (this.#disk.isOff) return;
        if (failed === null) {
          // Another sync, which began later, may have ended before.
          this.#writes = this.#writes.slice(Math.max(0, covered - this.#covered));
          this.#covered = Math.max(this.#covered, covered);
          this.#syncedBytes = Math.max(this.#syncedBytes, bytes);
        }
        done(failed);
      });
    const { slownessMs } = this.#disk;
    // Before, not after: what a slow disk has not confirmed is not on it yet.
    if (slownessMs === 0) start();
    else setTimeout(() => this.#disk.isOff || start(), slownessMs);
  }

  close(): void {
    this.#file.close();
  }
}
