/**
 * Skews a node's clock with libfaketime, a preloaded library that intercepts libc's time functions
 * and reads its setting from a file. Only the wall clock's offset is supported:
 *
 * - libfaketime applies a rate from the start of the process or, with FAKETIME_XRESET, from the
 *   last clock read, and then ignores offsets. Either way, the harness could not predict the
 *   resulting time.
 * - A faked monotonic clock jumps with the wall clock, also backwards, which stops timers from
 *   firing.
 */

import { readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { type ClockReading, type Node, Unavailable } from '#nemesis/world/world';
import type { Freezable } from '#packages/process-clock/group';
import { mapsOf } from '#packages/process-clock/memory';
import { isAlive } from '#packages/process-clock/proc';
import { descendantsOf } from '#packages/process-clock/tree';
import type { Environment, ExternalClock } from './outer-clock.ts';

export interface Faketime {
  /** Path of the library. */
  readonly library: string;
  /** Path of the file from which it reads the offset. */
  readonly file: string;
}

const caveat =
  'libfaketime does not convert every absolute deadline, so timed waits may stall or spin';

/** An offset from the true time, in libfaketime's format. */
const offsetSpec = (offsetMs: number): string =>
  `${offsetMs < 0 ? '-' : '+'}${(Math.abs(offsetMs) / 1000).toFixed(6)}\n`;

/**
 * libfaketime leaks these when its process is killed, and a later process with the same pid would
 * fail to start.
 */
const sharedMemoryFiles = (pid: number): readonly string[] => [
  `/dev/shm/faketime_shm_${pid}`,
  `/dev/shm/sem.faketime_sem_${pid}`,
];

export class FaketimeClock implements ExternalClock {
  readonly #node: Node;
  readonly #group: Freezable;
  readonly #faketime: Faketime;
  #offsetMs = 0;
  #wasRead = false;
  /** Whether the file system records access times. */
  #showsReads = false;
  /** Processes that may have left something in shared memory. */
  readonly #pids = new Set<number>();

  constructor(node: Node, group: Freezable, faketime: Faketime) {
    this.#node = node;
    this.#group = group;
    this.#faketime = faketime;
  }

  async environment(env: Environment): Promise<Environment> {
    await this.cleanUp();
    await this.#write();
    const { library, file } = this.#faketime;
    const others = env['LD_PRELOAD'] ?? process.env['LD_PRELOAD'];
    return {
      ...env,
      LD_PRELOAD: others === undefined || others === '' ? library : `${library}:${others}`,
      FAKETIME_TIMESTAMP_FILE: file,
      // Apply a new offset at the next clock read, not seconds later.
      FAKETIME_NO_CACHE: '1',
      // The variable's name depends on the version.
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      DONT_FAKE_MONOTONIC: '1',
      // With this workaround for old glibc, waits on the monotonic clock return at once, and a JVM
      // spins.
      FAKETIME_FORCE_MONOTONIC_FIX: '0',
      NO_FAKE_STAT: '1',
    };
  }

  async started(): Promise<void> {
    const { pid } = this.#group;
    if (pid !== undefined) for (const member of descendantsOf(pid)) this.#pids.add(member);
  }

  ready(): Promise<void> {
    return this.started();
  }

  async adjust(offsetMs: number, rate: number): Promise<ClockReading> {
    if (rate !== 1) {
      throw new Unavailable(
        'libfaketime cannot change the rate of a clock while its process runs; the memory of processes would have to be writable',
      );
    }
    this.#offsetMs += offsetMs;
    await this.#write();
    const { pid } = this.#group;
    const spec = await readFile(this.#faketime.file, 'utf8');
    this.#showsReads = pid !== undefined && (await this.#isAccessed());
    await utimes(this.#faketime.file, 0, new Date());
    const unmeasured =
      pid === undefined
        ? `${this.#node} is down; it gets its clock when it starts`
        : `libfaketime is loaded in process ${pid} and reads ${spec.trim()} s; what the program makes of it is not seen`;
    if (pid !== undefined && !mapsOf(pid).includes('libfaketime') && isAlive(pid)) {
      throw new Error(
        `process ${pid} of ${this.#node} was started with libfaketime and has not loaded it`,
      );
    }
    return { offsetMs: Math.round(this.#offsetMs * 100) / 100, rate: 1, unmeasured, caveat };
  }

  /** The library reads its file whenever the program reads the clock. */
  async wasRead(): Promise<boolean | undefined> {
    if (!this.#showsReads) return undefined;
    this.#wasRead ||= await this.#isAccessed();
    return this.#wasRead;
  }

  async #isAccessed(): Promise<boolean> {
    return (await stat(this.#faketime.file)).atimeMs > 0;
  }

  /** Nothing to restore: the rate never changes, and offsets persist. */
  async restore(): Promise<void> {}

  async cleanUp(): Promise<void> {
    for (const pid of this.#pids) {
      if (isAlive(pid)) continue;
      for (const path of sharedMemoryFiles(pid)) await rm(path, { force: true });
      this.#pids.delete(pid);
    }
  }

  /** Replaces the file atomically, because the program may be reading it. */
  async #write(): Promise<void> {
    const { file } = this.#faketime;
    await writeFile(`${file}.new`, offsetSpec(this.#offsetMs));
    await utimes(`${file}.new`, 0, new Date());
    await this.wasRead();
    await rename(`${file}.new`, file);
  }
}
