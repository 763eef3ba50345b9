/** Presents a node of the step loop or the precise simulator to the program's own clients. */

import type { ClientPort } from '../../../builtin/sim/clients.ts';
import type { SteppedReplica } from '../replica.ts';
import type { Server } from './connection.ts';

/** What a scheduler knows about one of its nodes. `port.cut` is the fault on its clients' route. */
export interface ServerParts {
  /** Returns the node's replica, or undefined while the node is down. */
  replica(): SteppedReplica | undefined;
  isPaused(): boolean;
  readonly port: ClientPort;
  isPartitioned(): boolean;
  /** Returns the time on the node's clock. */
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
