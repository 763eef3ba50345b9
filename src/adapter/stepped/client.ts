/** The clients and the operator of stepped nodes, over a real or a simulated connection. */

import { withoutStack } from '#packages/core/errors';
import type { Command } from '#packages/core/kv/command';
import { show } from '#reports/kit/text';
import type { Status } from '../../builtin/consensus/algorithm.ts';
import type { Transport } from '../../builtin/node/line.ts';
import { Mistake } from '../mistakes.ts';
import { type Address, type At, type Client, refused, type System } from '../system.ts';
import type { Stepped } from '../yaml/stepped.ts';

/** How clients and status polls reach stepped nodes, in either world. */
export interface Access {
  readonly open: (address: Address, node: string) => Transport;
  status(at: At): Promise<Status>;
}

/** The error of a request that a stepped node has refused. */
export const refusedByNode = 'the node refused the request';

const usualOperations = ['read', 'write'] as const;

/** The caller's own timeout is shorter, and closes the connection. */
const requestTimeoutMs = 600_000;

/** Nodes store strings, so that they need no JSON values. Only an empty string stays as it is. */
const encoded = (value: unknown): string => (value === '' ? '' : JSON.stringify(value));

function decoded(text: unknown): unknown {
  if (text === null) return null;
  if (typeof text !== 'string')
    throw new Mistake(`the node responded with ${show(text)}; a value is a string or null`);
  try {
    return JSON.parse(text);
  } catch {
    // A corrupted value is for the checker to find.
    return text;
  }
}

interface Connection {
  readonly request: (command: object, timeoutMs?: number) => Promise<unknown>;
  readonly close: () => void;
}

/** Client numbers are reused, which bounds the table in which a node finds duplicates. */
function connector({ open }: Access): (address: Address, at: At) => Connection {
  const free: number[] = [];
  let [clients, lastId] = [0, 0];
  return (address, { node }) => {
    const line = open(address, node);
    const session = free.pop() ?? ++clients;
    let isClosed = false;
    return {
      request: (command, timeoutMs = requestTimeoutMs) =>
        new Promise((resolve, reject) => {
          const body = { session, sequence: ++lastId, command: command as Command };
          line.ask({ kind: 'command', ...body }, timeoutMs, (reply) => {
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
        if (!isClosed) free.push(session);
        isClosed = true;
        line.close();
      },
    };
  };
}

/**
 * Returns a key-value client with these operations, which sends each as a request on the
 * connection.
 */
export function clientOver(
  { request, close }: Connection,
  operations: readonly string[] = usualOperations,
): Client {
  const all = {
    read: (key: string) => request({ f: 'read', key }).then(decoded),
    write: (key: string, value: unknown) => request({ f: 'write', key, value: encoded(value) }),
    delete: (key: string) => request({ f: 'delete', key }),
    cas: (key: string, from: unknown, to: unknown) =>
      request({ f: 'cas', key, ...(from !== null && { from: encoded(from) }), value: encoded(to) }),
    decide: (key: string, value: unknown) =>
      request({ f: 'decide', key, value: encoded(value) }).then(decoded),
    add: (key: string, delta: number) =>
      request({ f: 'add', key, value: String(delta) }).then(decoded),
    append: async (key: string, value: unknown) =>
      [decoded(await request({ f: 'append', key, value: JSON.stringify(value) }))].flat().length,
  };
  const served = Object.entries(all).filter(([name]) => operations.includes(name));
  return { ...Object.fromEntries(served), close };
}

/** The fields of an adapter that talk to its nodes. */
export function clientSideOf(
  { operations = [...usualOperations] }: Stepped,
  access: Access,
  timeoutMsOf: (at: At) => number,
): Pick<
  System,
  'connect' | 'transfer' | 'add' | 'remove' | 'members' | 'demote' | 'promote' | 'rejoin'
> {
  const connect = connector(access);
  const operate = async (at: At | undefined, f: string, { node }: At): Promise<void> => {
    if (at === undefined) throw new Error('no other member is running');
    const { request, close } = connect(at.listen.client, at);
    await request({ f, node }, timeoutMsOf(at)).finally(close);
  };
  return {
    connect: (address, at) => clientOver(connect(address, at), operations),
    ...(operations.includes('transfer') && {
      transfer: (to, from) => operate(from, 'transfer', to),
    }),
    ...(operations.includes('membership') && {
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
    ...(operations.includes('learners') && {
      demote: (at, leader) => operate(leader, 'demote-member', at),
      promote: (at, leader) => operate(leader, 'add-member', at),
    }),
    ...(operations.includes('rejoin') && {
      rejoin: (at, leader) => operate(leader, 'add-member', at),
    }),
  };
}
