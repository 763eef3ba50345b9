/** The fields of an adapter that starts the nodes as their containers do. */

import { parseAddress } from '../../../adapter/listen/declared.ts';
import type { Addresses, Listener } from './addresses.ts';
import type { NodeSettings, Setting } from './settings.ts';
import { Templates } from './templates.ts';

type Fields = Record<string, unknown>;

const quoted = (word: string): string =>
  /^[^\s'"\\]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

const lineOf = (words: readonly string[]): string => words.map(quoted).join(' ');

/** Undefined if the addresses are unknown, or Dissent cannot assign them. */
function listenOf({ hosts, client, peer }: Addresses): unknown {
  if (client === undefined || peer === undefined) return undefined;
  const listOf = ({ ports }: Listener): string[] => ports.map((port, i) => `${hosts[i]}:${port}`);
  const isSingle = hosts.length === 1;
  if (!isSingle && ![client, peer].flatMap(listOf).every(parseAddress)) return undefined;
  const ofPeers = isSingle ? peer.ports[0] : listOf(peer);
  if (client === peer) return ofPeers;
  return {
    client: new Set(client.ports).size === 1 ? client.ports[0] : listOf(client),
    peer: ofPeers,
  };
}

/** The shortest one. A small number without a unit is in seconds. */
function electionTimeoutMs(settings: readonly Setting[]): number | undefined {
  const all = settings
    .filter(
      ({ label }) =>
        /election/i.test(label) && /time|min|ms/i.test(label) && !/tick|jitter/i.test(label),
    )
    .flatMap(({ label, value }) => {
      const [, digits, unit] = /^(\d+(?:\.\d+)?)(ms|s)?(?:$|[-,])/.exec(value) ?? [];
      const isSeconds = unit ? unit === 's' : Number(digits) < 30 && !/ms|milli/i.test(label);
      return Number(digits) > 0 ? Math.ceil(Number(digits) * (isSeconds ? 1000 : 1)) : [];
    });
  return all.length === 0 ? undefined : Math.min(...all);
}

/** Undefined unless all nodes have the same names, and each has a template. */
function tableOf(
  tables: readonly Readonly<Record<string, string>>[],
  templates: Templates,
): Fields | undefined {
  const names = [...new Set(tables.flatMap((one) => Object.keys(one)))];
  if (tables.some((one) => Object.keys(one).length < names.length)) return undefined;
  const entries = names.map((name) => [name, templates.text(tables.map((one) => one[name] ?? ''))]);
  return entries.some(([, text]) => text === undefined) ? undefined : Object.fromEntries(entries);
}

const unlessEmpty = (table: object | undefined): object | undefined =>
  Object.keys(table ?? {}).length === 0 ? undefined : table;

/** `program`: the escaped words before the arguments. What has no template goes into `groups`. */
export function fieldsOf(
  program: readonly string[],
  nodes: readonly NodeSettings[],
  addresses: Addresses,
): Fields {
  const listen = listenOf(addresses);
  const { hosts, client, peer } = addresses;
  const templates = new Templates({
    ...(listen !== undefined && {
      hostname: hosts,
      'peer.port': peer?.ports.map(String) ?? [],
      'client.port': client?.ports.map(String) ?? [],
    }),
    number: nodes.map((_, i) => String(i + 1)),
    index: nodes.map((_, i) => String(i)),
  });
  const words = templates.words(nodes.map((node) => node.words));
  const [env, config] = (['env', 'config'] as const).map((key) =>
    tableOf(
      nodes.map((node) => node[key]),
      templates,
    ),
  );
  const groups = nodes.map((node, i) => [
    `node${i + 1}`,
    {
      count: 1,
      ...(!words && { command: lineOf([...program, ...node.words]) }),
      ...(!env && { env: unlessEmpty(node.env) }),
      ...(!config && { config: unlessEmpty(node.config) }),
    },
  ]);
  const shared = {
    command: words && lineOf([...program, ...words]),
    env: unlessEmpty(env),
    config: unlessEmpty(config),
  };
  const uses = (name: string): boolean => JSON.stringify(shared).includes(`{${name}}`);
  return {
    ...shared,
    peers: uses('peers') ? lineOf(templates.peers ?? []) : undefined,
    lists: unlessEmpty(
      Object.fromEntries(Object.entries(templates.lists).filter(([name]) => uses(name))),
    ),
    groups: words && env && config ? undefined : Object.fromEntries(groups),
    cwd: nodes.some(({ needsCwd }) => needsCwd) ? '{dir}' : undefined,
    listen,
    electionTimeoutMs: electionTimeoutMs(nodes.flatMap(({ settings }) => settings)),
  };
}
