/** Connects gdb to a worker. The socket stays in this process, which can notice Ctrl-C on it. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { BadInput, HarnessFailure, messageOf } from '#packages/core/errors';
import { startGuardian } from '../../cluster/guardian.ts';
import type { GdbTarget } from '../../sim/runtime/native/debug/session.ts';
import type { ProgramRun } from '../programs/jobs.ts';
import type { SimWorker } from '../programs/worker.ts';
import type { DebugReplay } from './replay.ts';

/** What gdb sends for Ctrl-C. */
const interruptByte = 3;

/** The worker refuses writes too, but gdb's own messages say why. */
const settings = [
  'set may-write-memory off',
  'set may-write-registers off',
  'set may-call-functions off',
  'set remotetimeout 60',
  'set print thread-events off',
  'set print inferior-events off',
];

/** Resolves when the debugger has disconnected. */
function relay(socket: Socket, worker: SimWorker): Promise<void> {
  socket.on('error', () => undefined);
  socket.on('data', (bytes: Buffer) => bytes.includes(interruptByte) && worker.interrupt());
  worker.gdbPipe.on('close', () => socket.end());
  socket.pipe(worker.gdbPipe, { end: false }).pipe(socket);
  return new Promise((resolve) => socket.on('close', () => resolve()));
}

/** A loopback port that accepts one debugger. */
async function listen(port: number, worker: SimWorker) {
  const server = createServer({ noDelay: true });
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((error: unknown) => {
    throw new BadInput(`--gdb-port ${port}: ${messageOf(error)}`);
  });
  const sockets: Socket[] = [];
  const { promise: disconnected, resolve } = Promise.withResolvers<void>();
  server.on('connection', (socket) => {
    server.close();
    if (sockets.push(socket) === 1) resolve(relay(socket, worker));
  });
  return {
    port: (server.address() as AddressInfo).port,
    disconnected,
    wasUsed: () => sockets.length > 0,
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** Runs gdb on this terminal. Its output goes to `stream`. */
export async function runGdb(
  [file, ...args]: readonly [string, ...string[]],
  stream: NodeJS.WriteStream,
  signal: AbortSignal,
): Promise<void> {
  const all = process.stdin.isTTY ? settings : [...settings, 'set confirm off'];
  const options = ['-q', ...all.flatMap((line) => ['-iex', line])];
  await using guardian = await startGuardian();
  signal.throwIfAborted();
  const gdb = spawn(file, [...options, ...args], { stdio: ['inherit', stream, 'inherit'] });
  const guarded = gdb.pid === undefined ? Promise.resolve() : guardian.guard(gdb.pid);
  // gdb can miss SIGTERM while it talks to its target. Node restores the terminal at exit.
  const end = (): void => void gdb.kill('SIGKILL');
  signal.addEventListener('abort', end);
  try {
    await Promise.all([once(gdb, 'exit'), guarded]);
  } catch (error) {
    throw new HarnessFailure(`cannot start ${file}: ${messageOf(error)}`);
  } finally {
    signal.removeEventListener('abort', end);
    end();
  }
}

/**
 * Stops the replay at the target, and calls `attach` with the port. The session lasts until the
 * promise of `attach` settles, or without one until the debugger disconnects. Then the test runs
 * to its end.
 */
export async function debugInGdb(
  replay: DebugReplay,
  target: GdbTarget,
  port: number,
  attach: (port: number) => Promise<void> | undefined,
): Promise<ProgramRun> {
  const { worker } = replay;
  const pipe = worker.gdbPipe.on('error', () => undefined);
  const running = replay.run({ kind: 'gdb', ...target });
  const early = await Promise.race([running, once(pipe, 'data').then(() => undefined)]);
  if (early !== undefined) return early;
  using server = await listen(port, worker);
  // Otherwise gdb would wait for a worker that has failed.
  const ended = Promise.allSettled([running]).then(() => worker[Symbol.dispose]());
  await (attach(server.port) ?? Promise.race([server.disconnected, ended]));
  replay.signal.throwIfAborted();
  if (!server.wasUsed()) throw new HarnessFailure('gdb has exited without connecting');
  pipe.end().resume();
  return await running;
}
