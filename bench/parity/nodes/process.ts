/**
 * Gives the library a process's own I/O: lines of JSON over TCP, a synced log file, and a timer.
 */

import * as fs from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Node } from '../../../sdk/typescript/node.ts';
import { type Host, type Library, tickMs } from './library.ts';

export function endpointOf(address = ''): { host: string; port: number } {
  const [host = '', port] = address.split(':');
  return { host, port: Number(port) };
}

function openLog(dir: string): Pick<Host, 'write'> & { records: unknown[] } {
  const file = fs.openSync(join(dir, 'log'), 'a+');
  const records: unknown[] = [];
  let intactBytes = 0;
  for (const line of fs.readFileSync(file, 'utf8').split('\n').slice(0, -1)) {
    try {
      records.push(JSON.parse(line));
    } catch {
      // A power loss has torn the last write.
      break;
    }
    intactBytes += Buffer.byteLength(line) + 1;
  }
  fs.ftruncateSync(file, intactBytes);
  fs.fsyncSync(file);
  fs.fsyncSync(fs.openSync(dir, 'r'));
  return {
    records,
    write(record) {
      fs.writeFileSync(file, `${JSON.stringify(record)}\n`);
      fs.fsyncSync(file);
    },
  };
}

function sender(from: string, addresses: ReadonlyMap<string, string>): Host['send'] {
  const sockets = new Map<string, Socket>();
  return (to, body) => {
    if (!sockets.get(to)?.writable) {
      const socket = connect({ ...endpointOf(addresses.get(to)), noDelay: true });
      sockets.set(
        to,
        socket.on('error', () => socket.destroy()),
      );
    }
    sockets.get(to)?.write(`${JSON.stringify({ ...Object(body), from })}\n`);
  };
}

function listen(address: string | undefined, node: Node<unknown>): void {
  createServer((socket) => {
    let rest = '';
    socket.on('error', () => socket.destroy());
    socket.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      for (const { from, ...body } of lines.map((line) => JSON.parse(line)))
        node.receive(from, body);
    });
  }).listen(endpointOf(address));
}

/** `addresses` has the address for peers of each node, including this one. */
export function startNode(
  library: Library,
  host: Omit<Host, 'send' | 'write'>,
  { dir, addresses }: { dir: string; addresses: ReadonlyMap<string, string> },
): Node<unknown> {
  const { records, write } = openLog(dir);
  const node = library(
    { ...host, write, send: sender(host.name, addresses) },
    {
      nodes: [...addresses.keys()].toSorted(),
      records,
      options: { batch: Number(process.env['BATCH']) },
    },
  );
  listen(addresses.get(host.name), node);
  setInterval(() => node.tick(), tickMs);
  return node;
}
