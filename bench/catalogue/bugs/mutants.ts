/** The screened mutants of etcd's Raft, raft-rs and OmniPaxos, in stepped nodes and in servers. */

import { join } from 'node:path';
import { adapterName, defaultCache } from '../../protocol-bugs/build.ts';
import { libraryOf, requireSite } from '../../protocol-bugs/mutants/libraries.ts';
import {
  halfNames,
  halfOf,
  type Mutant,
  readMutants,
  summaryOf,
} from '../../protocol-bugs/mutants/list.ts';
import { type Bug, type Part, usualCpuSeconds } from '../bug.ts';

function bugOf(mutant: Mutant, part: Part): Bug {
  const { name, server, file } = mutant;
  const library = libraryOf(server);
  const isStepped = part !== 'servers';
  const program = isStepped ? library.name : `${server}-server`;
  return {
    name: `${program}-${name}`,
    defect: summaryOf(mutant),
    origin: `a mutant of ${file.split('/')[0]}`,
    part,
    cpuSeconds: usualCpuSeconds[part],
    twinKey: `mutants of ${program}`,
    write(_, variant) {
      const built = isStepped
        ? library.build(join(defaultCache, 'stepped'), library.stepped())
        : library.build(defaultCache);
      requireSite(built, name);
      return {
        adapter: join(built, adapterName(server, 'events')),
        systemOptions: { bug: variant === 'bug' ? name : 'none' },
      };
    },
  };
}

const mutants = halfNames.flatMap(readMutants);

export const steppedMutants = mutants
  .filter(({ file }) => !file.startsWith('server/'))
  .map((one) => bugOf(one, halfOf(one.name) === 'held-out' ? 'stepped' : 'extra'));

export const serverMutants = mutants.map((one) => bugOf(one, 'servers'));
