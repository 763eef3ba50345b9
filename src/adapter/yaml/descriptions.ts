/** Finds the description of an adapter's field by its path, for the JSON Schema. */

import { fieldTexts } from './field-texts.ts';
import { clientOperationNames, nodeOperations } from './schema.ts';

const probe = ['Status requests', 'Conditions', 'Requests'];
const request = ['Requests', 'Responses'];

/**
 * By parent field: the sections of `fieldTexts` that describe its fields. Any other parent is a
 * rule.
 */
const sectionsOf: Readonly<Record<string, readonly string[]>> = {
  '': ['System', 'Nodes'],
  groups: ['Groups', 'Nodes'],
  stepped: ['Stepped'],
  maelstrom: ['Maelstrom'],
  server: ['Server'],
  hunt: ['Hunts'],
  go: ['Go servers'],
  flags: ['Flags'],
  defaults: ['Defaults'],
  lists: ['Lists'],
  client: ['Client', 'Responses'],
  form: ['Steps', ...probe],
  ...Object.fromEntries(
    [...nodeOperations, 'maintenance'].map((name) => [name, ['Operations', 'Steps', ...probe]]),
  ),
  members: ['Members', 'Steps', ...probe],
  ready: probe,
  joined: probe,
  leads: probe,
  needsRestart: probe,
  ifMissing: request,
};

/** The reference page has no row for these fields, because other pages explain them. */
const others: Readonly<Record<string, string>> = {
  'client.program': 'The command of a client that reads operations from stdin.',
  'client.operations': 'The key-value operations that the program supports.',
  'client.workloads': 'The workloads whose operations the program executes itself.',
  'leader.field': 'The path to the field of a JSON response that names the leader.',
  'leader.header': 'The header that names the leader.',
  'events.preset': "The patterns for a library's own log.",
  'events.messages':
    'The messages of Raft or Paxos. If omitted, simulated hunts infer them; `none` prevents that.',
  'events.optional': 'The keys of patterns that may match no line of a test.',
  'apply.ordered': 'False if a process may apply a lower index after a higher one.',
  'logs.files': "A node's log files, such as '{dir}/server.log'.",
  'logs.fatal': 'Regular expressions of further lines that fail a test.',
  'logs.ignore': 'Regular expressions that exempt a fatal line.',
  'events.unique': 'Custom invariants by name: a `key` has one `value`.',
  'events.monotonic': 'Custom invariants by name: a `value` never decreases.',
  pattern: 'A regular expression whose groups capture the values.',
  durable: 'Whether the line is printed only when its content is durable.',
  per: 'Whose lines are compared.',
};

/** Without links, and without the signature that the field has in code. */
const plain = (cell: string): string =>
  cell
    .replace(/\[([^[\]]+)\]\([^)]+\)/g, '$1')
    .replace(/^`\([^`]*\)` (?:returns )?(.)/, (_, first: string) => first.toUpperCase());

export function fieldDescriptions(): (path: readonly string[]) => string | undefined {
  const rows = new Map<string, string>();
  for (const [section, texts] of Object.entries(fieldTexts))
    for (const [names, text] of Object.entries(texts))
      for (const name of names.split(', ')) rows.set(`${section}.${name}`, plain(text));
  return (path) => {
    const [parent = '', name = ''] = ['', ...path].slice(-2);
    const isRequest = path[0] === 'client' && clientOperationNames.some((one) => one === parent);
    const [row] = (isRequest ? request : (sectionsOf[parent] ?? ['Conditions'])).flatMap(
      (one) => rows.get(`${one}.${name}`) ?? [],
    );
    return others[`${parent}.${name}`] ?? row ?? others[name];
  };
}
