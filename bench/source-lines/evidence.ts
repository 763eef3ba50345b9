/** Hunts a project in this process, and returns the evidence that the terminal shows. */

import { globSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import { runCommandLine } from '#src/cli/command-line';
import { SharedWorker } from '#src/run/programs/shared-worker';

const worker = new SharedWorker();

/** A mutant may flood its cluster. */
const timeLimitMs = 120_000;

async function resultOf(args: readonly string[], cwd: string): Promise<unknown> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough().resume()];
  const signal = AbortSignal.timeout(timeLimitMs);
  await runCommandLine([...args, '--workers=1', '--json'], { cwd, stdout, stderr, signal, worker });
  return JSON.parse(await text(stdout.end()));
}

/** Empty if no test has failed. */
export async function huntedEvidence(project: string, runs: number): Promise<readonly string[]> {
  const args = ['hunt', `--runs=${runs}`, '--seed=1', '--out=hunt'];
  const { failures } = (await resultOf(args, project)) as Partial<HuntResult>;
  return failures?.[0]?.evidence ?? [];
}

/** Explains the repro of an earlier hunt with today's rules. */
export async function replayedEvidence(project: string): Promise<readonly string[]> {
  const [repro] = globSync(join('hunt', '*.repro.json'), { cwd: project });
  if (repro === undefined) return [];
  const result = await resultOf(['replay', repro, '--out=replay'], project);
  return Object(result).repros?.[0]?.evidence ?? [];
}
