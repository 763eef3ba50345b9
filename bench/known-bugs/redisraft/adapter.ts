/** RedisRaft in Redis 7.2. The option `module` is the absolute path of `redisraft.so`. */

import {
  type At,
  connectResp,
  type Reply,
  RespError,
  refused,
  type System,
  setIfEqual,
} from 'dissent/system';
import { hostPort } from '../servers/client.ts';

/** With these errors, the command was not appended to the log. */
const definite = /^(?:MOVED|CLUSTERDOWN|LOADING|NOCLUSTER|ERR leader transfer is in progress)/;

const defaultLimits = {
  'log-max-file-size': 128_000_000,
  'log-max-cache-size': 64_000_000,
  'append-req-max-size': 2_097_152,
  'snapshot-req-max-size': 65_536,
};

const json = (value: unknown): string => JSON.stringify(value ?? null);
const addressOf = (at: At): string => hostPort(at.peer(at.node));
const nodeAt = (at: At, host?: string): string | undefined =>
  at.potentialNodes?.find((node) => at.peer(node).host === host);

async function call(at: At, ...words: readonly string[]): Promise<Reply> {
  const connection = await connectResp(at.listen.client);
  return connection.send(words).finally(() => connection.close());
}

async function statusOf(at: At) {
  const info = String(await call(at, 'INFO', 'raft_general', 'raft_log'));
  const field = (name: string): string => new RegExp(`raft_${name}:(.*)`).exec(info)?.[1] ?? '';
  const voterIds = new Map<string, string>();
  if (field('is_voting') === 'yes') voterIds.set(at.node, field('node_id'));
  for (const [, id = '', host = ''] of info.matchAll(/:id=(\d+),.*voting=yes,addr=([^,]+)/g))
    voterIds.set(nodeAt(at, host) ?? host, id);
  return { field, voterIds };
}

/** The cluster chooses the IDs, because a join with a fixed ID cannot be retried. */
async function idOf({ node }: At, leader: At): Promise<string> {
  const id = (await statusOf(leader)).voterIds.get(node);
  if (id === undefined) throw new Error(`${node} is not a voter at ${leader.node}`);
  return id;
}

async function join(at: At, members: readonly At[]): Promise<void> {
  if ((await statusOf(at)).field('state') === 'up') return;
  await call(at, 'RAFT.CLUSTER', 'JOIN', ...members.map(addressOf));
}

const system: System = {
  name: 'redisraft',
  options: { module: '', ...defaultLimits },
  server: { program: 'redis-server', requiredVersion: '7.2' },
  network: 'namespaces',
  peerPorts: ['client'],
  tolerates: 'minority',
  hunt: {
    options: { 'log-max-file-size': [2000, 8000, 64_000] },
    limits: {
      'log-max-cache-size': [1000],
      'append-req-max-size': [1, 500],
      'snapshot-req-max-size': [4096],
    },
  },
  command: (at) => [
    at.server,
    ...Object.entries({
      bind: at.listen.client.host,
      port: at.listen.client.port,
      dir: at.dir,
      'protected-mode': 'no',
      'crash-memcheck-enabled': 'no',
      loadmodule: at.options['module'],
      'raft.addr': addressOf(at),
      // Only the trace shows which entries are applied.
      loglevel: 'debug',
      'raft.loglevel': 'debug',
      'raft.trace': 'raftlib',
    }).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ...Object.keys(defaultLimits).flatMap((name) => [`--raft.${name}`, String(at.options[name])]),
  ],
  async form([first, ...others]) {
    if (first === undefined) return;
    await call(first, 'RAFT.CLUSTER', 'INIT');
    await Promise.all(others.map((at) => join(at, [first])));
  },
  joined: async (at) => (await statusOf(at)).voterIds.has(at.node),
  async leads(at) {
    const { field } = await statusOf(at);
    return {
      leads: field('role') === 'leader',
      term: Number(field('current_term')),
      committed: Number(field('commit_index')),
    };
  },
  events: {
    leader: /Node is now a leader, term (?<term>\d+)/,
    candidate: /Node is now a candidate, term (?<term>\d+)/,
    follower: /Node is now a follower, term (?<term>\d+)/,
    apply: /applying log: (?<index>\d+), id: (?<value>\d+)/,
    snapshot: /loaded snapshot sli:(?<index>\d+)/,
  },
  async members(at) {
    const { field, voterIds } = await statusOf(at);
    if (field('state') !== 'up') throw new Error(`${at.node} is ${field('state')}`);
    return [...voterIds.keys()];
  },
  async add(at, members, start) {
    await start();
    await join(at, members);
  },
  remove: async (at, _, leader = at) => call(leader, 'RAFT.NODE', 'REMOVE', await idOf(at, leader)),
  transfer: async (to, from) => call(from, 'RAFT.TRANSFER_LEADER', await idOf(to, from)),
  async connect(address, at) {
    const connection = await connectResp(address);
    const send = (...words: readonly string[]): Promise<Reply> =>
      connection.send(words).catch((error: Error) => {
        if (!(error instanceof RespError && definite.test(error.message))) throw error;
        throw refused(error.message, nodeAt(at, /^MOVED \d+ (.*):/.exec(error.message)?.[1]));
      });
    return {
      read: async (key) => JSON.parse(String(await send('GET', key))),
      write: (key, value) => send('SET', key, json(value)),
      cas: async (key, from, to) =>
        (await send('EVAL', setIfEqual, '1', key, json(from), json(to))) === 1,
      close: () => connection.close(),
    };
  },
};
export default system;
