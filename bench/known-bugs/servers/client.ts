/**
 * The client of both servers. A request and its response are one line of JSON each. Stored values
 * are strings that hold JSON, and a missing key has the value `null`.
 */

import { connect } from 'node:net';
import { type At, refused, type System } from 'dissent/system';

interface Address {
  readonly host: string;
  readonly port: number;
}

interface Response {
  readonly value?: unknown;
  /** The request was not executed. */
  readonly refused?: string;
  readonly leader?: string | null;
  /** The request may have been executed. */
  readonly error?: string;
}

export const hostPort = ({ host, port }: Address): string => `${host}:${port}`;

function open({ host, port }: Address) {
  const socket = connect({ host, port, noDelay: true }).setEncoding('utf8');
  const pending: PromiseWithResolvers<string>[] = [];
  let partial = '';
  socket.on('data', (chunk: string) => {
    const lines = chunk.split('\n');
    lines[0] = partial + lines[0];
    partial = lines.pop() ?? '';
    for (const line of lines) pending.shift()?.resolve(line);
  });
  const fail = (error: Error): void => {
    for (const { reject } of pending.splice(0)) reject(error);
  };
  socket.on('error', (error: NodeJS.ErrnoException) =>
    fail(error.code === 'ECONNREFUSED' ? refused(error.message) : error),
  );
  socket.on('close', () => fail(new Error('connection closed')));
  async function send<T>(request: object): Promise<T> {
    const line = Promise.withResolvers<string>();
    pending.push(line);
    socket.write(`${JSON.stringify(request)}\n`);
    const response = JSON.parse(await line.promise) as Response;
    if (response.refused) throw refused(response.refused, response.leader ?? undefined);
    if (response.error) throw new Error(response.error);
    return response.value as T;
  }
  return { socket, send };
}

/** Sends one request on a connection of its own. */
export function call<T>(at: { listen: { client: Address } }, request: object): Promise<T> {
  const { socket, send } = open(at.listen.client);
  return send<T>(request).finally(() => socket.destroy());
}

export const client = {
  leads: (at) => call(at, { op: 'status' }),
  connect(address) {
    let connection: ReturnType<typeof open> | undefined;
    const send = <T>(op: string, key: string, value?: unknown, from?: unknown): Promise<T> => {
      if (!connection?.socket.writable) connection = open(address);
      const text = (json: unknown): string => JSON.stringify(json ?? null);
      return connection.send({ op, key, value: text(value), from: text(from) });
    };
    return {
      read: async (key) => JSON.parse(await send('read', key)),
      write: (key, value) => send('write', key, value),
      cas: (key, from, to) => send('cas', key, to, from),
      close: () => void connection?.socket.destroy(),
    };
  },
} satisfies Partial<System>;

const change =
  (op: string) =>
  (at: At, leader: At): Promise<unknown> =>
    call(leader, { op, node: at.node, address: hostPort(at.peer(at.node)) });

export const operations = {
  members: (at) => call(at, { op: 'members' }),
  add: async (at, [leader = at], start) => {
    await start();
    await change('add')(at, leader);
  },
  remove: (at, _, leader = at) => change('remove')(at, leader),
  rejoin: change('add'),
  demote: change('demote'),
  promote: change('add'),
  maintenance: { snapshot: (at) => call(at, { op: 'snapshot' }) },
} satisfies Partial<System>;
