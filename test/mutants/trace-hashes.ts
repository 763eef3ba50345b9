/**
 * Runs tests in this process, where preload.ts may have loaded a mutant, and prints their trace
 * hashes as a JSON array. `trace-hashes.ts FILE` runs the tests in the file;
 * `trace-hashes.ts FILE SYSTEM SEED COUNT` first writes those of a guided search there.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import type { TestSpec } from '#src/run/spec/spec';
import { guidedRuns } from './searches.ts';

const [file = '', system, first, count] = process.argv.slice(2);
const hashes: (string | undefined)[] = [];

if (system === undefined) {
  for (const spec of JSON.parse(readFileSync(file, 'utf8')) as TestSpec[]) {
    hashes.push((await runSimulated(spec, { by: [], hash: true })).traceHash);
  }
} else {
  const subject = { system, systemOptions: undefined, workload: undefined, nemesis: undefined };
  const specs: TestSpec[] = [];
  for await (const run of guidedRuns(subject, Number(first), { by: [], hash: true })) {
    hashes.push(run.traceHash);
    if (specs.push(run.spec) === Number(count)) break;
  }
  writeFileSync(file, JSON.stringify(specs));
}
process.stdout.write(`${JSON.stringify(hashes)}\n`);
