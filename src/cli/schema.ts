/** `dissent schema`: JSON Schemas of hand-written files, for editors. */

import type { Command } from 'commander';
import { scheduleJsonSchema } from '#nemesis/schedule/json-schema';
import { BadInput } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import { adapterJsonSchema } from '../adapter/yaml/json-schema.ts';
import { maelstromSchema } from '../adapter/yaml/maelstrom.ts';
import { steppedSchema } from '../adapter/yaml/stepped.ts';
import { loadFaultFiles } from '../run/spec/fault-files.ts';
import { newCommand } from './command.ts';

const schemas = new Map<string, () => object>([
  ['schedule', () => scheduleJsonSchema()],
  ['adapter', () => adapterJsonSchema()],
  ['stepped', () => adapterJsonSchema(steppedSchema)],
  ['maelstrom', () => adapterJsonSchema(maelstromSchema)],
]);

async function run(what: string, flags: { readonly fault?: string[] }): Promise<void> {
  const schemaOf = schemas.get(what);
  if (schemaOf === undefined)
    throw new BadInput(`no schema of "${what}"; allowed: ${[...schemas.keys()].join(', ')}`);
  await loadFaultFiles(flags.fault ?? []);
  const schema = schemaOf();
  invocation().stdout.write(`${JSON.stringify(schema, null, 2)}\n`);
}

export const schemaCommand = (): Command =>
  newCommand(
    'schema',
    'dissent schema schedule > schedule.schema.json',
    'dissent schema adapter > dissent.schema.json',
  )
    .argument('<what>', 'schedule, adapter, or stepped or maelstrom for the adapter of such a node')
    .option('--fault <file...>', 'include a custom fault; see docs/write-a-fault.md')
    .action(run);
