/**
 * Runs a stepped module as an ordinary program: `module-main.ts FILE`. The process writes the
 * effects to descriptor 3, and exits when stdin closes.
 */

import fs from 'node:fs';
import { flushCompileCache } from 'node:module';
import { createInterface } from 'node:readline';
import { traceVariable } from '../../system-kind/source-trace.ts';
import { ContractError, problemField } from './contract-error.ts';
import { lineHandlerOf, type Step, stepOf, withSeededRandom } from './module.ts';
import { importModule, withoutHooks } from './module-loader.ts';
import { outputMark } from './output-marks.ts';

// The original functions are saved here, because the async glue replaces those of `node:fs`.
const { writeFileSync, writeSync } = fs;
const respond = (line: string): void => writeFileSync(3, line);
const print = process.stderr.write.bind(process.stderr);

/** The node whose inputs the module is handling. */
let current = 'any node';
/**
 * Whether the current node's output mark has been printed. A node that prints nothing needs no
 * mark, which saves a write.
 */
let isMarked = false;
let explorer: typeof import('./explorer/in-module.ts') | undefined;

function onTurn(node: string): void {
  // Output that bypasses the streams must not be attributed to the previous node.
  if (isMarked) print(outputMark('any node'));
  [current, isMarked] = [node, false];
}

for (const stream of [process.stdout, process.stderr]) {
  stream.write = (...args: unknown[]): boolean => {
    if (explorer?.capture(String(args[0]))) return true;
    if (!isMarked) print(outputMark(current));
    isMarked = true;
    return Reflect.apply(print, undefined, args);
  };
}

// Signal handlers are ignored: no node gets a signal, and a handler would keep each crashed
// incarnation in memory.
for (const name of ['on', 'addListener', 'prependListener'] as const) {
  const add = process[name].bind(process);
  process[name] = (event: string | symbol, listener: unknown) =>
    String(event).startsWith('SIG') ? process : Reflect.apply(add, undefined, [event, listener]);
}

process.on('uncaughtException', (error) => {
  if (error instanceof ContractError)
    respond(`${JSON.stringify({ [problemField]: error.parts })}\n`);
  else writeSync(2, `${String(Object(error).stack ?? error)}\n`);
  process.exit(1);
});

async function load(file: string): Promise<unknown> {
  if (process.env[traceVariable] === undefined) return importModule(file);
  const { ModuleTracer } = await import('./trace/module/tracer.ts');
  const tracer = new ModuleTracer(globalThis);
  return {
    default: tracer.traced(stepOf(await importModule(file, tracer.instrument.bind(tracer)))),
  };
}

const loaded = await load(process.argv[2] ?? '');
const handle = lineHandlerOf(loaded, true, onTurn);

/**
 * Runs a batch of a search's episodes in this process. It prefers `step.sync`, the path without
 * promises that Dissent's glue offers.
 */
async function search(line: string): Promise<void> {
  if (explorer === undefined) {
    explorer = await withoutHooks(() => import('./explorer/in-module.ts'));
    flushCompileCache();
  }
  const step: Step & { readonly sync?: Step } = stepOf(loaded);
  const module = { step: withSeededRandom(step.sync ?? step), copiesPayloads: 'sync' in step };
  for await (const result of explorer.runBatch(module, JSON.parse(line)))
    respond(`[${JSON.stringify(result)}]\n`);
}

// The compile cache is otherwise written at exit, but this process is usually killed.
flushCompileCache();
for await (const line of createInterface({ input: process.stdin }))
  if (line.startsWith('{')) await search(line);
  else respond(await handle(line));
process.exit(0);
