/** Free ports on the loopback interface. */

import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { HarnessFailure } from '#packages/core/errors';
import { socketTable } from './network/socket-table.ts';

export interface PortRange {
  /** Both ends included. */
  readonly from: number;
  readonly to: number;
}

/** Well-known services use lower ports, and ephemeral ports are higher. */
const preferred: PortRange = { from: 15_000, to: 32_000 };

/** Avoids ephemeral ports: while a node is down, an outgoing connection could take its port. */
function ordinaryRange(): PortRange {
  try {
    const text = readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8');
    const ephemeralFrom = Number(text.trim().split(/\s+/)[0]);
    const to = Math.min(preferred.to, ephemeralFrom - 1);
    return to - preferred.from < 2_000 ? preferred : { ...preferred, to };
  } catch {
    return preferred;
  }
}

/** Undefined if the port is taken. */
function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => resolve(server.unref()));
  });
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server !== undefined) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

/**
 * The local ports of all TCP sockets, on Linux. Node can listen on one that is in TIME_WAIT, but a
 * server without SO_REUSEADDR cannot.
 */
const portsWithSockets = (): ReadonlySet<number> =>
  new Set(socketTable('self', { withClosed: true })?.map(({ local }) => local.port));

export interface ReservedPorts extends Disposable {
  readonly ports: readonly number[];
}

/**
 * Listening on the first port of a block locks the others, even while they are unused because a
 * node is down.
 */
const blockSize = 32;

/**
 * Starts at a random block, so that concurrent runs rarely compete. Yields the parts of the range
 * that it could lock.
 */
async function* lockedBlocks(
  { from, to }: PortRange,
  locks: DisposableStack,
): AsyncGenerator<PortRange> {
  const count = Math.floor((to - from + 1) / blockSize);
  const first = randomInt(count);
  for (let step = 0; step < count; step += 1) {
    const start = from + ((first + step) % count) * blockSize;
    const lock = await listenOn(start);
    if (lock === undefined) continue;
    locks.defer(() => lock.close());
    yield { from: start + 1, to: start + blockSize - 1 };
  }
}

/**
 * Distinct free ports. Without a range, they are below the ephemeral ones and no other run of
 * Dissent takes them until they are disposed of. A range is the caller's own and is used from its
 * start. Throws HarnessFailure if there are not enough.
 */
export async function reservePorts(count: number, range?: PortRange): Promise<ReservedPorts> {
  using locks = new DisposableStack();
  const whole = range ?? ordinaryRange();
  const ports: number[] = [];
  // A given range may have no port to spare.
  const avoided = range === undefined ? portsWithSockets() : undefined;
  for await (const { from, to } of range === undefined ? lockedBlocks(whole, locks) : [range]) {
    for (let port = from; port <= to && ports.length < count; port += 1) {
      if (!avoided?.has(port) && (await isFree(port))) ports.push(port);
    }
    if (ports.length === count) break;
  }
  if (ports.length < count) {
    const { from, to } = whole;
    throw new HarnessFailure(
      `not enough free ports on 127.0.0.1: ${count} are needed, ${ports.length} of the ${Math.max(0, to - from + 1)} in ${from}-${to} are free; ` +
        'specify a larger range, fewer nodes, or stop what uses these ports',
    );
  }
  const held = locks.move();
  return { ports, [Symbol.dispose]: () => held.dispose() };
}

const bindWithinMs = 30_000;

/**
 * Ports that are free now. They stay reserved for a while, or another run could take them before
 * the caller binds them.
 */
export async function freePorts(count: number, range?: PortRange): Promise<readonly number[]> {
  const reserved = await reservePorts(count, range);
  setTimeout(() => reserved[Symbol.dispose](), bindWithinMs).unref();
  return reserved.ports;
}
