/** Presents a simulated node of either driver to the program's own clients. */

import type { ClientPort } from '../../../builtin/sim/clients.ts';
import type { SteppedReplica } from '../replica.ts';
import type { Server } from './connection.ts';

export interface ServerParts {
  /** Undefined while the node is down. */
  replica(): SteppedReplica | undefined;
  isPaused(): boolean;
  readonly port: ClientPort;
  isPartitioned(): boolean;
  /** On its clock. */
  nowMs(): number;
}

export const serverOf = (name: string, node: ServerParts): Server => ({
  name,
  get process() {
    return node.replica();
  },
  get access() {
    if (node.port.cut === 'refuse') return 'refused';
    return node.port.cut || node.isPaused() ? 'held' : 'open';
  },
  get isImpaired() {
    return node.isPaused() || node.isPartitioned();
  },
  count() {
    node.port.messages += 1;
  },
  receive: (client, body) => node.replica()?.receiveFromClient(client, body, node.nowMs()),
});
