/** Hunts a project in this process, and returns the evidence that the terminal shows. */

import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import { runCommandLine } from '#src/cli/command-line';
import { SharedWorker } from '#src/run/programs/shared-worker';
import { ownCpuSeconds } from '../tree-cpu.ts';

const worker = new SharedWorker();

/** A mutant that floods its cluster takes minutes to shrink and explain. */
const cpuSecondsMax = 12;

/** Empty unless a failure was explained within the budget. */
export async function huntedEvidence(cwd: string, runs: number): Promise<readonly string[]> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough().resume()];
  const [spent, limit] = [new AbortController(), ownCpuSeconds() + cpuSecondsMax];
  using _ = setInterval(() => ownCpuSeconds() > limit && spent.abort(), 500);
  const { signal } = spent;
  const flags = [`--runs=${runs}`, '--seed=1', '--workers=1', '--out=hunt'];
  // A stall of the default length would exceed the budget.
  flags.push('--recovery-timeout=8000');
  await runCommandLine(['hunt', ...flags, '--json'], { cwd, stdout, stderr, signal, worker });
  const { failures }: Partial<HuntResult> = JSON.parse(await text(stdout.end()));
  return failures?.[0]?.evidence ?? [];
}
