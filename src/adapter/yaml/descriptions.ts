/** The descriptions of an adapter's fields. They come from its reference page, so the two agree. */

import { readFileSync } from 'node:fs';
import { clientOperationNames, nodeOperations } from './schema.ts';

const probe = ['Status requests', 'Conditions', 'Requests'];
const request = ['Requests', 'Responses'];

/** By parent field: the sections whose tables describe its fields. Any other parent is a rule. */
const sectionsOf: Readonly<Record<string, readonly string[]>> = {
  '': ['System', 'Nodes'],
  groups: ['Groups', 'Nodes'],
  stepped: ['Stepped'],
  maelstrom: ['Maelstrom'],
  server: ['Server'],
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

/** The fields that have no row on that page. */
const others: Readonly<Record<string, string>> = {
  'hunt.faults':
    '[damage] if the system tolerates corrupted files. Other faults are on by default.',
  'hunt.nodes': 'The cluster sizes to choose from (default: 3 to 5).',
  'hunt.options': 'The values to choose from, by option.',
  'hunt.limits': 'Tiny values for batch, cache and segment sizes, by option.',
  'hunt.files': 'Glob patterns of the files whose corruption the server detects.',
  'hunt.coverage': 'Coverage points by name: the text that a node logs, with * for any text.',
  'hunt.sharedStart': 'Whether simulated tests share their starts (default: if one is costly).',
  'hunt.time': 'The duration of a test on a real cluster, in seconds (default 15).',
  'go.package': 'A directory such as ./cmd/kv, or import/path@version.',
  'go.runtime': 'How it is simulated: wasm or native. By default wasm, if it compiles for that.',
  'go.tags': 'Build tags.',
  'go.assertionTags': 'Further build tags, if the option `assertions` is true.',
  'go.shims': 'A directory with files to add to dependencies in simulation.',
  'go.env': 'Environment variables in simulation.',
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
  const page = new URL('docs/adapter-reference.md', import.meta.resolve('dissent/package.json'));
  const rows = new Map<string, string>();
  let section = '';
  for (const line of readFileSync(page, 'utf8').split(/\r?\n/)) {
    section = /^#+ (.*)/.exec(line)?.[1] ?? section;
    const [, names = '', cell = ''] = /^\| (`.*?) \| (?:YAML|both) \| (.*) \|$/.exec(line) ?? [];
    for (const name of names.match(/\w+/g) ?? []) rows.set(`${section}.${name}`, plain(cell));
  }
  return (path) => {
    const [parent = '', name = ''] = ['', ...path].slice(-2);
    const isRequest = path[0] === 'client' && clientOperationNames.some((one) => one === parent);
    const [row] = (isRequest ? request : (sectionsOf[parent] ?? ['Conditions'])).flatMap(
      (one) => rows.get(`${one}.${name}`) ?? [],
    );
    return others[`${parent}.${name}`] ?? row ?? others[name];
  };
}
