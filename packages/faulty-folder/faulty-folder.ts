/** The side of whoever tests: starts the process that serves it, and tells it what is to go wrong. */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createWriteStream, openSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { limits } from './limits.ts';
import type { Loss } from './model/loss.ts';
import { type DiskProfile, defaultDiskProfile } from './model/profile.ts';
import { isMounted, unmount, whyNoMounts } from './mount.ts';
import type { Answer, DiskOperation, FolderConfig, FolderStatus, Order } from './orders.ts';
import type { FolderTrouble } from './troubles.ts';

export interface FaultyFolderOptions {
  /** Where programs see the files. */
  readonly mountPoint: string;
  /** Where they really are: what is changed there while no program runs is seen by the next one. */
  readonly files: string;
  /** Gets what the server's process has to complain about. */
  readonly logFile: string;
  /** Default: `ext4`. */
  readonly profile?: DiskProfile | undefined;
  /** Makes the errors of a server that does not start, does not answer or is gone; left out: an Error. */
  readonly failure?: (message: string) => Error;
}

/** This machine cannot mount one, and why. */
export class NoMounts extends Error {
  override readonly name = 'NoMounts';
}

/** A mounted folder whose disk can fail. Disposing of it unmounts it. Every method rejects with a `failure` when the server is gone. */
export interface FaultyFolder extends AsyncDisposable {
  readonly mountPoint: string;
  readonly files: string;
  /** Of the server's process. */
  readonly pid: number;
  status(): Promise<FolderStatus>;
  /** Replaces those of before; what has happened once does not happen again for the same `id`. */
  setTroubles(troubles: readonly FolderTrouble[]): Promise<FolderStatus>;
  /** Reports each later operation of this kind, until the returned function is called. */
  watch(operation: DiskOperation, listener: () => void): () => void;
  /** From now on nothing is done and no call returns, until the process that made it has been sent SIGKILL. */
  powerOff(): Promise<void>;
  /** What was not synced is lost or torn. To be called after `powerOff`, when no process has a file of the folder open. */
  lose(how: 'lost' | 'torn', seed: number): Promise<Loss>;
  powerOn(): Promise<void>;
  /** Makes everything written so far durable, as the kernel's write-back would. Programs may be running. */
  settle(): Promise<void>;
  /** All of it is on the disk now. To be called before files are changed below, while no process has one of them open. */
  writeBack(): Promise<void>;
  /** Resolves when the server has ended although nobody here ended it, with what is known of it. */
  readonly died: Promise<string>;
}

const mainFile = fileURLToPath(import.meta.resolve('#packages/faulty-folder/main'));

/** Mounts it. Throws NoMounts where that cannot be done, and a `failure` when the server does not start. */
export async function startFaultyFolder(options: FaultyFolderOptions): Promise<FaultyFolder> {
  const {
    mountPoint,
    files,
    logFile,
    profile = defaultDiskProfile,
    failure = (text) => new Error(text),
  } = options;
  const reason = whyNoMounts();
  if (reason !== undefined) throw new NoMounts(reason);
  await mkdir(mountPoint, { recursive: true });
  await mkdir(files, { recursive: true });
  const config: FolderConfig = { mountPoint, files, kept: `${files}.removed`, profile };
  const log = createWriteStream(logFile, { fd: openSync(logFile, 'a') });
  const child = spawn(process.execPath, [mainFile, JSON.stringify(config)], {
    // A session of its own: Ctrl-C must not reach it. It ends when its stdin does.
    detached: true,
    stdio: ['pipe', 'pipe', log],
  });
  log.destroy();
  const served = new Served(child, config, logFile, failure);
  await served.mounted();
  return served;
}

/** Until the kernel has forgotten the directories of before; it counts in ticks of up to 10 ms. */
const cacheExpiry = (): Promise<void> => delay(limits.directoryCache + 20);

type Child = ChildProcessByStdio<Writable, Readable, null>;

interface Waiting {
  readonly resolve: (status: FolderStatus) => void;
  readonly reject: (error: Error) => void;
}

class Served implements FaultyFolder {
  readonly mountPoint: string;
  readonly files: string;
  readonly died: Promise<string>;
  readonly #child: Child;
  readonly #config: FolderConfig;
  readonly #failure: (message: string) => Error;
  readonly #ended: Promise<string>;
  readonly #first: Promise<Answer>;
  readonly #waiting = new Map<number, Waiting>();
  readonly #watches = new Set<{
    readonly operation: DiskOperation;
    readonly listener: () => void;
  }>();
  #count = 0;
  #isStopping = false;
  #isGone = false;

  constructor(
    child: Child,
    config: FolderConfig,
    logFile: string,
    failure: (message: string) => Error,
  ) {
    this.#failure = failure;
    this.mountPoint = config.mountPoint;
    this.files = config.files;
    this.#child = child;
    this.#config = config;
    const { promise: first, resolve: tellFirst } = Promise.withResolvers<Answer>();
    this.#first = first;
    createInterface({ input: child.stdout }).on('line', (line) => {
      const answer = JSON.parse(line) as Answer;
      if (answer.kind === 'done' || answer.kind === 'failed') this.#answered(answer);
      else if (answer.kind === 'seen') this.#seen(answer.operation);
      else tellFirst(answer);
    });
    child.stdin.on('error', () => undefined);
    this.#ended = new Promise((resolve) => {
      const ended = (how: string): void => {
        this.#isGone = true;
        resolve(`the process that serves ${config.mountPoint} ended ${how}; open ${logFile}`);
        for (const { reject } of this.#waiting.values()) reject(this.#goneError());
        this.#waiting.clear();
      };
      child.once('error', (error) => ended(`before it began: ${error.message}`));
      child.once('exit', (code, signal) => ended(`with ${signal ?? `code ${code}`}`));
    });
    this.died = new Promise((resolve) => {
      void this.#ended.then((how) => this.#isStopping || resolve(how));
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Throws NoMounts when it cannot be mounted, a failure when nothing is heard of it. Then nothing is left. */
  async mounted(): Promise<void> {
    const late = delay(limits.mount, 'late' as const, { ref: false });
    const first = await Promise.race([this.#first, this.#ended, late]);
    if (typeof first === 'object' && first.kind === 'mounted') return;
    await this[Symbol.asyncDispose]();
    if (typeof first === 'object' && first.kind === 'unavailable') {
      throw new NoMounts(`no faulty folder can be mounted: ${first.reason}`);
    }
    const what =
      typeof first === 'string' && first !== 'late' ? first : `not mounted in ${limits.mount} ms`;
    throw this.#failure(`${this.mountPoint}: ${what}`);
  }

  status(): Promise<FolderStatus> {
    return this.#tell({ kind: 'status' });
  }

  setTroubles(troubles: readonly FolderTrouble[]): Promise<FolderStatus> {
    return this.#tell({ kind: 'troubles', troubles });
  }

  watch(operation: DiskOperation, listener: () => void): () => void {
    const watch = { operation, listener };
    const update = (): void => {
      const operations = [...this.#watches].map((one) => one.operation);
      // `died` reports a server that is gone.
      this.#tell({ kind: 'watch', operations }).catch(() => undefined);
    };
    this.#watches.add(watch);
    update();
    return () => {
      if (this.#watches.delete(watch)) update();
    };
  }

  #seen(operation: DiskOperation): void {
    for (const watch of this.#watches) if (watch.operation === operation) watch.listener();
  }

  async powerOff(): Promise<void> {
    await this.#tell({ kind: 'power-off' });
  }

  async lose(how: 'lost' | 'torn', seed: number): Promise<Loss> {
    const { loss } = await this.#tell({ kind: 'lose', how, seed });
    if (loss === undefined) throw this.#failure('a loss of power was told without its loss');
    await cacheExpiry();
    return loss;
  }

  async powerOn(): Promise<void> {
    await this.#tell({ kind: 'power-on' });
  }

  async settle(): Promise<void> {
    await this.#tell({ kind: 'settle' });
  }

  async writeBack(): Promise<void> {
    await this.#tell({ kind: 'write-back' });
    await cacheExpiry();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isStopping) {
      this.#isStopping = true;
      this.#child.stdin.end(`${JSON.stringify({ id: 0, order: { kind: 'stop' } })}\n`);
      const late = delay(limits.unmount, 'late' as const, { ref: false });
      if ((await Promise.race([this.#ended, late])) === 'late') this.#child.kill('SIGKILL');
    }
    await this.#ended;
    // Only when the server could not do it itself.
    if (isMounted(this.mountPoint)) {
      const why = await unmount(this.mountPoint, true);
      if (why !== undefined) throw this.#failure(`${this.mountPoint} stays mounted: ${why}`);
    }
    await rm(this.#config.kept, { recursive: true, force: true });
  }

  #tell(order: Order): Promise<FolderStatus> {
    if (this.#isGone) return Promise.reject(this.#goneError());
    this.#count += 1;
    const id = this.#count;
    return new Promise<FolderStatus>((resolve, reject) => {
      const late = setTimeout(() => {
        const what = `${this.mountPoint}: no answer to ${order.kind} within ${limits.answer} ms`;
        this.#waiting.delete(id);
        reject(this.#failure(what));
      }, limits.answer);
      late.unref();
      const clear =
        <T>(then: (value: T) => void) =>
        (value: T): void => {
          clearTimeout(late);
          then(value);
        };
      this.#waiting.set(id, { resolve: clear(resolve), reject: clear(reject) });
      this.#child.stdin.write(`${JSON.stringify({ id, order })}\n`);
    });
  }

  #answered(answer: Extract<Answer, { kind: 'done' | 'failed' }>): void {
    const waiting = this.#waiting.get(answer.id);
    this.#waiting.delete(answer.id);
    if (answer.kind === 'done') waiting?.resolve(answer.status);
    else waiting?.reject(this.#failure(`${this.mountPoint}: ${answer.reason}`));
  }

  #goneError(): Error {
    return this.#failure(`the process that serves ${this.mountPoint} is gone`);
  }
}
