/** The disk of a program that knows nothing of faults: its data is in a faulty folder, or, where there is none, in a plain one. */

import { createReadStream } from 'node:fs';
import { describeLoss } from '#nemesis/world/discarded';
import { type DiskDamage, type DiskEffects, Unavailable } from '#nemesis/world/world';
import type { Random } from '#packages/core/random/random';
import type { FaultyFolder } from '#packages/faulty-folder/faulty-folder';
import type { DiskOperation } from '#packages/faulty-folder/orders';
import type { NodeDisk, NumberedTrouble, Strike } from './disks.ts';
import { damageFiles, whyNoDamage } from './file-damage.ts';
import { emptyFolder } from './folders.ts';
import type { ExpectedEnd } from './node-process.ts';

export class FolderDisk implements NodeDisk {
  readonly choosesFiles = true;
  readonly #dataDir: string;
  readonly #logFile: string;
  readonly #mounted: FaultyFolder | string;
  #isFailing = false;
  #hasStarted = false;
  /** Calls that had failed, and lines that were in its log, by the time the process was started. */
  #failedBefore = 0;
  #linesBefore = 0;

  /** `mounted`: the folder at `dataDir`, or why there is none: then files can be damaged, and nothing else. `logFile`: what it prints. */
  constructor(
    { dataDir, logFile }: { readonly dataDir: string; readonly logFile: string },
    mounted: FaultyFolder | string,
  ) {
    this.#dataDir = dataDir;
    this.#logFile = logFile;
    this.#mounted = mounted;
  }

  get isFailing(): boolean {
    return this.#isFailing;
  }

  async starting(): Promise<void> {
    this.#linesBefore = await countLines(this.#logFile);
    if (typeof this.#mounted === 'string') return;
    await this.#mounted.powerOn();
    // Whatever is there before the first start was installed, not written by the program.
    if (!this.#hasStarted) await this.settle();
    this.#hasStarted = true;
    this.#failedBefore = (await this.#mounted.status()).effects.failed;
  }

  async settle(): Promise<void> {
    if (typeof this.#mounted !== 'string') await this.#mounted.settle();
  }

  async setTroubles(troubles: readonly NumberedTrouble[]): Promise<unknown> {
    // Nothing was ever wrong with a plain folder.
    if (typeof this.#mounted === 'string' && troubles.length === 0) return undefined;
    const { troubles: active } = await this.#folder().setTroubles(troubles);
    this.#isFailing = active.some(({ kind }) => kind === 'error');
    return active;
  }

  watch(operation: DiskOperation, listener: () => void): () => void {
    return this.#folder().watch(operation, listener);
  }

  async effects(): Promise<DiskEffects | undefined> {
    if (typeof this.#mounted === 'string') return undefined;
    const { failed, delayed } = (await this.#mounted.status()).effects;
    return { failed, delayed };
  }

  async powerOff(): Promise<Strike> {
    const folder = this.#folder();
    await folder.powerOff();
    return async (unsynced, random) => {
      const loss = await folder.lose(unsynced, random.below(2 ** 31));
      await folder.powerOn();
      return describeLoss(loss, unsynced);
    };
  }

  refusal(damage: DiskDamage): string | undefined {
    const files = typeof this.#mounted === 'string' ? this.#dataDir : this.#mounted.files;
    return whyNoDamage(files, damage);
  }

  async damage(damage: DiskDamage, random: Random): Promise<string> {
    return this.#below((files) => damageFiles(files, damage, random));
  }

  /** Deletes everything. Only while no process uses it. */
  async wipe(): Promise<void> {
    await this.#below(emptyFolder);
  }

  /** A program may end as it likes when a call of its own was refused since its start, or when its files are damaged. */
  async expectedEnd(
    code: number | null,
    lines: readonly string[],
    isDamaged: boolean,
  ): Promise<ExpectedEnd | undefined> {
    const last = lines.findLast((line) => line.trim() !== '') ?? 'no last words';
    const how = code === null ? 'by a signal' : `with exit code ${code}`;
    // Which lines those are is read by whoever looks for trouble in the logs: a panic that a fault has caused is none.
    const written = `lines ${this.#linesBefore + 1} to ${await countLines(this.#logFile)}`;
    const ended = `it ended ${how}: ${last} (${written} of its log)`;
    const failed = await this.#failedSinceStart();
    if (failed > 0) {
      const line = `${failed} calls to its disk failed (injected), and ${ended}`;
      return { kind: 'stopped', line };
    }
    return isDamaged ? { kind: 'lost', line: `its files are damaged, and ${ended}` } : undefined;
  }

  async #failedSinceStart(): Promise<number> {
    if (typeof this.#mounted === 'string') return 0;
    return (await this.#mounted.status()).effects.failed - this.#failedBefore;
  }

  /** Acts on the files themselves, past every fault. */
  async #below<T>(act: (files: string) => Promise<T>): Promise<T> {
    if (typeof this.#mounted === 'string') return act(this.#dataDir);
    await this.#mounted.writeBack();
    return act(this.#mounted.files);
  }

  #folder(): FaultyFolder {
    if (typeof this.#mounted === 'string') throw new Unavailable(this.#mounted);
    return this.#mounted;
  }
}

/** 0 when there is no such file. */
async function countLines(path: string): Promise<number> {
  let lines = 0;
  try {
    for await (const chunk of createReadStream(path)) {
      for (const byte of chunk as Buffer) if (byte === newline) lines += 1;
    }
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
  }
  return lines;
}

const newline = 10;
