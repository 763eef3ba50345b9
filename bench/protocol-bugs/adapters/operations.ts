/**
 * The server `operations` for `--against`. Release 0.5.0 has no requests as YAML operations, no
 * demotion and no `rejoin`, and hunts only the operations that `hunt.faults` names.
 */

import { type Address, type At, refused, type System } from 'dissent/system';

const hostPort = ({ host, port }: Address): string => `${host}:${port}`;

async function send(to: Address, method: string, path: string, body: string | null = null) {
  const response = await fetch(`http://${hostPort(to)}/${path}`, { method, body });
  const text = await response.text();
  if (response.status === 503)
    throw refused(text, /"leader":(\d+)/.exec(text)?.[1]?.replace(/^/, 'n'));
  if (response.status >= 500) throw new Error(`status ${response.status}`);
  return { ok: response.ok, text };
}

const admin = async (at: At, path: string): Promise<string> =>
  (await send(at.listen.client, 'POST', `admin/${path}`)).text;

const numbered = (at: At, node: string): string => `${node.slice(1)}=${hostPort(at.peer(node))}`;

/** The members and the spares, from this number on. */
function addresses(at: At, from = 1): readonly string[] {
  try {
    at.listenOf?.(`n${from}`);
    return [numbered(at, `n${from}`), ...addresses(at, from + 1)];
  } catch {
    return [];
  }
}

const system: System = {
  name: 'raft-kv-operations',
  options: { bug: 'none', snapshotEntries: 10_000, batch: 2 ** 20 },
  command: (at) => [
    `${import.meta.dirname}/server`,
    'raft',
    `--id=${at.number}`,
    `--dir=${at.dir}`,
    `--http=${hostPort(at.listen.client)}`,
    `--listen=${hostPort(at.listen.peer)}`,
    ...at.nodes.filter((node) => node !== at.node).map((node) => `--peer=${numbered(at, node)}`),
    `--snapshot-entries=${Number(at.options['snapshotEntries'])}`,
    `--batch=${Number(at.options['batch'])}`,
    '--pre-vote=true',
    `--addresses=${addresses(at).join()}`,
    ...(at.joins ? ['--join=true'] : []),
  ],
  env: ({ options }) => ({ PLANTED_BUG: String(options['bug']) }),
  leads: async (at) => /"leads": ?true/.test((await send(at.listen.client, 'GET', 'status')).text),
  members: async (at) => (JSON.parse(await admin(at, 'voters')) as number[]).map((id) => `n${id}`),
  async add(at, [leader = at], start) {
    await start();
    await admin(leader, `add-learner/${at.number}`);
    await admin(leader, `promote/${at.number}`);
  },
  remove: async (at, [leader = at]) => void (await admin(leader, `remove/${at.number}`)),
  transfer: async (to, from) => void (await admin(from, `transfer/${to.number}`)),
  maintenance: { snapshot: (at) => admin(at, 'snapshot') },
  events: { preset: 'raft-rs', apply: /applied (?<index>\d+) (?<value>\d+)/ },
  hunt: {
    faults: ['power-loss', 'disk', 'membership', 'transfer'],
    limits: { snapshotEntries: [5, 50], batch: [1, 256] },
  },
  connect(address) {
    const kv = (method: string, key: string, ...values: unknown[]) =>
      send(
        address,
        method,
        `kv/${encodeURIComponent(key)}`,
        values.map((one) => JSON.stringify(one)).join('\n') || null,
      );
    return {
      read: (key) => kv('GET', key).then(({ ok, text }) => (ok ? JSON.parse(text) : null)),
      write: async (key, value) => void (await kv('PUT', key, value)),
      cas: async (key, from, to) => (await kv('POST', key, from, to)).ok,
    };
  },
};
export default system;
