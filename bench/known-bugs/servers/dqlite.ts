/**
 * The node in ./dqlite, with a client that never resends a statement. The option `binary` names a
 * build of it.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type At, refused, type System } from 'dissent/system';
import { hostPort } from './client.ts';
import { open, type Request } from './dqlite/wire.ts';

const roles = { voter: 0, standby: 1 };
const openDatabase: Request = ['open', 'kv', 0, ''];
const schema = `CREATE TABLE kv (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;
  CREATE TABLE barrier AS SELECT 0 AS n`;

function call(at: At, ...request: Request) {
  const { socket, send } = open(at.listen.client);
  return send(...request).finally(() => socket.destroy());
}

/** By node ID. */
async function rolesAt(at: At): Promise<Map<number, number>> {
  const response = await call(at, 'cluster', 1);
  const found = new Map<number, number>();
  for (let left = response.number(); left > 0; left -= 1) {
    const id = response.number();
    response.text();
    found.set(id, response.number());
  }
  return found;
}

async function assign(at: At, leader: At, role = roles.voter): Promise<void> {
  const current = (await rolesAt(leader)).get(at.number);
  if (current === undefined) await call(leader, 'add', at.number, hostPort(at.peer(at.node)));
  if (current !== role) await call(leader, 'assign', at.number, role);
}

const leads = async (at: At): Promise<boolean> =>
  (await call(at, 'leader', 0)).number() === at.number;

const literal = (value: unknown): string =>
  `'${JSON.stringify(value ?? null).replaceAll("'", "''")}'`;
const valueAt = (key: string): string =>
  `coalesce((SELECT value FROM kv WHERE key = ${literal(key)}), 'null')`;

const connect: NonNullable<System['connect']> = (address) => {
  let connection: ReturnType<typeof open> | undefined;
  /** A deposed leader serves stale reads by design, so a statement that reads follows a write. */
  async function run(type: 'exec' | 'query', sql: string, reads: boolean) {
    let isSent = false;
    try {
      if (!connection?.socket.writable) {
        connection = open(address);
        await connection.send(...openDatabase);
      }
      if (reads) await connection.send('exec', 0, 'UPDATE barrier SET n = n + 1');
      isSent = true;
      return await connection.send(type, 0, sql);
    } catch (error) {
      const { message } = error as Error;
      const isBusy = message.startsWith('5: ');
      if (!isBusy) connection?.socket.destroy();
      throw isBusy || !isSent ? refused(message) : error;
    }
  }
  const put = (key: string, value: unknown): string =>
    `REPLACE INTO kv SELECT ${literal(key)}, ${literal(value)}`;
  return {
    async read(key) {
      const rows = await run('query', `SELECT ${valueAt(key)} AS value`, true);
      const [_columns, _name, _types, value] = [
        rows.number(),
        rows.text(),
        rows.number(),
        rows.text(),
      ];
      return JSON.parse(value);
    },
    write: (key, value) => run('exec', put(key, value), false),
    async cas(key, from, to) {
      const result = await run(
        'exec',
        `${put(key, to)} WHERE ${valueAt(key)} = ${literal(from)}`,
        true,
      );
      const [_rowId, changes] = [result.number(), result.number()];
      return changes > 0;
    },
    close: () => void connection?.socket.destroy(),
  };
};

const system: System = {
  name: 'libdqlite',
  options: { binary: '', electionTimeoutMs: 1500, snapshot: 1024, trailing: 8192, busyMs: 1000 },
  network: 'namespaces',
  peerPorts: ['client'],
  tolerates: 'minority',
  maxValueSize: 16_384,
  command: ({ options, ...at }) =>
    [
      options['binary'],
      at.number,
      hostPort(at.listen.client),
      at.dir,
      options['electionTimeoutMs'],
      // dqlite rejects a threshold above the number of trailing entries.
      Math.min(Number(options['snapshot']), Number(options['trailing'])),
      options['trailing'],
      options['busyMs'],
    ].map(String),
  async form([first, ...others]) {
    if (first === undefined) return;
    while (!(await leads(first))) await sleep(50);
    const { socket, send } = open(first.listen.client);
    await send(...openDatabase);
    await send('exec', 0, schema);
    socket.destroy();
    for (const at of others) await assign(at, first);
  },
  leads,
  connect,
  members: async (at) =>
    [...(await rolesAt(at))].flatMap(([id, role]) => (role === roles.voter ? `n${id}` : [])),
  async add(at, [leader = at], start) {
    await start();
    await assign(at, leader);
  },
  remove: (at, _, leader = at) => call(leader, 'remove', at.number),
  demote: (at, leader) => assign(at, leader, roles.standby),
  promote: (at, leader) => assign(at, leader),
  transfer: (to, from) => call(from, 'transfer', to.number),
  hunt: { limits: { snapshot: [4, 16], trailing: [8, 32] } },
};
export default system;
