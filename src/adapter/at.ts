/** Builds `At`, the node context that an adapter's functions receive. */

import { join, resolve } from 'node:path';
import type { Address } from '#packages/core/address';
import { type FixedAddress, hostNamesOf, nodeAt } from '#packages/core/fixed-addresses';
import type { NodePlan } from '../cluster/plan.ts';
import { sharedHost, sourceHost } from './crossing.ts';
import { listenersOf, relayListener } from './crossings.ts';
import { parseAddress } from './listen/declared.ts';
import { serverOf } from './server.ts';
import type { At, System } from './system.ts';

/**
 * Unroutable addresses (TEST-NET-2 of RFC 5737), so that a node can reach its peers only through
 * its HTTP proxy.
 */
const proxiedHost = (number: number): string => `198.51.100.${number}`;

/** The parts of `At` that depend on the state of the run. */
export interface Current
  extends Pick<
    At,
    | 'isSimulated'
    | 'nodes'
    | 'options'
    | 'joins'
    | 'hasStarted'
    | 'container'
    | 'home'
    | 'group'
    | 'groups'
    | 'run'
  > {
  readonly fixed?: readonly FixedAddress[];
  /** Called for every file that `At.write` has written. */
  readonly written: (path: string) => Promise<void> | undefined;
}

const hostnameAmong = (fixed: readonly FixedAddress[], node: string): string | undefined =>
  hostNamesOf(fixed, node)[0] ??
  fixed.find((one) => one.node === node && !['0.0.0.0', '::'].includes(one.host))?.host;

/** `plans` lists all members and spares, in order. */
export function atOf(
  plan: NodePlan,
  plans: ReadonlyMap<string, NodePlan>,
  system: Pick<System, 'addresses' | 'peerPorts' | 'server'>,
  { written, fixed = [], ...now }: Current,
): At {
  const { addresses = 'per-link', peerPorts = ['peer'] } = system;
  const [firstPeerPort = 'peer'] = peerPorts;
  const { machine, dataDir } = plan;
  const numberOf = (node: string): number => [...plans.keys()].indexOf(node) + 1;
  const number = numberOf(plan.node);
  const listenOf = (node: string): At['listen'] => {
    const of = plans.get(node);
    if (of === undefined) throw new RangeError(`no such node: ${node}`);
    return listenersOf(of);
  };
  const listener = (node: string, name: string): Address => {
    const found = listenOf(node)[name];
    if (found === undefined) throw new RangeError(`${node} has no listener ${name}`);
    return found;
  };
  const hostOf = (node: string): string => {
    if (plan.isRouted) return listener(node, 'peer').host;
    return (addresses === 'http-proxy' ? proxiedHost : sharedHost)(numberOf(node));
  };
  const peer = (node: string, name = firstPeerPort): Address => {
    const own = listener(node, name);
    if (plan.isRouted || addresses !== 'per-link') return { host: hostOf(node), port: own.port };
    if (!peerPorts.includes(name)) throw new RangeError(`${name} is not one of \`peerPorts\``);
    if (node === plan.node) return own;
    return plan.listeners[relayListener(node, name)] ?? (plan.peers[node] as Address);
  };
  const others = now.nodes.filter((node) => node !== plan.node);
  const dialled = (node: string): Address =>
    addresses === 'http-proxy' ? (plan.peers[node] as Address) : peer(node);
  return {
    node: plan.node,
    number,
    potentialNodes: [...plans.keys()],
    server: serverOf(system, now.options),
    dir: resolve(machine.path(dataDir)),
    listen: listenersOf(plan),
    listenOf,
    hostnameOf: (node) => hostnameAmong(fixed, node),
    nodeAt: (text) => nodeAt(fixed, parseAddress(text) ?? { host: text, port: 0 }),
    peers: Object.fromEntries(others.map((node) => [node, dialled(node)])),
    peer,
    host: hostOf,
    port: (node, name = firstPeerPort) => listener(node, name).port,
    from: plan.isRouted ? machine.address : sourceHost(number),
    async write(file, text) {
      const path = join(dataDir, file);
      await machine.write(path, text);
      await written(path);
      return resolve(machine.path(path));
    },
    // Last, because V8 defines each property after a spread in its slow runtime.
    ...now,
  };
}
