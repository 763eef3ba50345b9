/** The values of a YAML adapter's placeholders. */

import { fixedPortNames } from '../listen/declared.ts';
import type { Address, At } from '../system.ts';
import { filled, type Values, wordsOf } from '../template.ts';
import type { Command, Described, NodeList } from './schema.ts';

type Table = Readonly<Record<string, string>>;

const addressValues = (name: string, { host, port }: Address): Table => ({
  [name]: `${host}:${port}`,
  [`${name}.host`]: host,
  [`${name}.port`]: String(port),
});

export const addressNames = (name: string): readonly string[] =>
  Object.keys(addressValues(name, { host: '', port: 0 }));

/** `table` first, then `others`. */
export const valuesIn =
  (table: Table, others?: Values): Values =>
  (name, mayBeVariable) =>
    Object.hasOwn(table, name) ? table[name] : others?.(name, mayBeVariable);

export const optionValues =
  ({ options }: Pick<At, 'options'>): Values =>
  (name) =>
    Object.hasOwn(options, name) ? String(options[name]) : undefined;

export const nodeNames = ['node', 'number', 'container', 'dir', 'group', 'from', 'home'] as const;

/** Options, lists and shell variables of the same names take precedence over these. */
export const fallbackNames = ['index', 'count', 'hostname'] as const;

const fallbackValues =
  (at: At, node: string): Values =>
  (name, mayBeVariable) => {
    if (mayBeVariable) return undefined;
    if (name === 'hostname') return at.hostnameOf?.(node) ?? at.peer(node).host;
    if (name === 'count') return String(at.nodes.length);
    return name === 'index' ? String(Number(node.slice(1)) - 1) : undefined;
  };

/** The ports that one node can dial on another. */
const dialledPorts = (described: Described): readonly string[] =>
  described.addresses === 'shared' || described.network === 'namespaces'
    ? portsOf(described)
    : (described.peerPorts ?? ['peer']);

export const portsOf = ({ ports = [], groups = {}, listen = {} }: Described): readonly string[] => [
  ...new Set([
    'client',
    'peer',
    ...ports,
    ...fixedPortNames({ listen }),
    ...Object.values(groups).flatMap((one) => one.ports ?? []),
  ]),
];

/** What `peers` and `each` know of `node`, as `at` reaches it. */
export function peerValues(described: Described, at: At, node: string): Values {
  const { host, port } = at.peers[node] ?? at.peer(node);
  const own = { node, number: node.slice(1), host, port: String(port) };
  return valuesIn(own, (name, mayBeVariable) => {
    const [listener = ''] = name.split('.');
    if (dialledPorts(described).includes(listener))
      return addressValues(listener, at.peer(node, listener))[name];
    // Other ports have no proxy. A node passes them on to its clients, as in a redirect.
    const direct = mayBeVariable ? undefined : at.listenOf?.(node)[listener];
    return (
      optionValues(at)(name) ??
      (direct && addressValues(listener, direct)[name]) ??
      fallbackValues(at, node)(name, mayBeVariable)
    );
  });
}

function nodesIn({ of = 'all' }: NodeList, at: At): readonly string[] {
  if (of === 'all') return at.nodes;
  if (of === 'potential') return at.groups[of] ?? at.potentialNodes ?? at.nodes;
  if (of === 'others') return at.nodes.filter((node) => node !== at.node);
  return of === 'self' ? [at.node] : (at.groups[of] ?? []);
}

/** `{first.client}`: where the first member listens, other than a node that is joining. */
const firstValues =
  (at: At): Values =>
  (name) => {
    const [scope, port = ''] = name.split('.');
    if (scope !== 'first') return undefined;
    const first = at.nodes.find((node) => !at.joins || node !== at.node) ?? at.node;
    const address = at.listenOf?.(first)[port];
    return address && addressValues(`first.${port}`, address)[name];
  };

export function nodeValues(described: Described, at: At): Values {
  // Most status requests have no placeholder.
  let values: Values | undefined;
  return (name, mayBeVariable) => {
    values ??= allNodeValues(described, at);
    return values(name, mayBeVariable);
  };
}

function allNodeValues(described: Described, at: At): Values {
  const { lists = {}, server } = described;
  const { node, number, container, dir, group, from, listen, home = '.' } = at;
  const own = Object.assign(
    { node, number: String(number), container, dir },
    server === undefined ? {} : { server: at.server },
    ...Object.entries(listen).map(([name, address]) => addressValues(name, address)),
  ) as Table;
  const listed: Values = (name) => {
    const list = Object.hasOwn(lists, name) ? lists[name] : undefined;
    if (list === undefined) return undefined;
    const each = nodesIn(list, at).map((one) => filled(list.each, peerValues(described, at, one)));
    return each.join(list.join ?? ',');
  };
  // Options may be called `group`, `from` or `home`, as they could before these placeholders
  // existed.
  return valuesIn(
    own,
    (name, mayBeVariable) =>
      listed(name) ??
      optionValues(at)(name) ??
      valuesIn({ group, from, home }, firstValues(at))(name) ??
      fallbackValues(at, node)(name, mayBeVariable),
  );
}

export const commandWords = (command: Command): readonly string[] =>
  typeof command === 'string' ? wordsOf(command) : command.map(String);

/** The command's words for this node. A value with spaces stays one word. */
export function commandFor(
  command: Command,
  described: Described,
  at: At,
  more: Table = {},
): readonly string[] {
  const values = valuesIn(more, nodeValues(described, at));
  return commandWords(command).flatMap((word) => {
    if (word !== '{peers}') return [filled(word, values)];
    return Object.keys(at.peers).flatMap((node) =>
      wordsOf(described.peers ?? '').map((one) => filled(one, peerValues(described, at, node))),
    );
  });
}

/**
 * A node's command, with the words for its first start. Those of `bootstrap`, `join` or `whenAdded`
 * replace `{join}`, or else come last.
 */
export function startCommand(
  command: Command,
  firstStart: Command,
  described: Described,
  at: At,
): readonly string[] {
  const { bootstrap = [], join, whenAdded } = described;
  const isFirst = !at.joins && at.node === at.nodes[0];
  const once = (words: Command = []): readonly string[] =>
    at.hasStarted ? [] : commandWords(words);
  const role = at.joins && whenAdded ? commandWords(whenAdded) : once(isFirst ? bootstrap : join);
  const words = [...commandWords(command), ...once(firstStart)];
  const slot =
    (described.bootstrap ?? join ?? whenAdded) === undefined ? -1 : words.indexOf('{join}');
  return commandFor(
    slot < 0 ? [...words, ...role] : words.toSpliced(slot, 1, ...role),
    described,
    at,
  );
}
