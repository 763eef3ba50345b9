/** The kernel's socket tables, from /proc. Linux only. */

import { existsSync, readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { Address } from '#packages/core/address';

/**
 * IPv4 hosts are dotted, also when they are mapped into IPv6; other IPv6 hosts are as the kernel
 * writes them.
 */
export interface TcpSocket {
  readonly local: Address;
  readonly remote: Address;
  readonly isListening: boolean;
  readonly isEstablished: boolean;
  /** It is closed, and its FIN has not been acknowledged. */
  readonly isSendingFin: boolean;
  readonly inode: string;
}

/** The kernel writes the bytes of an IPv4 address from the last to the first. */
function addressOf(text: string): Address {
  const [hex = '', port = ''] = text.replace(/^0{16}FFFF0000(?=.{8}:)/, '').split(':');
  const bytes = hex.length === 8 ? hex.match(/../g) : undefined;
  const host = bytes?.map((byte) => Number.parseInt(byte, 16)).reverse();
  return { host: host?.join('.') ?? hex, port: Number.parseInt(port, 16) };
}

/** FIN-WAIT-1, LAST-ACK and CLOSING. */
const finStates: readonly string[] = ['04', '09', '0B'];

/** Ignores the heading and an incomplete last line. */
const socketsIn = (table: string): readonly TcpSocket[] =>
  table
    .split('\n')
    .slice(1, -1)
    .map((line) => {
      const [, local = '', remote = '', state = '', , , , , , inode = ''] = line
        .trim()
        .split(/\s+/);
      const is = {
        isListening: state === '0A',
        isEstablished: state === '01',
        isSendingFin: finStates.includes(state),
      };
      return { local: addressOf(local), remote: addressOf(remote), ...is, inode };
    });

/** The fourth column is the state. */
const timeWaitLines = /^ *\d+: \S+ \S+ 06 .*\n/gm;

function tableOf(file: string, withClosed: boolean): readonly TcpSocket[] | undefined {
  try {
    const table = readFileSync(file, 'latin1');
    return socketsIn(withClosed ? table : table.replace(timeWaitLines, ''));
  } catch {
    return undefined;
  }
}

/**
 * The sockets in the network namespace of a process; undefined where there is no such table.
 * `withClosed` includes those in TIME-WAIT. A busy host has thousands, and parsing them stalls the
 * clients.
 */
export function socketTable(
  pid: number | 'self' = 'self',
  { withClosed = false } = {},
): readonly TcpSocket[] | undefined {
  const ipv4 = tableOf(`/proc/${pid}/net/tcp`, withClosed);
  return ipv4 && [...ipv4, ...(tableOf(`/proc/${pid}/net/tcp6`, withClosed) ?? [])];
}

/**
 * Listening sockets come first, so the connections, of which there may be thousands, are not read.
 */
async function listenersOf(path: string): Promise<readonly TcpSocket[]> {
  await using file = await open(path);
  const buffer = Buffer.allocUnsafe(2048);
  for (let table = ''; ;) {
    const { bytesRead } = await file.read(buffer);
    table += buffer.toString('latin1', 0, bytesRead);
    const sockets = socketsIn(table);
    const listeners = sockets.filter(({ isListening }) => isListening);
    if (bytesRead === 0 || listeners.length < sockets.length) return listeners;
  }
}

/** The listening addresses in the network namespace of process `pid`. */
export async function listeningIn(
  pid: number,
): Promise<readonly (Address & { readonly isWildcard: boolean; readonly inode: string })[]> {
  const tables = await Promise.all([
    listenersOf(`/proc/${pid}/net/tcp`),
    // A kernel may be built without IPv6.
    listenersOf(`/proc/${pid}/net/tcp6`).catch(() => []),
  ]);
  return tables
    .flat()
    .map(({ local, inode }) => ({ ...local, inode, isWildcard: /^[0.]+$/.test(local.host) }));
}

const readTables = (protocol: 'tcp' | 'udp'): string[] =>
  [`/proc/self/net/${protocol}`, `/proc/self/net/${protocol}6`]
    .filter(existsSync)
    .map((file) => readFileSync(file, 'latin1'));

/** Their table has the same columns. The remote port of an unconnected socket is 0. */
export const udpSockets = (): readonly Pick<TcpSocket, 'local' | 'remote' | 'inode'>[] =>
  readTables('udp').flatMap(socketsIn);

/** Fixed in the kernel. The table has the remaining time, in ticks of 10 ms. */
const timeWaitMs = 60_000;

/** The connections to these ports that were closed recently, except by a reset. */
export function closedConnectionsTo(
  ports: readonly number[],
  withinMs: number,
): readonly { readonly source: number; readonly port: number }[] {
  const line = /^ *\d+: \w+:(\w+) \w+:(\w+) 06 \S+ 03:(\w+)/gm;
  return [...readTables('tcp').join('').matchAll(line)].flatMap(([, ...fields]) => {
    const [local = 0, remote = 0, ticks = 0] = fields.map((hex) => Number.parseInt(hex, 16));
    const [source, port] = ports.includes(local) ? [remote, local] : [local, remote];
    return ports.includes(port) && timeWaitMs - 10 * ticks <= withinMs ? [{ source, port }] : [];
  });
}
