/** A stepped module as an ordinary program: `module-main.ts FILE`. It exits when stdin closes. */

import { writeSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { createInterface } from 'node:readline';
import { ContractError, problemField } from './contract-error.ts';
import { lineHandlerOf } from './module.ts';
import { importModule } from './module-loader.ts';

const respond = process.stdout.write.bind(process.stdout);
process.stdout.write = process.stderr.write.bind(process.stderr);

process.on('uncaughtException', (error) => {
  if (error instanceof ContractError)
    writeSync(1, `${JSON.stringify({ [problemField]: error.parts })}\n`);
  else writeSync(2, `${String(Object(error).stack ?? error)}\n`);
  process.exit(1);
});

const handle = lineHandlerOf(await importModule(process.argv[2] ?? ''), true);
// The cache is otherwise written at exit, and this process is killed.
flushCompileCache();
for await (const line of createInterface({ input: process.stdin })) respond(await handle(line));
process.exit(0);
