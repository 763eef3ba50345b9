/**
 * The disk of an external program: the FUSE file system, or a plain directory where that is
 * unavailable.
 */

import { createReadStream } from 'node:fs';
import { describeLoss } from '#nemesis/world/discarded';
import type { DiskReading } from '#nemesis/world/meters';
import { type DiskDamage, type DiskEffects, Unavailable } from '#nemesis/world/world';
import type { Random } from '#packages/core/random/random';
import type { DiskOperation } from '#packages/faulty-folder/commands';
import type { FaultyFolder } from '#packages/faulty-folder/faulty-folder';
import type { CallGap } from '#packages/faulty-folder/model/calls';
import { bytesIn } from '#packages/faulty-folder/model/loss';
import type { DiscardUnsynced, NodeDisk, NumberedDiskFault } from './disks.ts';
import { damageFiles, whyNoDamage } from './file-damage.ts';
import { emptyFolder } from './folders.ts';
import type { NodeCommand } from './machine.ts';
import type { ExpectedExit } from './node-process.ts';
import type { StrayFiles } from './stray-files.ts';

export class FolderDisk implements NodeDisk {
  readonly choosesFiles = true;
  readonly #dataDir: string;
  readonly #logFile: string;
  readonly #mounted: FaultyFolder | string;
  #isFailing = false;
  #hasStarted = false;
  /** The counts of failed calls and of log lines when the process started. */
  #failedBefore = 0;
  #linesBefore = 0;
  readonly #strays: StrayFiles | undefined;
  /** The changes that do not show where the node keeps its state: set-up, and restarts. */
  #ignoredChanges = 0;
  /** Set until a restarted node is ready. */
  #changesAtRestart: number | undefined;
  #bytesAtRisk = 0;

  /**
   * `mounted`: the mount at `dataDir`, or why there is none, in which case only corruption works.
   * `logFile`: the node's output.
   */
  constructor(
    { dataDir, logFile }: { readonly dataDir: string; readonly logFile: string },
    mounted: FaultyFolder | string,
    strays?: StrayFiles,
  ) {
    this.#strays = strays;
    this.#dataDir = dataDir;
    this.#logFile = logFile;
    this.#mounted = mounted;
  }

  get isFailing(): boolean {
    return this.#isFailing;
  }

  async starting(): Promise<void> {
    await this.#strays?.starting();
    this.#linesBefore = await countLines(this.#logFile);
    if (typeof this.#mounted === 'string') return;
    await this.#mounted.powerOn();
    // Files that exist before the first start belong to the installation, so make them durable.
    if (!this.#hasStarted) await this.settle();
    const { effects, changes } = await this.#mounted.status();
    if (this.#hasStarted) this.#changesAtRestart ??= changes;
    this.#hasStarted = true;
    this.#failedBefore = effects.failed;
  }

  async ready(command: NodeCommand): Promise<void> {
    this.#strays?.ready(command);
    if (this.#changesAtRestart === undefined) return;
    const { changes } = await this.#folder().status();
    this.#ignoredChanges += changes - (this.#changesAtRestart ?? changes);
    this.#changesAtRestart = undefined;
  }

  async read(): Promise<DiskReading | undefined> {
    if (typeof this.#mounted === 'string') return undefined;
    const { effects, changes } = await this.#mounted.status();
    const isWritten = (this.#changesAtRestart ?? changes) > this.#ignoredChanges;
    return { ...effects, isWritten, bytesAtRisk: this.#bytesAtRisk };
  }

  /** Beside a data directory that is in use, a file that is never read is taken for a log. */
  async strayFiles(): Promise<readonly string[] | undefined> {
    const strays = this.#strays;
    if (strays === undefined) return undefined;
    const isUnused = strays.recovered.size === 0 && (await this.read())?.isWritten === false;
    return isUnused ? strays.written() : [...strays.recovered];
  }

  async settle(): Promise<void> {
    this.#strays?.settle();
    if (typeof this.#mounted === 'string') return;
    await this.#mounted.settle();
    this.#ignoredChanges = (await this.#mounted.status()).changes;
  }

  async setTroubles(troubles: readonly NumberedDiskFault[]): Promise<unknown> {
    // A plain directory has no faults to heal.
    if (typeof this.#mounted === 'string' && troubles.length === 0) return undefined;
    const { faults: active } = await this.#folder().setFaults(troubles);
    this.#isFailing = active.some(({ kind }) => kind === 'error');
    return active;
  }

  watch(operation: DiskOperation, listener: () => void): () => void {
    return this.#folder().watch(operation, listener);
  }

  watchCalls(listener: (gap: CallGap) => void, stop?: CallGap): (() => void) | undefined {
    return typeof this.#mounted === 'string' ? undefined : this.#mounted.watchCalls(listener, stop);
  }

  async effects(): Promise<DiskEffects | undefined> {
    if (typeof this.#mounted === 'string') return undefined;
    const { failed, delayed } = (await this.#mounted.status()).effects;
    return { failed, delayed };
  }

  async powerOff(): Promise<DiscardUnsynced> {
    const folder = this.#folder();
    await folder.powerOff();
    this.#strays?.noteOpenFiles();
    return async (unsynced, random) => {
      try {
        const loss = await folder.lose(unsynced, random.below(2 ** 31));
        this.#bytesAtRisk = bytesIn(loss);
        this.#strays?.crashed();
        return describeLoss(loss, unsynced);
      } finally {
        // Otherwise the harness's own next access to the directory would block forever.
        await folder.powerOn();
      }
    };
  }

  refusal(damage: DiskDamage): string | undefined {
    const files = typeof this.#mounted === 'string' ? this.#dataDir : this.#mounted.files;
    return whyNoDamage(files, damage);
  }

  async damage(damage: DiskDamage, random: Random): Promise<string> {
    this.#strays?.crashed();
    return this.#onBackingFiles((files) => damageFiles(files, damage, random));
  }

  /** Deletes all data. The node must be down. */
  async wipe(): Promise<void> {
    await this.#onBackingFiles(emptyFolder);
  }

  /**
   * Any exit is expected after an injected error since the process started, or after corruption.
   */
  async expectedExit(
    code: number | null,
    lines: readonly string[],
    isDamaged: boolean,
  ): Promise<ExpectedExit | undefined> {
    const last = lines.findLast((line) => line.trim() !== '') ?? 'no last words';
    const how = code === null ? 'by a signal' : `with exit code ${code}`;
    const logLines = [this.#linesBefore + 1, await countLines(this.#logFile)] as const;
    const ended = `it ended ${how}: ${last} (lines ${logLines.join(' to ')} of its log)`;
    const failed = await this.#failedSinceStart();
    if (failed > 0) {
      const line = `${failed} calls to its disk failed (injected), and ${ended}`;
      return { kind: 'stopped', line, lines: { logLines } };
    }
    return isDamaged
      ? { kind: 'lost', line: `its files are damaged, and ${ended}`, lines: { logLines } }
      : undefined;
  }

  async #failedSinceStart(): Promise<number> {
    if (typeof this.#mounted === 'string') return 0;
    return (await this.#mounted.status()).effects.failed - this.#failedBefore;
  }

  /** Acts on the backing directory, which bypasses all faults. */
  async #onBackingFiles<T>(act: (files: string) => Promise<T>): Promise<T> {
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
