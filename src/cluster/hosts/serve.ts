/**
 * The RPC server on a remote host. It serves the harness until stdin closes or heartbeats stop.
 * Everything that it starts dies with it, even if it is killed.
 */

import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, open, readdir, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { runOnExit } from '../exit-cleanup.ts';
import { startGuardian } from '../guardian.ts';
import { type Machine, type NodeCommand, type RunningProcess, thisMachine } from '../machine.ts';
import { startToxiproxy } from '../toxiproxy/discover.ts';
import {
  type HostCalls,
  type HostRequest,
  type HostResponse,
  heartbeatTimeoutMs,
  type SentCommand,
} from './calls.ts';
import { missingFiles } from './missing.ts';
import {
  openPacketFilter,
  ownAddresses,
  type PacketFilter,
  probeConnect,
} from './packet-filter.ts';
import { chunkBytes, decodeChunk, encodeChunk } from './pieces.ts';

/** Busy hosts are slow to start anything. */
const startMs = 40_000;

async function readChunk(path: string, from: number): Promise<string> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(chunkBytes), 0, chunkBytes, from);
  return encodeChunk(buffer.subarray(0, bytesRead));
}

async function filesBelow(root: string): Promise<readonly string[]> {
  const found = await readdir(root, { recursive: true, withFileTypes: true });
  return found.flatMap((one) =>
    one.isFile() ? [relative(root, join(one.parentPath, one.name))] : [],
  );
}

const decodeCommand = ({ env, ...command }: SentCommand): NodeCommand => ({
  ...command,
  ...(env && {
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, value ?? undefined])),
  }),
});

/** `copies` is the folder for uploaded files. `programs` holds the launched processes by pid. */
const callsOf = (machine: Machine, copies: string, programs: Map<number, RunningProcess>) => {
  const programOf = (pid: number): RunningProcess => {
    const found = programs.get(pid);
    if (found === undefined) throw new RangeError(`no such program: ${pid}`);
    return found;
  };
  return {
    makeFolder: machine.makeFolder,
    write: machine.write,
    remove: machine.remove,
    lastLines: machine.lastLines,
    freePorts: machine.freePorts,
    mainFile: machine.mainFile,
    sockets: machine.sockets,
    async home(folder, isCopied) {
      if (!isCopied && existsSync(folder)) return folder;
      // Mirror the full path, so that relative paths such as `../lib` still resolve.
      const copy = join(copies, folder);
      await mkdir(copy, { recursive: true });
      return copy;
    },
    async put(file, from, text, mode) {
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, decodeChunk(text), { mode, flag: from === 0 ? 'w' : 'a' });
    },
    missing: async (command, files) => missingFiles(decodeCommand(command), files),
    async launch(node, command, logFile) {
      const running = await machine.launch(node, decodeCommand(command), logFile);
      const { pid, signalSeenMs } = running;
      programs.set(pid, running);
      return { pid, ...(signalSeenMs === undefined ? {} : { signalSeenMs }) };
    },
    ended: (pid) => programOf(pid).ended,
    closeStdin: async (pid) => programOf(pid).closeStdin(),
    signal: async (pid, signal) => programOf(pid).signal(signal),
    isSeen: (pid, state, withinMs) => programOf(pid).isSeen(state, withinMs),
    isEmpty: (pid, withinMs) => programOf(pid).isEmpty(withinMs),
    async fetch(method, url, body) {
      const response = await fetch(url, { method, ...(body === undefined ? {} : { body }) });
      return { status: response.status, text: await response.text() };
    },
    read: readChunk,
    ping: () => Promise.resolve(),
  } satisfies Partial<HostCalls>;
};

type FilterCalls = Pick<HostCalls, 'openFilter' | 'block' | 'echoes'>;

/** `harness` is the harness's address as this host sees it. */
function filterCalls(harness: string): FilterCalls & { readonly closeFilter: () => Promise<void> } {
  let filter: PacketFilter | undefined;
  return {
    closeFilter: async () => filter?.close(),
    async openFilter() {
      filter ??= await openPacketFilter();
      return { addresses: ownAddresses(), harness };
    },
    async block(sources) {
      await filter?.block(sources);
    },
    echoes: (addresses, withinMs) =>
      Promise.all(addresses.map((address) => probeConnect(address, withinMs))),
  };
}

async function dispatch(calls: HostCalls, { id, call, args }: HostRequest): Promise<HostResponse> {
  try {
    const handler = calls[call] as (...args: readonly unknown[]) => Promise<unknown>;
    return { id, value: await handler(...args) };
  } catch (error) {
    return { id, error: error instanceof Error ? error.message : String(error) };
  }
}

/**
 * Serves one harness until it disconnects, then cleans up and exits. `version` is Dissent's version
 * on this host.
 */
export async function serveHost(version: string): Promise<never> {
  const [harness = '', , address = '127.0.0.1'] = (process.env['SSH_CONNECTION'] ?? '').split(' ');
  const tempDir = await mkdtemp(join(tmpdir(), 'dissent-host-'));
  // Retry once: if this process was killed, its children may still be writing.
  const remove = runOnExit(['sh', '-c', 'rm -rf "$0" || { sleep 1; rm -rf "$0"; }', tempDir]);
  const root = join(tempDir, 'run');
  await mkdir(root);
  // As with npx at the harness, `node` in a user's command is the one that runs Dissent.
  const bin = join(tempDir, 'bin');
  await mkdir(bin);
  await symlink(process.execPath, join(bin, 'node'));
  process.env['PATH'] = [bin, process.env['PATH']].join(delimiter);
  const programs = new Map<number, RunningProcess>();
  const { closeFilter, ...filtering } = filterCalls(harness);
  const shutDown = async (code: number): Promise<never> => {
    for (const running of programs.values()) running.signal('SIGKILL');
    await Promise.all([remove(), closeFilter()]);
    // The guardian and Toxiproxy exit when this process does.
    return process.exit(code);
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => void shutDown(1));
  }
  const guardian = await startGuardian();
  const logFile = join(root, `toxiproxy-${address}.log`);
  const toxiproxy = await startToxiproxy({
    prefer: 'embedded',
    logFile,
    readyTimeoutMs: startMs,
  });
  if (toxiproxy.pid !== undefined) await guardian.guard(toxiproxy.pid);
  void toxiproxy.died.then((reason) => {
    process.stderr.write(`${reason}\n`);
    return shutDown(1);
  });
  const machine = thisMachine(guardian);
  const info = { version, root, address, node: machine.node, proxies: toxiproxy.url };
  const calls: HostCalls = {
    ...callsOf(machine, join(tempDir, 'files'), programs),
    ...filtering,
    hello: () => Promise.resolve(info),
    files: () => filesBelow(root),
  };
  const heartbeatTimeout = setTimeout(() => void shutDown(1), heartbeatTimeoutMs);
  process.stdout.on('error', () => void shutDown(1));
  const lines = createInterface({ input: process.stdin });
  lines.on('line', (line) => {
    heartbeatTimeout.refresh();
    void dispatch(calls, JSON.parse(line) as HostRequest).then((reply) =>
      process.stdout.write(`${JSON.stringify(reply)}\n`),
    );
  });
  return new Promise(() => {
    lines.once('close', () => void shutDown(0));
  });
}
