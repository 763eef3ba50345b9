/** The store in ./server. The option `binary` names a build of it. */

import type { System } from 'dissent/system';
import { call, client, hostPort, operations } from '../servers/client.ts';

const system: System = {
  name: 'nuraft',
  options: {
    binary: '',
    electionTimeoutMs: 500,
    snapshot: 5000,
    trailing: 100_000,
    batch: 100,
    fixCommit: false,
  },
  // NuRaft listens on every interface.
  network: 'namespaces',
  tolerates: 'minority',
  command(at) {
    const { number: id, dir, joins, listen } = at;
    const options = { ...at.options, ...listen.client, id, dir, joins, peer: listen.peer.port };
    return [
      String(at.options['binary']),
      JSON.stringify(options, (key: string, value: unknown) => (key ? String(value) : value)),
      ...(joins ? [at.node] : at.nodes).map((n) => `${n.slice(1)}=${hostPort(at.peer(n))}`),
    ];
  },
  ...client,
  members: operations.members,
  add: operations.add,
  remove: operations.remove,
  transfer: ({ node }, from) => call(from, { op: 'transfer', node }),
  events: {
    leader: { pattern: /^leader in term (?<term>\d+)/, durable: true },
    candidate: /^\[VOTE INIT\] my id \d+, my role candidate, term (?<term>\d+)/,
    follower: /^\[BECOME FOLLOWER\] term (?<term>\d+)/,
    vote: { pattern: /^voted for (?<candidate>\d+) in term (?<term>\d+)/, durable: true },
    apply: /^applied (?<index>\d+) (?<value>\d+)/,
    snapshot: /^installed snapshot (?<index>\d+)/,
  },
  hunt: {
    limits: { snapshot: [4, 16], trailing: [2, 8], batch: [1, 4] },
  },
};
export default system;
