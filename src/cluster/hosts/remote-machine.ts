/** A `Machine` on a remote host, controlled over ssh. */

import { join, relative, resolve } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import { dissentVersion } from '#packages/core/format';
import { limits } from '../limits.ts';
import type { Machine, NodeCommand, RunningProcess } from '../machine.ts';
import type { FilteringHost } from '../network/packet-links.ts';
import { connectProxies, type Proxies } from '../toxiproxy/proxies.ts';
import type { HostInfo, SentCommand } from './calls.ts';
import { type Connection, connectHost } from './connection.ts';
import { collect, copyFiles } from './files.ts';

/** Disposal downloads the nodes' files into the run folder and stops everything on the host. */
export interface RemoteMachine extends Machine, FilteringHost, AsyncDisposable {
  /** The host's Toxiproxy, which carries its nodes' outgoing links. */
  readonly proxies: Proxies;
  /** Resolves with the reason if the connection is lost. */
  readonly broken: Promise<string>;
}

/** From starting ssh to the host's first response. */
const handshakeTimeoutMs = 60_000;

function assertCompatible({ version, address }: HostInfo): void {
  if (version !== dissentVersion) {
    throw new Error(`it has Dissent ${version}, and this is ${dissentVersion}`);
  }
  if (address.includes(':')) {
    throw new Error(
      `ssh reaches it at ${address}, and links are IPv4: ssh's AddressFamily inet helps`,
    );
  }
}

async function hello(connection: Connection): Promise<HostInfo> {
  const timeout = AbortSignal.timeout(handshakeTimeoutMs);
  const timedOut = new Promise<never>((_, reject) => {
    timeout.addEventListener('abort', () =>
      reject(new Error(`no answer in ${handshakeTimeoutMs / 1000} s`)),
    );
  });
  const info = await Promise.race([connection.rpc('hello'), timedOut]);
  assertCompatible(info);
  return info;
}

const encodeCommand = ({ env, ...command }: NodeCommand): SentCommand => ({
  ...command,
  ...(env && {
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, value ?? null])),
  }),
});

const runningOn = (
  { rpc }: Connection,
  { pid, ...times }: Pick<RunningProcess, 'pid' | 'signalSeenMs'>,
): RunningProcess => ({
  pid,
  ...times,
  // A host kills its processes when it loses the connection.
  ended: rpc('ended', pid).catch(() => ({ code: null, signal: 'SIGKILL' })),
  closeStdin: () => void rpc('closeStdin', pid).catch(() => undefined),
  signal: (signal) => void rpc('signal', pid, signal).catch(() => undefined),
  isSeen: (state, withinMs) => rpc('isSeen', pid, state, withinMs),
  isEmpty: (withinMs) => rpc('isEmpty', pid, withinMs).catch(() => true),
});

function machineOver(connection: Connection, info: HostInfo, folder: string): RemoteMachine {
  const { host, rpc, broken, close } = connection;
  const { root, address, node } = info;
  const path = (file: string): string => join(root, relative(folder, file));
  const request = async (url: string, init: RequestInit): Promise<Response> => {
    const body = typeof init.body === 'string' ? [init.body] : [];
    const timeout = new Promise<never>((_, reject) => {
      init.signal?.addEventListener('abort', () => reject(init.signal?.reason as Error));
    });
    const response = rpc('fetch', init.method ?? 'GET', url, ...body);
    const { status, text } = await Promise.race([response, timeout]);
    return new Response(status === 204 ? null : text, { status });
  };
  return {
    host,
    broken,
    address,
    node,
    path,
    proxies: connectProxies(info.proxies, { timeoutMs: limits.proxyRequest, fetch: request }),
    mainFile: (name) => rpc('mainFile', name),
    async home(from, files) {
      const remoteHome = await rpc('home', resolve(from), files !== undefined);
      await copyFiles(rpc, files ?? [], {
        folder: resolve(from),
        to: remoteHome,
        runFolder: folder,
      });
      return remoteHome;
    },
    missing: async (command, files) =>
      (await rpc('missing', encodeCommand(command), files)).map((one) => `${host}: ${one}`),
    sockets: (groups) => rpc('sockets', groups),
    openFilter: () => rpc('openFilter'),
    block: (sources) => rpc('block', sources),
    echoes: (addresses, withinMs) => rpc('echoes', addresses, withinMs),
    makeFolder: (one) => rpc('makeFolder', path(one)),
    write: (file, text) => rpc('write', path(file), text),
    remove: (one) => rpc('remove', path(one)),
    lastLines: (file, count) => rpc('lastLines', path(file), count).catch(() => []),
    freePorts: (count, range) => rpc('freePorts', count, ...(range === undefined ? [] : [range])),
    launch: async (name, command, logFile) =>
      runningOn(connection, await rpc('launch', name, encodeCommand(command), path(logFile))),
    async [Symbol.asyncDispose]() {
      // An unreachable host has already been reported through `broken`.
      await collect(rpc, root, folder).catch(() => undefined);
      await close();
    },
  };
}

/**
 * Connects to all hosts or to none. `folder` is the run folder. Throws a HarnessFailure that lists
 * each host's problem.
 */
export async function connectHosts(
  hosts: readonly string[],
  folder: string,
): Promise<readonly RemoteMachine[]> {
  const connections = hosts.map(connectHost);
  const responses = await Promise.allSettled(connections.map(hello));
  const infos = responses.flatMap((response) =>
    response.status === 'fulfilled' ? [response.value] : [],
  );
  if (infos.length === hosts.length) {
    return infos.map((info, i) => machineOver(connections[i] as Connection, info, folder));
  }
  await Promise.all(connections.map((one) => one.close()));
  const problems = responses.flatMap((response, i) => {
    if (response.status === 'fulfilled') return [];
    const why =
      response.reason instanceof Error ? response.reason.message : String(response.reason);
    const host = `${hosts[i]}: `;
    return [`  ${why.startsWith(host) ? why : host + why}`];
  });
  throw new HarnessFailure(`not every host can be used:\n${problems.join('\n')}`);
}
