/** The store in ./hashicorp. The option `binary` names a build of it. */

import type { System } from 'dissent/system';
import { call, client, hostPort, operations } from './client.ts';

const system: System = {
  name: 'hashicorp',
  // Replication backs off for up to 10 s, which must fit into the liveness limit of 30 timeouts.
  options: {
    binary: '',
    electionTimeoutMs: 500,
    snapshot: 8192,
    trailing: 10240,
    batch: 64,
    fastPath: true,
  },
  network: 'namespaces',
  command: (at) => [
    String(at.options['binary']),
    `-id=${at.node}`,
    `-dir=${at.dir}`,
    `-client=${hostPort(at.listen.client)}`,
    `-peer=${hostPort(at.peer(at.node))}`,
    `-timeout=${Number(at.options['electionTimeoutMs'])}ms`,
    ...['snapshot', 'trailing', 'batch'].map((name) => `-${name}=${Number(at.options[name])}`),
    ...(at.options['fastPath'] === false ? ['-fastPath=false'] : []),
    ...(at.joins || at.hasStarted
      ? []
      : at.nodes.map((name) => `${name}=${hostPort(at.peer(name))}`)),
  ],
  ...client,
  events: { preset: 'hashicorp-raft', apply: /^applied (?<index>\d+) (?<value>\w+)/ },
  ...operations,
  transfer: ({ node }, from) =>
    call(from, { op: 'transfer', node, address: hostPort(from.peer(node)) }),
  hunt: {
    limits: { snapshot: [4, 16], trailing: [2, 8], batch: [1, 4] },
    coverage: { snapshot: 'Installed remote snapshot' },
  },
};
export default system;
