/** Generates `docs/api.md` from the exports of each entry point. */

import { readFileSync } from 'node:fs';
import { type Symbol as Export, SymbolFlags } from 'typescript/sync';
import { code, table } from './markdown.ts';
import { commentOf, exportsOf, project, usageOf } from './project.ts';

/** By subpath, in the order of the page. */
const purposes: Readonly<Record<string, string>> = {
  '.': 'Runs tests, comparisons and campaigns, and checks history files.',
  './system': 'Defines [adapters](adapter-reference.md) and their [clients](clients.md).',
  './node': 'Is the [glue](sdk-typescript.md) of a stepped node.',
  './async-node':
    'Is the [glue](sdk-typescript.md#async-nodes) of a library with promises and timers.',
  './workloads': 'Holds the shipped workloads and registers [custom ones](write-a-workload.md).',
  './generator': [
    "Composes the operations of a [workload](write-a-workload.md), with Jepsen's names. A generator is an immutable value.",
    'Every combinator accepts a `Source`: a generator, an operation `{ f, key?, value? }` (emitted once), a function (called for each',
    'operation) or an array of sources. Durations are in milliseconds.',
  ].join('\n'),
  './checkers': 'Holds the shipped checkers and the types of [custom ones](write-a-checker.md).',
  './nemesis': 'Holds the shipped faults and registers [custom ones](write-a-fault.md).',
  './history': 'Reads, validates and writes [histories](histories.md).',
  './sql':
    'Provides [SQL clients](sql.md#adapters-for-compatible-databases) for adapters of PostgreSQL- and MySQL-compatible databases.',
  './sim':
    'Runs [deterministic simulations](algorithms.md#simulate-the-built-in-algorithms) and [randomized tests](hunt.md).',
  './state-machine': 'Replicates a [custom state machine](state-machine.md).',
};

interface Described {
  readonly name: string;
  readonly isValue: boolean;
  readonly usage: string;
  readonly text: string;
}

function describe(exported: Export): Described {
  const { name, flags } = exported;
  const symbol =
    flags & SymbolFlags.Alias ? project().checker.getAliasedSymbol(exported) : exported;
  return {
    name,
    isValue: (symbol.flags & SymbolFlags.Value) !== 0,
    usage: usageOf(symbol, name),
    text: name === 'z' ? 'The zod instance that validates options.' : commentOf(symbol),
  };
}

function section(subpath: string, file: string): string {
  const all = exportsOf(file)
    .map(describe)
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
  // The shipped workloads, faults and models are plain objects, which their own pages describe.
  const kindOf = ({ name, isValue, usage, text }: Described): string => {
    if (!isValue) return 'Types';
    return usage === name && (text === '' || name.endsWith('Kind')) ? 'Objects' : 'rows';
  };
  const kinds = Map.groupBy(all, kindOf);
  const values = kinds.get('rows') ?? [];
  const lists = ['Objects', 'Types'].flatMap((kind) => {
    const names = kinds.get(kind)?.map(({ name }) => code(name));
    return names === undefined ? [] : [`${kind}: ${names.join(', ')}.`];
  });
  return [
    `## dissent${subpath.slice(1)}`,
    purposes[subpath],
    table(
      ['Export', 'Description'],
      values.map(({ usage, text }) => [code(usage), text]),
    ),
    ...lists,
  ].join('\n\n');
}

export function apiReference(): string {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    exports: Record<string, string>;
  };
  const missing = Object.keys(exports).filter((one) => !one.endsWith('.json') && !purposes[one]);
  if (missing.length > 0) throw new Error(`describe the entry points ${missing.join(', ')}`);
  return Object.keys(purposes)
    .map((subpath) => section(subpath, exports[subpath] ?? ''))
    .join('\n\n');
}
