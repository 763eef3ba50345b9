/** `client: { program: … }` in a YAML adapter. */

import type { ClientProgram } from '../system.ts';
import { filled } from '../template.ts';
import { commandWords, optionValues, valuesIn } from './placeholders.ts';
import type { DescribedProgram } from './schema.ts';

export const programNames = [
  'host',
  'port',
  'node',
  'number',
  'addresses',
  'workload',
  'prefix',
] as const;

export const clientProgramOf = ({ program, ...declared }: DescribedProgram): ClientProgram => ({
  ...declared,
  command({ host, port }, at, run) {
    const all = at.nodes.map((node) => run.address(node));
    const table: Record<(typeof programNames)[number], string> = {
      host,
      port: String(port),
      node: at.node,
      number: String(at.number),
      addresses: all.map((one) => `${one.host}:${one.port}`).join(','),
      workload: run.workload,
      prefix: run.prefix,
    };
    return commandWords(program).map((word) => filled(word, valuesIn(table, optionValues(at))));
  },
});
