/** The hosts of a cluster's containers, and which of their ports are for clients and for peers. */

import type { NodeSettings, Setting } from './settings.ts';

/** One listener, with its port on each node. */
export interface Listener {
  readonly ports: readonly number[];
  /** The names of the settings that have it. */
  readonly label: string;
  /** Whether a node has the address of another. */
  readonly isDialled: boolean;
}

export interface Addresses {
  readonly hosts: readonly string[];
  readonly client?: Listener;
  readonly peer?: Listener;
  readonly others: readonly Listener[];
}

const hostPattern = (host: string): string => `(?<![\\w.-])${RegExp.escape(host)}(?![\\w-]|\\.\\w)`;

const textOf = (nodes: readonly NodeSettings[]): string =>
  nodes.flatMap(({ settings }) => settings.map(({ value }) => value)).join('\n');

/** The name that the other nodes use, preferably with a port. */
function hostOf(node: NodeSettings, nodes: readonly NodeSettings[]): string {
  const text = textOf(nodes.filter((one) => one !== node));
  const { hosts } = node.container;
  const found = [':\\d', ''].flatMap((suffix) =>
    hosts.filter((host) => new RegExp(hostPattern(host) + suffix).test(text)),
  );
  return found[0] ?? hosts[0] ?? '';
}

function portIn({ label, value }: Setting, hosts: readonly string[]): number | undefined {
  const [, host, port] = /^(?:\w+:\/\/)?(?:([\w.-]*|\[::\]):)?(\d{2,5})\/?$/.exec(value) ?? [];
  const isOwn =
    host === undefined
      ? /(?<!re|sup|trans|im|ex)port|listen|^-p$/i.test(label) ||
        (label === '' && Number(port) > 1023)
      : ['', '0.0.0.0', '[::]', ...hosts].includes(host);
  return isOwn && port !== undefined ? Number(port) : undefined;
}

/** Each node's ports by a key that is the same on all nodes. */
function portsOf(node: NodeSettings, host: string, all: string): ReadonlyMap<string, number> {
  const { hosts, ports } = node.container;
  const isLocal = hosts.includes('localhost');
  const dialled = [...all.matchAll(new RegExp(`${hostPattern(host)}:(\\d+)`, 'g'))];
  const numbered = (kind: string, list: readonly number[]) =>
    [...new Set(list)].map((port, i) => [`\0${kind}${i}`, port] as const);
  const set = node.settings.flatMap((one) => {
    const port = portIn(one, hosts);
    return port === undefined || /join|seed|leader/i.test(one.label)
      ? []
      : [[one.label, port] as const];
  });
  const byLabel = [...Map.groupBy(set, ([label]) => label)].flatMap(([label, list]) =>
    [...new Set(list.map(([, port]) => port))].map((port, i) => [`${label}\0${i}`, port] as const),
  );
  return new Map([
    ...byLabel,
    ...numbered('dialled', isLocal ? [] : dialled.map(([, port]) => Number(port))),
    ...numbered('exposed', ports),
  ]);
}

function listenersOf(nodes: readonly NodeSettings[], hosts: readonly string[]): Listener[] {
  const all = textOf(nodes);
  const tables = nodes.map((node, i) => portsOf(node, hosts[i] ?? '', all));
  const columns = [...(tables[0]?.keys() ?? [])].flatMap((key) => {
    const ports = tables.flatMap((table) => table.get(key) ?? []);
    return ports.length === nodes.length ? [{ ports, label: key.split('\0')[0] ?? '' }] : [];
  });
  const isDialled = (ports: readonly number[]): boolean =>
    nodes.some((node, i) =>
      new RegExp(`${hostPattern(hosts[i] ?? '')}:${ports[i]}\\b`).test(
        textOf(nodes.filter((one) => one !== node)),
      ),
    );
  return [...Map.groupBy(columns, ({ ports }) => ports.join()).values()].map((same) => {
    const ports = same[0]?.ports ?? [];
    const label = [...new Set(same.map((one) => one.label.trim()))].join(' ').trim();
    return { ports, label, isDialled: isDialled(ports) };
  });
}

const isAside = /metric|admin|debug|pprof|prometheus|health|dashboard|\bui\b/i;
const forPeers = /raft|paxos|peer|cluster|internal|rpc/i;
const forClients = /client|http|api|rest|web|kv|public/i;

function best(all: readonly Listener[], score: (one: Listener) => number): Listener | undefined {
  return all.toSorted((a, b) => score(b) - score(a))[0];
}

/** `protocol` is that of the drafted requests. */
export function addressesOf(nodes: readonly NodeSettings[], protocol?: 'grpc'): Addresses {
  const hosts = nodes.map((node) => hostOf(node, nodes));
  const all = listenersOf(nodes, hosts);
  // Alone, a container does not use the ports that its image exposes for peers.
  const needsLabel = nodes.length === 1 && all.some(({ label }) => label !== '');
  const main = all.filter(
    ({ label, isDialled }) => isDialled || !(isAside.test(label) || (needsLabel && label === '')),
  );
  // The label of a variable often begins with the project's name, such as RAFT_HTTP_PORT.
  const peer = best(
    main,
    ({ label, isDialled }) =>
      4 * Number(isDialled) + Number(forPeers.test(label)) - 2 * Number(forClients.test(label)),
  );
  const client = best(main, (one) => {
    const isGrpc = protocol === 'grpc' && /grpc/i.test(one.label);
    const isHttp = protocol === 'grpc' && /http|rest|web/i.test(one.label);
    const isShared = one === peer;
    // A port that only `EXPOSE` has may be a default which the settings replace.
    const isStale = one.label === '' && new Set(one.ports).size < new Set(peer?.ports).size;
    return (
      2 * Number(forClients.test(one.label)) +
      3 * (Number(isGrpc) - Number(isHttp)) -
      Number(isShared) -
      2 * Number(isStale)
    );
  });
  const others = all.filter((one) => one !== client && one !== peer);
  return { hosts, ...(client && peer && { client, peer }), others };
}
