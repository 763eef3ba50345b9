/**
 * Implements the key-value client for stepped nodes, and the functions that request leadership
 * transfers and membership changes, over a real or a simulated connection. An `At` describes a node
 * to an adapter's functions: its name, addresses and options.
 */

import { withoutStack } from '#packages/core/errors';
import type { Command } from '#packages/core/kv/command';
import type { Status } from '../../builtin/consensus/algorithm.ts';
import type { Transport } from '../../builtin/node/line.ts';
import { type Address, type At, type Client, refused, type System } from '../system.ts';
import type { Stepped } from '../yaml/stepped.ts';
import { commandOf, type NodeCall, refusedByNode, resultOf, usualOperations } from './commands.ts';

/** The way in which clients and status polls reach stepped nodes, whether real or simulated. */
export interface Access {
  readonly open: (address: Address, node: string) => Transport;
  status(at: At): Promise<Status>;
  /** Allocates a request `id`. It is needed where other senders use the same sequence of IDs. */
  readonly nextId?: () => number;
}

/** This timeout should never expire: the caller's own is shorter, and closes the connection. */
const requestTimeoutMs = 600_000;

interface Connection {
  readonly request: (command: object, timeoutMs?: number) => Promise<unknown>;
  readonly close: () => void;
}

/**
 * Returns a function that opens connections. The client number of a closed connection is reused,
 * which bounds the table in which a node detects duplicate requests.
 */
function connector({ open, nextId }: Access): (address: Address, at: At) => Connection {
  const freeClientNumbers: number[] = [];
  let [clients, lastId] = [0, 0];
  return (address, { node }) => {
    const transport = open(address, node);
    const session = freeClientNumbers.pop() ?? ++clients;
    let isClosed = false;
    return {
      request: (command, timeoutMs = requestTimeoutMs) =>
        new Promise((resolve, reject) => {
          lastId = nextId?.() ?? lastId + 1;
          const body = { session, sequence: lastId, command: command as Command };
          transport.ask({ kind: 'command', ...body }, timeoutMs, (reply) => {
            if (reply.kind === 'not-sent') return reject(refused(reply.error));
            if (reply.kind === 'no-answer')
              return reject(withoutStack(() => new Error(reply.error)));
            const { response } = reply;
            if (response.kind === 'ok') resolve(response.result);
            else if (response.code !== 'no-leader') reject(new Error(response.detail));
            else reject(refused(refusedByNode, response.detail));
          });
        }),
      close() {
        if (!isClosed) freeClientNumbers.push(session);
        isClosed = true;
        transport.close();
      },
    };
  };
}

/**
 * Returns a key-value client that offers the given operations, and sends each as a request on the
 * connection.
 */
export function clientOver(
  { request, close }: Connection,
  operations: readonly string[] = usualOperations,
): Client {
  const send = (call: NodeCall): Promise<unknown> => {
    const response = request(commandOf(call));
    const needsNoDecoding = call.f === 'write' || call.f === 'delete' || call.f === 'cas';
    return needsNoDecoding ? response : response.then((value) => resultOf(call.f, value));
  };
  const all = {
    read: (key: string) => send({ f: 'read', key }),
    write: (key: string, value: unknown) => send({ f: 'write', key, value }),
    delete: (key: string) => send({ f: 'delete', key }),
    cas: (key: string, from: unknown, to: unknown) => send({ f: 'cas', key, from, to }),
    decide: (key: string, value: unknown) => send({ f: 'decide', key, value }),
    add: (key: string, delta: number) => send({ f: 'add', key, delta }),
    append: (key: string, value: unknown) => send({ f: 'append', key, value }),
  };
  const served = Object.entries(all).filter(([name]) => operations.includes(name));
  return { ...Object.fromEntries(served), close };
}

/**
 * Returns the functions of an adapter that talk to its nodes, for the operations that it declares.
 */
export function clientSideOf(
  { operations }: Stepped,
  access: Access,
  timeoutMsOf: (at: At) => number,
): Pick<
  System,
  'connect' | 'transfer' | 'add' | 'remove' | 'members' | 'demote' | 'promote' | 'rejoin'
> {
  const connect = connector(access);
  const has = (operation: string): boolean => operations?.some((one) => one === operation) === true;
  const operate = async (at: At | undefined, f: string, { node }: At): Promise<void> => {
    if (at === undefined) throw new Error('no other member is running');
    const { request, close } = connect(at.listen.client, at);
    await request({ f, node }, timeoutMsOf(at)).finally(close);
  };
  return {
    connect: (address, at) => clientOver(connect(address, at), operations),
    ...(has('transfer') && {
      transfer: (to, from) => operate(from, 'transfer', to),
    }),
    ...(has('membership') && {
      async add(at, [leader], start) {
        await start();
        await operate(leader, 'add-member', at);
      },
      remove: (at, [other], leader = other) => operate(leader, 'remove-member', at),
      async members(at) {
        const { configuration } = await access.status(at);
        if (configuration === undefined) throw new Error('it has returned no `members` effect');
        return configuration.members;
      },
    }),
    ...(has('learners') && {
      demote: (at, leader) => operate(leader, 'demote-member', at),
      promote: (at, leader) => operate(leader, 'add-member', at),
    }),
    ...(has('rejoin') && {
      rejoin: (at, leader) => operate(leader, 'add-member', at),
    }),
  };
}
