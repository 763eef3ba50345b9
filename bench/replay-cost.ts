/**
 * How many executions a failing replay costs beyond start-up, with its report.
 *
 *     npm run bench -- replay-cost SHORT.repro.json LONG.repro.json
 *
 * Both repros must be of one program, and still fail. Each is replayed, and simulated and checked
 * once, in new processes. Start-up cancels out in the difference between the two.
 */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadRepro } from '#src/batch/hunt/repro/load-repro';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { median } from './porcupine/compare.ts';
import { withCpuTime } from './tree-cpu.ts';

const rounds = 3;
const [short, long] = process.argv.slice(2);
if (short === undefined || long === undefined) throw new Error('name a short and a long repro');

async function cpuSecondsOf(args: readonly string[]): Promise<number> {
  const { cpuSeconds, stdout, stderr } = await withCpuTime(process.execPath, args);
  if (/^(failed$|Same outcome,)/m.test(stdout)) return cpuSeconds;
  throw new Error(`the repro did not fail: ${stdout}${stderr}`);
}

if (short === '--execute') {
  console.log((await runSimulated((await loadRepro(long, {})).spec)).verdict.kind);
} else {
  using out = mkdtempDisposableSync(join(tmpdir(), 'dissent-bench-'));
  const extra = async (...args: string[]): Promise<number> =>
    (await cpuSecondsOf([...args, long])) - (await cpuSecondsOf([...args, short]));
  const dissent = join(import.meta.dirname, '..', 'bin', 'dissent.js');
  const ratios: number[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    const execution = await extra(import.meta.filename, '--execute');
    const replay = await extra(dissent, 'replay', `--out=${out.path}`);
    console.log(`execution ${execution.toFixed(1)} CPU s, replay ${replay.toFixed(1)} CPU s`);
    ratios.push(replay / execution);
  }
  console.log(`a replay costs ${median(ratios).toFixed(2)} executions (median of ${rounds})`);
}
