/** Embeds a node in a user's program, and connects clients to it. */

import type { Address } from '#packages/core/address';
import { defaultLimits, defaultTiming, type NodeId, type Timing } from '../consensus/algorithm.ts';
import { createReplica } from '../consensus/create-replica.ts';
import type { ReplicaSetup } from '../consensus/replica.ts';
import { connect } from './client.ts';
import { RunningNode } from './node.ts';
import type { NodeStatus } from './protocol.ts';

export interface NodeOptions {
  /** This node's name. */
  readonly self: NodeId;
  /** The peer and client addresses of every member, including this one. */
  readonly members: Readonly<
    Record<NodeId, { readonly peers: Address; readonly clients: Address }>
  >;
  /**
   * The directory of the log, created if it is missing. Each node needs its own, and it must never
   * be restored from a backup.
   */
  readonly dataDir: string;
  /** `raft`, `paxos`, `omni-paxos` or `viewstamped`. */
  readonly algorithm: string;
  /** The algorithm's options, as for `--system-options`. */
  readonly options?: Readonly<Record<string, unknown>>;
  readonly timing?: Timing;
  /**
   * Creates the empty state machine, which must be the same on all nodes. Default: the key-value
   * store.
   */
  readonly createMachine?: ReplicaSetup['createMachine'];
  /** Receives log lines. By default nothing is logged. */
  readonly log?: (line: string) => void;
  /**
   * Called when the node has stopped because of a disk error or a broken invariant. Everything that
   * it acknowledged is durable.
   */
  readonly onFatal: (error: Error) => void;
}

export interface EmbeddedNode {
  status(): NodeStatus;
  /** Stops the node at once, like a crash. Nothing that was acknowledged is lost. */
  close(): void;
}

/**
 * Starts a node in this process.
 *
 * Rejects if the log is corrupt or an address cannot be bound.
 */
export async function startNode(options: NodeOptions): Promise<EmbeddedNode> {
  const { self, members, dataDir, algorithm, createMachine, onFatal } = options;
  const own = members[self];
  if (own === undefined) throw new RangeError(`self is ${self}, which is not among the members`);
  const others = Object.entries(members).filter(([name]) => name !== self);
  const node = new RunningNode({
    createReplica,
    config: {
      algorithm,
      self,
      members: Object.keys(members).toSorted(),
      peerListen: own.peers,
      peers: Object.fromEntries(others.map(([name, { peers }]) => [name, peers])),
      clientListen: own.clients,
      dataDir,
      timing: options.timing ?? defaultTiming,
      limits: defaultLimits,
      // Each node mixes its name into the seed, so their timeouts differ.
      seed: Date.now(),
      options: options.options ?? {},
    },
    ...(createMachine && { createMachine }),
    log: options.log ?? (() => {}),
    onFatal,
  });
  try {
    await node.start();
  } catch (error) {
    node.close();
    throw error;
  }
  return node;
}

/**
 * The outcome of a call. `unknown` is indeterminate: the call may have taken effect, or still may.
 */
export type Answer =
  | { readonly kind: 'ok'; readonly result: unknown }
  | { readonly kind: 'fail' | 'unknown'; readonly error: string };

export interface MachineClient<Call> {
  /**
   * Allows one call at a time. Retries until `timeoutMs` has passed; a command executes at most
   * once. Never rejects.
   */
  call(call: Call, timeoutMs: number): Promise<Answer>;
  close(): void;
}

/** Connects a client to any node. `queries` lists the `f` of the machine's read-only operations. */
export const connectTo = <Call extends { readonly f: string }>(
  address: Address,
  queries: readonly string[],
): MachineClient<Call> => {
  const connection = connect({ ...address, queries });
  return {
    call: (call, timeoutMs) =>
      connection.call(call as unknown as Parameters<typeof connection.call>[0], timeoutMs),
    close: () => connection.close(),
  };
};
