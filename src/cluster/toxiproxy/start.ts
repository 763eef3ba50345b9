/** Starts a Toxiproxy server as a child process that cannot outlive this one. */

import { once } from 'node:events';
import {
  closeSync,
  createWriteStream,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  type WriteStream,
} from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { HarnessFailure, messageOf } from '#packages/core/errors';
import { ownedFolder } from '../owned-folder.ts';
import { connectProxies } from './proxies.ts';
import type { Toxiproxy, ToxiproxyOptions } from './server.ts';

export type Program =
  { readonly kind: 'embedded' } | { readonly kind: 'real'; readonly binary: string };

/**
 * Upstream Toxiproxy does not notice that its parent has died. This wrapper prints the server's pid
 * and kills it when stdin closes, which happens even if the harness gets SIGKILL.
 */
const guard = `
exec 3<&0
"$@" </dev/null 3<&- >&2 &
server=$!
echo $server
{ cat <&3; kill -9 $server; } >/dev/null 2>&1 &
guard=$!
exec 3<&- >/dev/null
wait $server
code=$?
kill $guard 2>/dev/null
exit $code
`;

/** Generous, because a loaded host is slow to start processes. */
const readyTimeoutMs = 30_000;

const attempts = 3;
const stopTimeoutMs = 3000;
const pollMs = 20;

interface Child {
  readonly pid: number | undefined;
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves with a description of the exit; never rejects. */
  readonly ended: Promise<string>;
  kill(): void;
}

/** Throws HarnessFailure with the last lines of the log when the server does not come up. */
export async function startChild(program: Program, options: ToxiproxyOptions): Promise<Toxiproxy> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await startOnce(program, options);
    } catch (error) {
      // Another program may take the free port before the server binds it.
      const taken = error instanceof Error && error.message.includes('address already in use');
      if (options.port !== undefined || !taken || attempt === attempts) throw error;
    }
  }
}

/** A build by `go install` calls its version `git`, but Go has recorded that of the module. */
function builtVersion(binary: string): string | undefined {
  try {
    const bytes = readFileSync(binary);
    const at = bytes.indexOf('\nmod\tgithub.com/Shopify/toxiproxy');
    return at < 0 ? undefined : /\tv(\d\S*)/.exec(bytes.toString('latin1', at, at + 100))?.[1];
  } catch {
    // A binary may be executable without being readable.
    return undefined;
  }
}

async function startOnce(program: Program, options: ToxiproxyOptions): Promise<Toxiproxy> {
  const port = program.kind === 'real' ? await freePort(options.port ?? 0) : (options.port ?? 0);
  const log = await openLog(options.logFile);
  const child = await spawn(program, port, options, log.stream);
  if (child.pid !== undefined) options.onSpawn?.(child.pid);
  let stopping: Promise<void> | undefined;
  let pid = child.pid;
  const stop = () => (stopping ??= terminate(child, pid).finally(log.dispose));
  try {
    const line = await firstLine(child, options.readyTimeoutMs ?? readyTimeoutMs);
    if (program.kind === 'real') {
      pid = Number(line);
      options.onSpawn?.(pid);
    }
    const url = program.kind === 'real' ? `http://127.0.0.1:${port}` : listeningIn(line);
    const version = await untilReady(url, child, options.readyTimeoutMs ?? readyTimeoutMs);
    return {
      url,
      kind: program.kind,
      version:
        (version === 'git' && program.kind === 'real' && builtVersion(program.binary)) || version,
      ...(pid !== undefined && { pid }),
      died: unexpectedExit(child, () => stopping !== undefined, log.lastLines),
      stop,
      [Symbol.asyncDispose]: stop,
    };
  } catch (error) {
    const tail = log.lastLines();
    await stop();
    throw new HarnessFailure(
      `The ${program.kind} Toxiproxy server did not come up: ${messageOf(error)}\nIts last lines:\n${tail}`,
      { cause: error },
    );
  }
}

async function spawn(
  program: Program,
  port: number,
  options: ToxiproxyOptions,
  log: WriteStream,
): Promise<Child> {
  // execa is slow to load, and an external server does not need it.
  const { execa } = await import('execa');
  const where = ['127.0.0.1', '-port', String(port)];
  const [file, args]: [string, string[]] =
    program.kind === 'real'
      ? ['sh', ['-c', guard, 'toxiproxy-guard', program.binary, '-host', ...where]]
      : [
          process.execPath,
          [
            fileURLToPath(import.meta.resolve('#packages/toxiproxy-server/main')),
            '--host',
            '127.0.0.1',
            `--port=${port}`,
            `--seed=${options.seed ?? 1}`,
          ],
        ];
  const child = execa(file, args, {
    stdin: 'pipe',
    stdout: 'pipe',
    stderr: log,
    reject: false,
    buffer: false,
    // Ctrl-C goes to the whole process group, but the harness needs the proxy while it shuts down.
    detached: true,
    cleanup: false,
    // The default level logs every connection, which costs more than the proxying.
    env: { LOG_LEVEL: 'warn', ...options.env },
  });
  return {
    pid: child.pid,
    stdin: child.stdin,
    stdout: child.stdout,
    kill: () => void child.kill('SIGKILL'),
    ended: child.then(({ signal, exitCode, shortMessage }) => {
      if (signal !== undefined) return `it was ended by ${signal}`;
      return exitCode === undefined
        ? `it could not be started: ${shortMessage}`
        : `it exited with code ${exitCode}`;
    }),
  };
}

/** The first line of stdout. Rejects if the process exits first, or on timeout. */
function firstLine(child: Child, timeoutMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const timer = setTimeout(
      () => reject(new Error(`it printed nothing within ${timeoutMs} ms`)),
      timeoutMs,
    );
    const settle = () => clearTimeout(timer);
    child.stdout.on('data', (data: Buffer) => {
      text += data.toString();
      const newline = text.indexOf('\n');
      if (newline === -1) return;
      settle();
      resolve(text.slice(0, newline));
    });
    void child.ended.then((how) => {
      settle();
      reject(new Error(how));
    });
  });
}

function listeningIn(line: string): string {
  const url = /^\{"listening":"([^"]+)"\}$/.exec(line)?.[1];
  if (url === undefined) throw new Error(`it printed "${line}" instead of its address`);
  return url;
}

/** Polls until the server returns its version. Throws if the process exits first, or on timeout. */
async function untilReady(url: string, child: Child, timeoutMs: number): Promise<string> {
  const proxies = connectProxies(url, { timeoutMs: 1000 });
  const deadline = performance.now() + timeoutMs;
  let ended: string | undefined;
  void child.ended.then((how) => {
    ended = how;
  });
  for (;;) {
    try {
      return await proxies.version();
    } catch (error) {
      if (ended !== undefined) throw new Error(ended, { cause: error });
      if (performance.now() > deadline)
        throw new Error(`it did not respond at ${url} within ${timeoutMs} ms`, { cause: error });
      await sleep(pollMs);
    }
  }
}

/** Never resolves after a deliberate stop. */
function unexpectedExit(
  child: Child,
  isStopping: () => boolean,
  lastLines: () => string,
): Promise<string> {
  return new Promise((resolve) => {
    void child.ended.then((how) => {
      if (isStopping()) return;
      resolve(`The Toxiproxy server is gone: ${how}. Its last lines:\n${lastLines()}`);
    });
  });
}

/**
 * Closes stdin so that the server exits, and kills it after a timeout. Resolves once it has exited.
 */
async function terminate(child: Child, pid: number | undefined): Promise<void> {
  child.stdin.end();
  const gone = child.ended.then(() => true);
  if (await Promise.race([gone, sleep(stopTimeoutMs, false, { ref: false })])) return;
  if (pid !== undefined && pid !== child.pid) kill(pid);
  child.kill();
  await gone;
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // Gone already.
  }
}

const logTailBytes = 2000;

/** The tail of a log, or the start of a Go panic, which long goroutine dumps may follow. */
export function logExcerpt(log: string): string {
  const panic = /^(?:panic|fatal error): /m.exec(log);
  const from = panic === null ? -logTailBytes : panic.index;
  return log.slice(from).slice(0, logTailBytes).trim() || '(none)';
}

/** Enough for any panic. The whole log of a long run can exceed the maximum string length. */
const logReadBytes = 16 * 2 ** 20;

function readTail(path: string): string {
  const fd = openSync(path, 'r');
  try {
    const { size } = fstatSync(fd);
    const bytes = Buffer.alloc(Math.min(size, logReadBytes));
    readSync(fd, bytes, 0, bytes.length, size - bytes.length);
    return bytes.toString('utf8');
  } finally {
    closeSync(fd);
  }
}

async function openLog(file: string | undefined) {
  const folder = file === undefined ? ownedFolder('toxiproxy') : undefined;
  const path = file ?? join(folder ?? '', 'log');
  const stream = createWriteStream(path, { flags: 'a' });
  await once(stream, 'open');
  return {
    stream,
    lastLines: (): string => logExcerpt(readTail(path)),
    dispose: (): void => {
      stream.destroy();
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    },
  };
}

/**
 * Checks that a port is free, or finds one if `wanted` is 0. Upstream Toxiproxy does not report
 * which port it bound, and on a taken port another server's response could be mistaken for its own.
 * Throws HarnessFailure if the port is taken.
 */
function freePort(wanted: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once('error', (error: NodeJS.ErrnoException) => {
      const why = error.code === 'EADDRINUSE' ? 'address already in use' : error.message;
      reject(
        new HarnessFailure(
          `The real Toxiproxy server cannot listen on 127.0.0.1:${wanted}: ${why}. Name another port, or none for any free one.`,
        ),
      );
    });
    probe.listen({ host: '127.0.0.1', port: wanted }, () => {
      const address = probe.address();
      const port = typeof address === 'object' && address !== null ? address.port : 0;
      probe.close(() => resolve(port));
    });
  });
}
