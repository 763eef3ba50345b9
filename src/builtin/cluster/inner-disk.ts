/**
 * Disk faults for a built-in node. I/O errors are injected in process; power loss and corruption
 * edit its WAL file.
 */

import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import type { DiskReading } from '#nemesis/world/meters';
import { type DiskDamage, type Node, Unavailable } from '#nemesis/world/world';
import type { Random } from '#packages/core/random/random';
import type { DiscardUnsynced, NodeDisk } from '../../cluster/disks.ts';
import type { ExpectedExit } from '../../cluster/node-process.ts';
import type { DiskFault } from '../node/fault-hooks.ts';
import { classifyExit } from './expected-end.ts';
import type { InProcessFaults } from './inner-faults.ts';
import { damaged, withoutUnsynced, withTornWrites } from './log-damage.ts';

export class InProcessDisk implements NodeDisk {
  readonly #node: Node;
  readonly #faults: InProcessFaults;
  readonly #logFile: string;
  /** A node exits at its first failed call. */
  #failed = 0;
  #bytesAtRisk = 0;

  constructor(node: Node, faults: InProcessFaults, logFile: string) {
    this.#node = node;
    this.#faults = faults;
    this.#logFile = logFile;
  }

  get isFailing(): boolean {
    return this.#faults.isFailing;
  }

  async setTroubles(troubles: readonly DiskFault[]): Promise<unknown> {
    return (await this.#faults.setTroubles(troubles))?.faults.troubles;
  }

  async powerOff(): Promise<DiscardUnsynced | undefined> {
    const left = await this.#faults.powerOff();
    this.#bytesAtRisk = left?.writes.reduce((sum, { bytes }) => sum + bytes, 0) ?? 0;
    if (left === undefined) return undefined;
    return async (unsynced, random) => {
      const { file, syncedBytes, writes } = left;
      const log = await readFile(file);
      const { bytes, done } =
        unsynced === 'lost'
          ? withoutUnsynced(log, syncedBytes, writes)
          : withTornWrites(log, syncedBytes, writes, random);
      await writeFile(file, bytes);
      return done;
    };
  }

  /** The node reports injected errors in its own log. */
  effects(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async read(): Promise<DiskReading> {
    return {
      isWritten: existsSync(this.#logFile),
      bytesAtRisk: this.#bytesAtRisk,
      failed: this.#failed,
      delayed: this.#faults.delayedSyncs,
    };
  }

  async damage(damage: DiskDamage, random: Random): Promise<string> {
    if (!existsSync(this.#logFile)) {
      throw new Unavailable(`${this.#node} has no log that can be damaged`);
    }
    const { bytes, done } = damaged(await readFile(this.#logFile), damage, random);
    if (bytes === undefined) await rm(this.#logFile);
    else await writeFile(this.#logFile, bytes);
    return done;
  }

  async expectedExit(
    code: number | null,
    lines: readonly string[],
    isDamaged: boolean,
  ): Promise<ExpectedExit | undefined> {
    const why = classifyExit(code, lines, isDamaged);
    if (why?.kind === 'stopped') {
      this.#failed += 1;
      this.#faults.ended();
    }
    return why;
  }
}
