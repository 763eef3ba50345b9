/** Generates the body of `docs/options.md` from the schemas that validate the options. */

import { z } from 'zod';
import { modelledOptions } from '#src/sim/modelled';
import { simOptionsSchema } from '#src/sim/test-options';
import { adapterOf, type SystemKind, systems } from '#src/systems/index';
import { workloads } from '#workloads/index';
import { code, table } from './markdown.ts';

type Schema = z.core.JSONSchema.JSONSchema;
type Row = readonly [name: string, values: string, usual: string, description: string];

function valuesOf(schema: Schema): string {
  const { type, minimum, maximum, exclusiveMinimum, exclusiveMaximum } = schema;
  if (schema.enum !== undefined) return schema.enum.map((one) => code(String(one))).join(', ');
  if (schema.anyOf !== undefined) return schema.anyOf.map(valuesOf).join(' or ');
  if (schema.const !== undefined) return code(String(schema.const));
  if (type === 'object' && schema.properties !== undefined)
    return code(`{${Object.keys(schema.properties ?? {}).join(', ')}}`);
  const bounds = [
    minimum === undefined || minimum === Number.MIN_SAFE_INTEGER ? '' : `≥ ${minimum}`,
    exclusiveMinimum === undefined ? '' : `> ${exclusiveMinimum}`,
    maximum === undefined || maximum === Number.MAX_SAFE_INTEGER ? '' : `≤ ${maximum}`,
    exclusiveMaximum === undefined ? '' : `< ${exclusiveMaximum}`,
  ].filter(Boolean);
  return `${String(type ?? '')} ${bounds.join(', ')}`;
}

/** An object without a description is a group of options, which get dotted names. */
const rowsIn = ({ properties = {} }: Schema, prefix: string): Row[] =>
  Object.entries(properties as Record<string, Schema>).flatMap(([name, one]): Row[] => {
    if (one.type === 'object' && one.description === undefined) return rowsIn(one, `${name}.`);
    const usual = one.default === undefined ? '' : code(JSON.stringify(one.default));
    return [[code(`${prefix}${name}`), valuesOf(one), usual, one.description ?? '']];
  });

export const rowsOf = (schema: z.ZodType): Row[] =>
  rowsIn(z.toJSONSchema(schema, { unrepresentable: 'any', io: 'input' }), '');

/**
 * Adapters declare options as plain defaults, without descriptions. Their flags describe the
 * others.
 */
const commonOptions: Readonly<Record<string, string>> = {
  '`binary`': 'the path of the server; found automatically if empty',
  '`electionTimeoutMs`': 'the election timeout of the server',
  '`heartbeatMs`': 'the heartbeat interval of the server',
  '`preVote`': 'runs a pre-vote before each election',
  '`snapshotCount`': 'log entries between snapshots',
  '`compactionMs`': 'how long old revisions are kept; 0 keeps them all',
  '`leaseSeconds`': 'how long a disconnected client keeps its locks',
  '`assertions`': 'turns on the internal assertions of the server',
  '`watchesPerStream`': 'watches that share each stream',
  '`binlog`': 'enables the binary log, with sync_binlog=1',
};

const head = ['Option', 'Values', 'Default', 'Description'];

/** One row for each distinct option, with the workloads that have it. */
function workloadTable(kinds: Iterable<{ name: string; options: z.ZodType }>): string {
  const all = [...kinds].flatMap(({ name, options }) =>
    rowsOf(options).map((row) => ({ name, row })),
  );
  const meanings = Map.groupBy(all, ({ row }) => row.toSpliced(2, 1).join());
  const rows = [...meanings.values()].flatMap((same) => {
    const byDefault = [...Map.groupBy(same, ({ row }) => row[2])].map(([usual, some]) =>
      [usual, some.map(({ name }) => name).join(', ')].filter(Boolean).join(': '),
    );
    return same.slice(0, 1).map(({ row }) => [...row.toSpliced(2, 1), byDefault.join('; ')]);
  });
  return table(
    [...head.toSpliced(2, 1), 'Workloads, by default value'],
    rows.toSorted(([a = ''], [b = '']) => a.localeCompare(b, 'en')),
  );
}

const systemRows = ({ options, flags }: SystemKind): Row[] =>
  rowsOf(options).map(([name, values, usual, description]) => {
    const flag = flags.find(({ takes, sets }) => code(takes ?? Object.keys(sets).join()) === name);
    return [name, values, usual, description || (commonOptions[name] ?? flag?.description ?? '')];
  });

/** The options that all these systems have come first, under `title`. */
function familySections(title: string, family: readonly SystemKind[]): string[] {
  const lists = family.map(systemRows);
  const isShared = (row: Row): boolean =>
    lists.every((list) => list.some((other) => other.join() === row.join()));
  const section = (name: string, rows: readonly Row[] = []): string[] =>
    rows.length === 0 ? [] : [`### ${name}`, table(head, rows)];
  return [
    ...section(title, lists[0]?.filter(isShared)),
    ...family.flatMap(({ name }, i) =>
      section(
        name,
        lists[i]?.filter((row) => !isShared(row)),
      ),
    ),
  ];
}

function systemSections(): string[] {
  const families = Map.groupBy(systems.values(), ({ name, algorithm }) => {
    if (algorithm !== undefined) return 'All built-in algorithms';
    return adapterOf(name) === undefined ? name : 'All shipped servers';
  });
  return [...families].flatMap(([title, family]) => familySections(title, family));
}

function simulatorsOf([name]: Row): string {
  const all = Object.entries(modelledOptions);
  const modelling = all.filter(([, models]) =>
    models.some((one) => name === code(one) || name.startsWith(`\`${one}.`)),
  );
  if (modelling.length === all.length) return 'all';
  const kinds = modelling.map(([kind]) => kind);
  // An async node is a stepped node too.
  return kinds.filter((kind) => kind !== 'async Go' || !kinds.includes('stepped nodes')).join(', ');
}

export const optionsReference = (): string =>
  [
    '## Systems',
    ...systemSections(),
    '## Workloads',
    workloadTable(workloads.values()),
    ...[...systems.values()].flatMap(({ name, ownWorkloads }) =>
      ownWorkloads === undefined
        ? []
        : [`### Workloads of ${name}`, workloadTable(ownWorkloads.values())],
    ),
    '## Simulator',
    'A dotted name is a nested object: `--sim-options \'{"network": {"loss": 0.01}}\'`.',
    'A hunt keeps the options that you name, and still generates the others of their group.',
    'An option that does not apply to the system draws a warning.',
    table(
      [...head, 'Applies to'],
      rowsOf(simOptionsSchema).map((row) => [...row, simulatorsOf(row)]),
    ),
  ].join('\n\n');
