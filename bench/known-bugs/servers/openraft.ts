/** The store in ./openraft. The option `binary` names a build of it. */

import type { System } from 'dissent/system';
import { client, hostPort, operations } from './client.ts';

const system = {
  name: 'openraft',
  options: {
    binary: '',
    electionTimeoutMs: 300,
    snapshot: 5000,
    trailing: 1000,
    batch: 300,
    chunkBytes: 3 * 2 ** 20,
  },
  // With the smallest chunks, a snapshot of large values would outlast the recovery timeout.
  maxValueSize: 1024,
  command: (at) => [
    String(at.options['binary']),
    JSON.stringify({
      ...at.options,
      id: at.number,
      dir: at.dir,
      client: hostPort(at.listen.client),
      peer: hostPort(at.listen.peer),
      voters: at.nodes.length,
      addresses: (at.potentialNodes ?? at.nodes).map((node) => hostPort(at.peer(node))),
    }),
  ],
  ...client,
  ...operations,
  events: { preset: 'openraft', apply: /^applied (?<index>\d+) (?<value>\w+)/ },
  hunt: {
    limits: { snapshot: [4, 16], trailing: [2, 8], batch: [1, 4], chunkBytes: [128, 1024] },
    coverage: { snapshot: 'installed snapshot' },
  },
} satisfies System;
export default system;
