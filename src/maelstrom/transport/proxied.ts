/**
 * Sends the messages of real nodes through the proxies of a cluster. A node has only stdin and
 * stdout, so the harness holds both ends of every connection:
 *
 *     stdout of n1 -> router -> [proxy n1->n2] -> router -> stdin of n2
 */

import { channel } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { Address } from '#packages/core/address';
import { splitLines } from '#packages/core/lines';
import type { Guardian } from '../../cluster/guardian.ts';
import { thisMachine } from '../../cluster/machine.ts';
import { startNetwork } from '../../cluster/network/network.ts';
import type { NodePlan } from '../../cluster/plan.ts';
import type { StartContext } from '../../system-kind/system.ts';
import { isClient, type Message } from '../protocol.ts';
import type { Transport } from './transport.ts';

/**
 * A line on a connection is a message and its number, by which the other end finds its callback.
 */
class Connections implements Disposable {
  readonly #inFlight = new Map<number, { readonly socket: Socket; readonly arrive: () => void }>();
  readonly #open = new Set<Socket>();
  readonly #dialled = new Map<Address, Socket>();
  #lastId = 0;
  #isClosed = false;

  add(socket: Socket): Socket {
    this.#open.add(socket);
    const read = splitLines((line) => {
      const id = Number(/^#(\d+) /.exec(line)?.[1]);
      const message = this.#inFlight.get(id);
      this.#inFlight.delete(id);
      message?.arrive();
    });
    // Healing a partition closes its connections, and the next message opens a new one.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#open.delete(socket);
      for (const [id, one] of this.#inFlight) if (one.socket === socket) this.#inFlight.delete(id);
    });
    return socket.setNoDelay().setEncoding('utf8').on('data', read);
  }

  to(address: Address | undefined): Socket | undefined {
    if (address === undefined || this.#isClosed) return undefined;
    if (!this.#dialled.get(address)?.writable)
      this.#dialled.set(address, this.add(connect(address)));
    return this.#dialled.get(address);
  }

  send(socket: Socket | undefined, message: Message, arrive: () => void): void {
    if (!socket?.writable) return;
    this.#inFlight.set(++this.#lastId, { socket, arrive });
    socket.write(`#${this.#lastId} ${JSON.stringify(message)}\n`);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const socket of this.#open) socket.destroy();
  }
}

/** Whatever is started is stopped with `owner`. */
export async function proxiedTransport(
  context: StartContext<unknown>,
  guardian: Guardian,
  owner: AsyncDisposableStack,
): Promise<Transport & { readonly description: string }> {
  channel('dissent:cluster').publish(context.folder);
  const needs = { listeners: [], answersPeers: false, mayBypassProxies: false };
  const { plan, links, description } = await startNetwork(
    { ...context, ...needs, guardian, here: thisMachine(guardian), pidOf: () => undefined },
    owner,
  );
  const connections = owner.use(new Connections());
  async function listen(address: Address, onConnection: (socket: Socket) => void): Promise<void> {
    const server = createServer(onConnection).listen(address);
    owner.defer(() => void server.close());
    await once(server, 'listening');
  }
  const toClients = new Map<string, Socket>();
  for (const { node, peerListen, clientListen } of plan.nodes.values()) {
    await listen(peerListen, (socket) => connections.add(socket));
    await listen(clientListen, (socket) => toClients.set(node, connections.add(socket)));
  }
  function socketOf(from: string, to: string): Socket | undefined {
    if (isClient(to)) return toClients.get(from);
    if (!isClient(from)) return connections.to(plan.nodes.get(from)?.peers[to]);
    const { clientListen, clientProxy } = plan.nodes.get(to) as NodePlan;
    return connections.to(context.bypassProxies ? clientListen : clientProxy);
  }
  // A node may respond to a forwarded request before any client has contacted it.
  for (const node of context.nodes) socketOf('c0', node);
  return {
    links,
    description,
    carry: (message, from, arrive) =>
      connections.send(socketOf(from, message.dest), message, arrive),
  };
}
