/** `dissent/node`: the glue between Dissent and a stepped node. See docs/sdk-typescript.md. */

import { Cluster, type Input, withFlushes } from './cluster.ts';
import type { IO } from './io.ts';
import type { Request } from './store.ts';

export { IO } from './io.ts';
export { type Request, Store } from './store.ts';

/** One incarnation of a node. The next input waits for a promise that a handler returns. */
export interface Node<Message> {
  tick(): unknown;
  receive(from: string, body: Message): unknown;
  request(request: Request): unknown;
  /** Called once for each `writeAsync`, in order. */
  synced?(): unknown;
  /** Called after each batch of the node's inputs. */
  flush?(): unknown;
}

/** One of the program's own clients; see docs/own-clients.md. */
export interface Client<Message> {
  /** Gets one operation at a time, which `respond`, `refuse` or `indeterminate` must end. */
  request(request: Request): unknown;
  receive(from: string, body: Message): unknown;
  /** The connection to this node has broken, or could not be made. */
  disconnected?(node: string): unknown;
  tick?(): unknown;
  flush?(): unknown;
}

export interface Start<Stored> {
  /** The initial members; empty for a node that joins. */
  readonly nodes: readonly string[];
  /** What the node has written, except what a crash has lost. */
  readonly records: readonly Stored[];
  readonly options: Readonly<Record<string, string | number | boolean>>;
  readonly seed: number;
}

/** Maps the inputs of one cluster to its effects. */
type Step<Message, Stored, Effects> = (inputs: readonly Input<Message, Stored>[]) => Effects;

/**
 * Returns the module's default export. It calls `start` for each node and after every crash, and
 * `client` for each of the program's own clients.
 */
export function serve<Message, Stored>(
  start: (io: IO<Message, Stored>, start: Start<Stored>) => Node<Message> | Promise<Node<Message>>,
  client?: (
    io: IO<Message, Stored>,
    start: Start<Stored>,
  ) => Client<Message> | Promise<Client<Message>>,
): Step<Message, Stored, Promise<object[]>> & {
  /** For Dissent: the same function, but it returns a promise only if the node has used one. */
  sync?: Step<Message, Stored, object[] | Promise<object[]>>;
} {
  const clusters = new Map<number, Cluster<Message, Stored>>();
  function clusterOf(inputs: readonly Input<Message, Stored>[]): Cluster<Message, Stored> {
    const number = inputs[0]?.cluster ?? 0;
    const known = clusters.get(number);
    if (known !== undefined) return known;
    const cluster = new Cluster(start, client);
    clusters.set(number, cluster);
    return cluster;
  }
  type Inputs = readonly Input<Message, Stored>[];
  return Object.assign((inputs: Inputs) => clusterOf(inputs).run(withFlushes(inputs)), {
    sync: (inputs: Inputs) => clusterOf(inputs).runSync(withFlushes(inputs)),
  });
}
