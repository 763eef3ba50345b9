/** `dissent init` for a single-decree Paxos that has its own sockets. */

import { writeFileSync } from 'node:fs';
import { printLine } from '#packages/core/invocation';
import { withPages } from '../batch/example-file.ts';
import type { Project } from './draft/inspect.ts';
import { example } from './draft/starter-files.ts';
import { checkCommand, refuseToReplace } from './init-files.ts';

/** An adapter in YAML has no `decide`. */
const file = 'adapter.mjs';

export function writeSingleDecree({ server, objection }: Project, name: string): void {
  refuseToReplace(file, 'edit it, or remove it for a new draft');
  const { source, words, build, go, env } = server;
  const isUsable = source !== undefined && objection === undefined;
  const fields = Object.entries({ name, ...(isUsable && { build, go, env }) })
    .filter(([, value]) => value !== undefined)
    .map(([field, value]) => `${field}: ${JSON.stringify(value)},`);
  const program = (isUsable ? words : ['./server']).map((word) => JSON.stringify(word));
  const text = example('starters/single-decree/adapter.mjs')
    .replace("name: 'mine',", () => fields.join('\n  '))
    .replace("'./server'", () => program.join(', '));
  writeFileSync(file, text);
  printLine(`wrote ${file}`);
  if (!isUsable)
    printLine(
      withPages('note: it needs a small server around the library, as in docs/single-decree.md'),
    );
  printLine(`next: edit the lines marked TODO in ${file}, then run: ${checkCommand(file)}`);
}
