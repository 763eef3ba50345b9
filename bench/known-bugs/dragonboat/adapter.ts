/** The store in ./server. The option `binary` names a build of it. */

import type { System } from 'dissent/system';
import { call, client, hostPort, operations } from '../servers/client.ts';

// Dragonboat cannot demote a voter, and never admits a removed node again.
const { members, add, remove, maintenance } = operations;

const system: System = {
  name: 'dragonboat',
  options: {
    binary: '',
    machine: ['memory', 'disk'],
    electionTimeoutMs: 1000,
    snapshot: 1000,
    trailing: 5,
    lazy: false,
  },
  network: 'namespaces',
  tolerates: 'minority',
  // Larger values work, but a test then spends its time on JSON.
  maxValueSize: 4096,
  command: (at) => [
    String(at.options['binary']),
    `-id=${at.number}`,
    `-dir=${at.dir}`,
    `-client=${hostPort(at.listen.client)}`,
    `-peer=${hostPort(at.peer(at.node))}`,
    `-timeout=${Number(at.options['electionTimeoutMs'])}`,
    ...['machine', 'snapshot', 'trailing', 'lazy'].map(
      (name) => `-${name}=${String(at.options[name])}`,
    ),
    ...(at.joins ? [] : at.nodes.map((name) => `${name}=${hostPort(at.peer(name))}`)),
  ],
  ...client,
  events: {
    leader: / t(?<term>\d+) became leader/,
    candidate: / t(?<term>\d+) became candidate/,
    follower: / t(?<term>\d+) became follower/,
    vote: / t(?<term>\d+) cast vote from n0*(?<candidate>[1-9]\d*)/,
    apply: /^applied (?<index>\d+) (?<value>\w+)/,
    snapshot: /starts to restore snapshot index (?<index>\d+)/,
  },
  members,
  add,
  remove,
  maintenance,
  transfer: ({ node }, from) => call(from, { op: 'transfer', node }),
  hunt: {
    options: { machine: ['memory', 'disk'] },
    limits: { snapshot: [8, 32] },
    coverage: { snapshot: 'starts to restore snapshot' },
  },
};
export default system;
