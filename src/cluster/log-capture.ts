/**
 * Merges a process's stdout, stderr and log files into its node's log, in whole lines. Each stream
 * goes to a file of its own: a pipe would block the node while the harness is busy, and lose its
 * last output if the harness dies.
 */

import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isLogFile } from '#packages/core/log-files';
import { logFileMark, whileStopping } from '#packages/core/log-marks';
import { Tail } from './tail.ts';

const pollMs = 5;

/** A line may have been decided on this long before it was printed. */
const printMs = 25;

/** Its functions are omitted on a remote host. */
export interface LogSources {
  /** Absolute paths; see `isLogFile`. */
  readonly files: readonly string[];
  /** `source` is `stdout`, `stderr` or a file's name. The line is at most `lateNs` old. */
  onLine?(line: string, origin: { readonly source: string; readonly lateNs: number }): void;
  /** Whether the node is being removed from the cluster. */
  isLeaving?(): boolean;
  /** Receives the error that ended the capture. */
  onError?(error: unknown): void;
}

interface Source {
  readonly name: string;
  readonly fd: number;
  readonly tail: Tail;
}

const streams = ['stdout', 'stderr'] as const;

export const streamFile = (logFile: string, stream: (typeof streams)[number]): string =>
  `${logFile}.${stream}`;

/** A node may remove or rename its files at any time. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(Object(error).code)) return undefined;
    throw error;
  }
}

function pathsOf(pattern: string): readonly string[] {
  if (!pattern.includes('*')) return [pattern];
  const names = unlessGone(() => fs.readdirSync(dirname(pattern))) ?? [];
  return names
    .map((name) => join(dirname(pattern), name))
    .filter((path) => isLogFile(pattern, path));
}

export class LogCapture {
  /** Set when the harness begins to stop the node. */
  #isStopping = false;
  readonly #logFile: string;
  readonly #options: LogSources;
  readonly #streams: readonly Source[];
  /** By inode, so that a rotated file is read to its end, and only once. */
  readonly #files = new Map<bigint, Source>();
  readonly #log: number;
  readonly #timer: NodeJS.Timeout;
  #lastPollMs = performance.now();
  #state: 'open' | 'failed' | 'closed' = 'open';

  /** Create it before the process starts. */
  constructor(logFile: string, options: LogSources) {
    this.#logFile = logFile;
    this.#options = options;
    this.#log = fs.openSync(logFile, 'a');
    this.#streams = streams.map((name) => ({
      name,
      fd: fs.openSync(streamFile(logFile, name), 'w+'),
      tail: new Tail(),
    }));
    this.#guarded(() => this.#openNewFiles());
    for (const { fd, tail } of this.#files.values()) tail.skip(fd, fs.fstatSync(fd).size);
    this.#timer = setInterval(() => this.#poll(), pollMs).unref();
  }

  stopping(): void {
    this.#poll();
    this.#isStopping = true;
  }

  /** Call when the process has exited. An unfinished line is shown, but gives no event. */
  flush(): void {
    this.#poll((tail) => this.#append([tail.takeUnfinished()].filter(Boolean)));
  }

  /** Call when its descendants have exited too. Idempotent. */
  close(): void {
    if (this.#state === 'closed') return;
    this.flush();
    clearInterval(this.#timer);
    for (const { fd } of [...this.#sources(), { fd: this.#log }]) fs.closeSync(fd);
    if (this.#state === 'open')
      for (const name of streams) fs.rmSync(streamFile(this.#logFile, name), { force: true });
    this.#state = 'closed';
  }

  /** A crash report on stderr comes last. */
  #sources(): readonly Source[] {
    return [...this.#files.values(), ...this.#streams];
  }

  #poll(afterEach?: (tail: Tail) => void): void {
    const startMs = performance.now();
    this.#guarded(() => {
      this.#openNewFiles();
      for (const { name: source, fd, tail } of this.#sources()) {
        for (const lines of tail.linesIn(fd, fs.fstatSync(fd).size)) {
          this.#append(lines);
          for (const line of lines) {
            const lateNs = Math.ceil(performance.now() - this.#lastPollMs + printMs) * 1e6;
            this.#options.onLine?.(line, { source, lateNs });
          }
        }
        afterEach?.(tail);
      }
    });
    this.#lastPollMs = startMs;
  }

  #guarded(work: () => void): void {
    try {
      if (this.#state === 'open') work();
    } catch (error) {
      // An exception of the adapter's `roleIn` is reported like its others.
      if (Object(error).syscall === undefined)
        return queueMicrotask(() => {
          throw error;
        });
      this.#state = 'failed';
      if (this.#options.onError === undefined) throw error;
      this.#options.onError(error);
    }
  }

  #openNewFiles(): void {
    for (const path of this.#options.files.flatMap(pathsOf)) {
      const found = unlessGone(() => fs.statSync(path, { bigint: true, throwIfNoEntry: false }));
      if (!found?.isFile() || this.#files.has(found.ino)) continue;
      const fd = unlessGone(() => fs.openSync(path, 'r'));
      if (fd === undefined) continue;
      if (fs.fstatSync(fd, { bigint: true }).ino !== found.ino) {
        fs.closeSync(fd);
        continue;
      }
      this.#files.set(found.ino, { name: basename(path), fd, tail: new Tail() });
      this.#append([logFileMark + basename(path)]);
    }
  }

  #append(lines: readonly string[]): void {
    if (lines.length === 0) return;
    const isStopping = this.#isStopping || this.#options.isLeaving?.();
    fs.appendFileSync(this.#log, `${(isStopping ? lines.map(whileStopping) : lines).join('\n')}\n`);
  }
}
