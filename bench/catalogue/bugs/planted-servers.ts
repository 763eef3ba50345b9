/** The bugs that `protocol-bugs` plants in its servers on raft-rs and OmniPaxos. */

import { join } from 'node:path';
import { adapterName, build, defaultCache } from '../../protocol-bugs/build.ts';
import { planted } from '../../protocol-bugs/halves.ts';
import { type Bug, usualCpuSeconds } from '../bug.ts';

export const plantedServerBugs = planted.map(
  ({ server, name, summary }): Bug => ({
    name: `${server}-server-${name}`,
    defect: summary.charAt(0).toLowerCase() + summary.slice(1, -1),
    origin: `planted in a server on ${server === 'paxos' ? 'OmniPaxos' : 'raft-rs'}`,
    part: 'servers',
    cpuSeconds: usualCpuSeconds.servers,
    twinKey: `${server}-server`,
    write: (_, variant) => ({
      adapter: join(
        build(defaultCache, planted, ['planted']),
        'planted',
        adapterName(server, 'events'),
      ),
      systemOptions: { bug: variant === 'bug' ? name : 'none' },
    }),
  }),
);
