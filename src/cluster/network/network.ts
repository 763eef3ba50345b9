/**
 * The network of a real cluster. It assigns all addresses, injects faults into links, and provides
 * evidence that the links are in use.
 */

import type { Node, World } from '#nemesis/world/world';
import type { FixedAddress } from '#packages/core/fixed-addresses';
import type { Doubts } from '../doubts.ts';
import type { Guardian } from '../guardian.ts';
import type { Machine } from '../machine.ts';
import type { ClusterPlan } from '../plan.ts';
import type { PortRange } from '../ports.ts';
import type { LineState } from './line-state.ts';
import type { Evidence } from './proven-links.ts';

export const networkKinds = ['proxies', 'namespaces'] as const;
export type NetworkKind = (typeof networkKinds)[number];

/** The network settings of a test. */
export interface NetworkOptions {
  /** Default: `proxies`. */
  readonly network?: NetworkKind | undefined;
  /**
   * False if no fault will delay, throttle or reset a link. Connections between namespaces then
   * pass no proxy.
   */
  readonly shapedLinks?: boolean | undefined;
  /**
   * Nodes and clients dial nodes directly, so network faults are impossible. The client proxies
   * still exist, to check adapters.
   */
  readonly bypassProxies?: boolean | undefined;
  /**
   * Whether a power loss leaves half-open connections. That needs namespaces without `shapedLinks`.
   */
  readonly halfOpen?: boolean | undefined;
  /** Default: any free ports. */
  readonly ports?: PortRange | undefined;
  /** URL of a running Toxiproxy, or which kind to start. */
  readonly toxiproxy: string;
  /** The ssh host of each node. Default: the local host. */
  readonly hosts?: readonly string[] | undefined;
}

export interface NetworkRequest extends NetworkOptions {
  /** Members and spares. */
  readonly nodes: readonly Node[];
  /** As in `Program`. */
  readonly listeners: readonly string[];
  readonly fixed?: readonly FixedAddress[] | undefined;
  readonly answersPeers: boolean;
  readonly mayBypassProxies: boolean;
  readonly doubts?: Doubts | undefined;
  readonly here: Machine;
  readonly guardian: Pick<Guardian, 'guard' | 'guardFolder' | 'releaseFolder'>;
  /** The run folder. */
  readonly folder: string;
  readonly seed: number;
  readonly signal: AbortSignal;
  /** Undefined while the node is down. */
  readonly pidOf: (node: Node) => number | undefined;
  readonly onHarnessFailure: (reason: string) => void;
}

/** The payload between nodes since the cluster started. */
export interface PeerBytes {
  /** By link. */
  readonly sent: ReadonlyMap<string, number>;
  /** On connections whose two nodes are unknown. */
  readonly unattributed?: number;
}

/** How reports describe the proxies of a run that bypasses them. */
export const bypassedText = 'bypassed (no network faults)';

export interface NetworkPower {
  /**
   * Silences a node until its next start. Call the result once its process is gone; it returns how
   * many connections of its peers are half-open.
   */
  off(node: Node): Promise<() => Promise<number>>;
}

export interface Network
  extends Pick<World, 'links' | 'clients' | 'limitsEachConnection' | 'meters'> {
  readonly plan: ClusterPlan;
  /** What carries the links, for the report. */
  readonly description: string;
  readonly evidence: Evidence;
  /** If undefined, a power loss closes the node's connections. */
  readonly power?: NetworkPower | undefined;
  /** Undefined if it cannot be counted. */
  readonly peerBytes: () => Promise<PeerBytes | undefined>;
  /**
   * Sets the state of the proxy between clients and this node. The proxy has to be open again
   * before a fault acts on it.
   */
  readonly setClientLine: (node: Node, state: LineState) => Promise<unknown>;
  /**
   * Switches to partitions by packet filter, which also affect connections that bypass the proxies.
   * To be called before the first fault. Rejects with Unavailable if the hosts cannot filter
   * packets. undefined: the nodes are not on remote hosts.
   */
  readonly cutPackets: (() => Promise<void>) | undefined;
}

/** Whatever is started is stopped with `owner`. Throws HarnessFailure or BadInput. */
export async function startNetwork(
  request: NetworkRequest,
  owner: AsyncDisposableStack,
): Promise<Network> {
  return request.network === 'namespaces'
    ? (await import('./namespaces/namespaces.ts')).namespaceNetwork(request, owner)
    : (await import('./proxies.ts')).proxyNetwork(request, owner);
}
