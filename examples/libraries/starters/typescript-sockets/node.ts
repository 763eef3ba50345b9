/** A server around a library that has its own sockets and files. See docs/own-sockets.md. */

import { Refused, Replica } from '../../../../sdk/typescript/dissent-server.ts';

const replica = new Replica();
// TODO: start a node of the library. It listens at replica.host and replica.port, and keeps its
// files in replica.dir. replica.number is its ID from 1. replica.peers has the number, host, port
// and address of the other nodes, and replica.cluster of all.

// TODO: pass each committed command to replica.apply, in order, on every node.

replica.serve(async (_command: string) => {
  // TODO: propose the command. Throw Refused only if the library did not take it, as on a follower.
  throw new Refused('dissent-node/node.mts does not propose commands yet');
});
