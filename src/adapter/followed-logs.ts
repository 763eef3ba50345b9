/** Tails the nodes' logs. */

import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

/** A tenth of a short election timeout. */
const pollMs = 25;
const chunkBytes = 64 * 1024;

/** The file may not exist yet. */
class FollowedLog {
  readonly #file: string;
  readonly #onLine: (line: string) => void;
  readonly #chunk = Buffer.alloc(chunkBytes);
  readonly #decoder = new StringDecoder('utf8');
  #fd: number | undefined;
  #rest = '';

  constructor(file: string, onLine: (line: string) => void) {
    this.#file = file;
    this.#onLine = onLine;
  }

  poll(): void {
    if (this.#fd === undefined && !existsSync(this.#file)) return;
    this.#fd ??= openSync(this.#file, 'r');
    for (;;) {
      const bytes = readSync(this.#fd, this.#chunk);
      if (bytes === 0) return;
      const lines = (this.#rest + this.#decoder.write(this.#chunk.subarray(0, bytes))).split('\n');
      this.#rest = lines.pop() ?? '';
      for (const line of lines) this.#onLine(line);
    }
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
  }
}

export interface FollowedLogs extends Disposable {
  /** Delivers all lines written so far. */
  poll(): void;
}

/** `files` maps nodes to their logs. Disposal delivers the remaining lines. */
export function followLogs(
  files: ReadonlyMap<string, string>,
  onLine: (node: string, line: string) => void,
): FollowedLogs {
  const logs = [...files].map(
    ([node, file]) => new FollowedLog(file, (line) => onLine(node, line)),
  );
  const poll = (): void => {
    for (const log of logs) log.poll();
  };
  const timer = setInterval(poll, pollMs);
  return {
    poll,
    [Symbol.dispose]() {
      clearInterval(timer);
      poll();
      for (const log of logs) log.close();
    },
  };
}
