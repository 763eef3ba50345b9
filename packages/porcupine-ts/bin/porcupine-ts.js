#!/usr/bin/env node
// Plain JavaScript, so that an old Node can at least print the version error.
import { existsSync } from 'node:fs';

const badInput = 254;
const bug = 255;

// Node exits with 1 on an uncaught exception, which here would mean "not linearizable".
function fail(error) {
  console.error('porcupine-ts: unexpected error, this is a bug in porcupine-ts:', error);
  process.exit(bug);
}

// The package ships JavaScript. The repository has TypeScript, which needs type stripping.
const source = new URL('../src/cli/main.ts', import.meta.url);
const isSource = existsSync(source);
const oldest = 26;
if (Number(process.versions.node.split('.')[0]) < oldest) {
  console.error(`porcupine-ts needs Node ${oldest} or newer; this is ${process.version}.`);
  process.exit(badInput);
}
process.on('uncaughtException', fail);
process.on('unhandledRejection', fail);
const main = isSource ? source : new URL('../dist/src/cli/main.js', import.meta.url);
const { main: run } = await import(main.href);
process.exitCode = await run(process.argv.slice(2));
