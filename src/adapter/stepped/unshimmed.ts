/**
 * Runs a stepped program as an ordinary process within a simulation, on a platform where its system
 * calls cannot be intercepted. Virtual time must stand still until the program responds, so all I/O
 * is synchronous.
 */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import fs, { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { AssertionFile } from './assertion-file.ts';
import { maxLineLength } from './contract.ts';
import { Preamble } from './preamble.ts';

interface Response {
  readonly stdout: string;
  readonly stderr: string;
  readonly failure?: string;
}

/**
 * How long to poll before sleeping. Most responses come within this time, which is shorter than any
 * sleep.
 */
const spinMs = 0.2;
const sleeper = new Int32Array(new SharedArrayBuffer(4));
const chunk = Buffer.alloc(65_536);

/**
 * Tries a non-blocking read or write. Returns the number of bytes transferred, 0 if the other end
 * is closed, or undefined if the call would block.
 */
function attempt(transfer: () => number): number | undefined {
  try {
    return transfer();
  } catch (error) {
    if (Object(error).code === 'EAGAIN') return undefined;
    if (Object(error).code === 'EPIPE') return 0;
    throw error;
  }
}

function readInto(chunks: Buffer[], fd: number): number | undefined {
  const count = attempt(() => readSync(fd, chunk));
  if (count) chunks.push(Buffer.from(chunk.subarray(0, count)));
  return count;
}

export class UnshimmedProcess {
  readonly assertions = new AssertionFile();
  readonly #child: ChildProcess;
  readonly #fds: readonly [stdin: number, stdout: number, stderr: number];
  readonly #decoder = new StringDecoder();
  /** What the program has printed in the current exchange. */
  readonly #printed: Buffer[] = [];
  readonly #preamble = new Preamble((text) => this.#printed.push(Buffer.from(text)));

  constructor(words: readonly string[], cwd: string, env: object) {
    const { O_RDONLY, O_WRONLY, O_NONBLOCK } = constants;
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'dissent-stepped-'));
    const paths = ['in', 'out', 'err'].map((name) => join(folder.path, name));
    execFileSync('mkfifo', paths);
    const pipes = paths.map((path, fd) => {
      // While the FIFO is open for both reading and writing, opening either end does not block.
      const both = openSync(path, 'r+');
      const ours = openSync(path, (fd === 0 ? O_WRONLY : O_RDONLY) | O_NONBLOCK);
      const theirs = openSync(path, fd === 0 ? O_RDONLY : O_WRONLY);
      closeSync(both);
      return { ours, theirs };
    });
    const stdio = pipes.map(({ theirs }) => theirs);
    // The shell reports a missing program on stderr, whereas the error event of `spawn` would come
    // too late.
    const args = ['-c', 'exec "$@"', 'sh', ...words];
    const all = { ...process.env, ...env, ...this.assertions.variables };
    this.#child = spawn('/bin/sh', args, { cwd, stdio, env: all });
    for (const fd of stdio) closeSync(fd);
    this.#fds = pipes.map(({ ours }) => ours) as [number, number, number];
  }

  /**
   * Sends a line, and blocks until the response is complete, the program exits or the time is up.
   */
  exchange(line: string, timeoutMs = 60_000): Response {
    const [input, output, errors] = this.#fds;
    const stderr = this.#printed;
    let stdout = '';
    const startMs = performance.now();
    const result = (): Response => {
      readInto(stderr, errors);
      return { stdout, stderr: String(Buffer.concat(stderr.splice(0))) };
    };
    let unsent = Buffer.from(line);
    for (let size = 0, printed = 0; ;) {
      if (unsent.length > 0) unsent = unsent.subarray(attempt(() => writeSync(input, unsent)) ?? 0);
      const count = attempt(() => readSync(output, chunk));
      const text = count ? this.#preamble.strip(this.#decoder.write(chunk.subarray(0, count))) : '';
      stdout += text;
      size += count ?? 0;
      if (count === 0) return { ...result(), failure: 'the program exited' };
      if (size > maxLineLength || text.includes('\n')) return result();
      const waitedMs = performance.now() - startMs;
      if (waitedMs > timeoutMs)
        return { ...result(), failure: `the program did not respond within ${timeoutMs / 1000} s` };
      const more = readInto(stderr, errors) ?? 0;
      printed += more;
      // Further output is dropped, because an endless loop may print without limit. No valid output
      // is lost, since a step that prints more than `maxLineLength` is rejected anyway.
      if (more && printed > 4 * maxLineLength) stderr.pop();
      if (!more && !count && waitedMs > spinMs)
        Atomics.wait(sleeper, 0, 0, Math.min(5, waitedMs / 4));
    }
  }

  close(): void {
    this.#child.kill('SIGKILL');
    for (const fd of this.#fds) closeSync(fd);
    this.assertions.close();
  }
}
