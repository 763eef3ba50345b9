/**
 * Runs tests in this process, where preload.ts may have loaded a mutant, and prints their trace
 * hashes as a JSON array. `trace-hashes.ts FILE` runs the tests in the file;
 * `trace-hashes.ts FILE SYSTEM SEED COUNT` first writes those of a hunt there.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import type { TestSpec } from '#src/run/spec/spec';

const [file = '', system, first, count] = process.argv.slice(2);

if (system !== undefined) {
  const specs = Array.from({ length: Number(count) }, (_, i) =>
    drawTest({ system }, Number(first) + i),
  );
  writeFileSync(file, JSON.stringify(specs));
}
const hashes: (string | undefined)[] = [];
for (const spec of JSON.parse(readFileSync(file, 'utf8')) as TestSpec[]) {
  hashes.push((await runSimulated(spec, { by: [], hash: true })).traceHash);
}
process.stdout.write(`${JSON.stringify(hashes)}\n`);
