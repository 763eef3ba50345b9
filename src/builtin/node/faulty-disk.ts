/**
 * A fault-injecting layer between the WAL and its files. It tracks unsynced writes, and fails or
 * delays calls on request. The overhead is two list entries per batch.
 */

import { injectedMark } from './error-message.ts';
import type { DiskFault, UnsyncedWrite } from './fault-hooks.ts';
import type { Done } from './wal.ts';
import type { ByteFile } from './wal-files.ts';

/** An injected I/O error. Its message ends in "(injected)" to distinguish it from a real one. */
class InjectedError extends Error {
  override readonly name = 'InjectedError';
}

export class FaultyDisk {
  #troubles: readonly DiskFault[];
  /** The ids of one-shot errors that have fired. */
  readonly #fired = new Set<string>();
  /** The current WAL file. */
  #log: WatchedFile | undefined;
  #isOff = false;
  #delayed = 0;

  constructor(troubles: readonly DiskFault[]) {
    this.#troubles = troubles;
  }

  get troubles(): readonly DiskFault[] {
    return this.#troubles;
  }

  get spent(): readonly string[] {
    return [...this.#fired];
  }

  set(troubles: readonly DiskFault[]): void {
    this.#troubles = troubles;
  }

  /** Recovery syncs what it read. Throws the injected error. */
  beforeRecovery(): void {
    const error = this.failure('fdatasync', (code) => code === 'EIO');
    if (error !== undefined) throw error;
  }

  /** Wraps a fully synced file of size `bytes`. The first file wrapped is the WAL. */
  over(file: ByteFile, bytes: number): ByteFile {
    const watched = new WatchedFile(this, file, bytes);
    this.#log ??= watched;
    return watched;
  }

  /** Marks a file returned by `over` as the current WAL. */
  renamed(file: ByteFile): void {
    this.#log = file as WatchedFile;
  }

  get isOff(): boolean {
    return this.#isOff;
  }

  /**
   * Simulates power loss: no further call writes or completes, so nothing more is acknowledged.
   * Returns the unsynced writes.
   */
  turnOff(): { readonly syncedBytes: number; readonly writes: readonly UnsyncedWrite[] } {
    this.#isOff = true;
    return this.#log?.unsynced ?? { syncedBytes: 0, writes: [] };
  }

  /** The syncs that were delayed since the last call. */
  takeDelayed(): number {
    const delayed = this.#delayed;
    this.#delayed = 0;
    return delayed;
  }

  /** The delay of a sync that begins now, in ms. */
  delaySync(): number {
    let sum = 0;
    for (const trouble of this.#troubles) if (trouble.kind === 'slow') sum += trouble.fsyncMs;
    if (sum > 0) this.#delayed += 1;
    return sum;
  }

  /** The error to inject into this call, if any. */
  failure(call: string, applies: (code: 'EIO' | 'ENOSPC') => boolean): Error | undefined {
    for (const trouble of this.#troubles) {
      if (trouble.kind !== 'error' || this.#fired.has(trouble.id)) {
        continue;
      }
      if (trouble.only === undefined ? !applies(trouble.code) : call === 'write') continue;
      if (trouble.once) this.#fired.add(trouble.id);
      const description = trouble.code === 'EIO' ? 'i/o error' : 'no space left on device';
      return new InjectedError(`${trouble.code}: ${description}, ${call} ${injectedMark}`);
    }
    return undefined;
  }
}

class WatchedFile implements ByteFile {
  readonly #disk: FaultyDisk;
  readonly #file: ByteFile;
  #writes: UnsyncedWrite[] = [];
  /** The number of synced writes that precede `#writes`. */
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
    // Record the write first, because any part of an in-flight write may reach the disk.
    this.#writes.push({ position, bytes: buffer.length });
    this.#bytes = Math.max(this.#bytes, position + buffer.length);
    const onWritten: Done = (failed) => {
      if (!this.#disk.isOff) done(failed);
    };
    this.#file.write(buffer, position, onWritten, atOnce);
  }

  sync(done: Done): void {
    if (this.#disk.isOff) return;
    // No ENOSPC here: the write already allocated the space.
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
    const slownessMs = this.#disk.delaySync();
    // Delay before syncing, so that the data really is unsynced during the delay.
    if (slownessMs === 0) start();
    else setTimeout(() => this.#disk.isOff || start(), slownessMs);
  }

  close(): void {
    this.#file.close();
  }
}
