/** Runs the library behind the glue for libraries with their own sockets. */

import { Refused, Replica } from '../../../sdk/typescript/dissent-server.ts';
import type { Library } from './library.ts';
import { startNode } from './process.ts';

export function run(library: Library): void {
  const replica = new Replica();
  const addresses = new Map(replica.cluster.map(({ number, address }) => [`n${number}`, address]));
  const node = startNode(
    library,
    {
      name: `n${replica.number}`,
      refuse() {
        throw new Refused();
      },
      role: (role, term) => replica.role(role, term),
      // The glue reports the commands that it applies.
      applied() {},
      execute: ({ value }) => replica.apply(value),
    },
    { dir: replica.dir, addresses },
  );
  replica.serve((value) => node.request({ id: 0, client: 0, f: 'command', value }));
}
