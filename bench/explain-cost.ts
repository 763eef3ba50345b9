/**
 * The CPU time of explaining the failure of a stepped or async node: a whole `replay`, with its
 * builds, traced runs and report. The first replay warms the caches. Linux only.
 *
 *     node bench/explain-cost.ts REPRO...
 */

import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { withCpuTime } from './tree-cpu.ts';

const bin = join(import.meta.dirname, '../bin/dissent.js');
const { positionals: repros } = parseArgs({ allowPositionals: true });

async function replaySeconds(repro: string): Promise<string> {
  const { stdout, stderr, cpuSeconds } = await withCpuTime(process.execPath, [
    bin,
    'replay',
    repro,
  ]);
  if (/No source lines/.test(stdout) || !/ at \S+:\d+/.test(stdout))
    throw new Error(`${repro} was not traced:\n${stderr}${stdout}`);
  return cpuSeconds.toFixed(1);
}

if (repros.length === 0) throw new Error('name at least one repro');
const rows = await Array.fromAsync(repros, async (repro) => [
  basename(repro),
  await replaySeconds(repro),
  await replaySeconds(repro),
]);
console.log(aligned([['', 'CPU s at first', 'with warm caches'], ...rows]).join('\n'));
