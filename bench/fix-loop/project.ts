/** A project that has installed a package of Dissent, as the README describes. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { descendantsCpuSeconds } from '../tree-cpu.ts';

export interface Measured {
  readonly output: string;
  readonly exitCode: number | null;
  readonly cpuSeconds: number;
  /** The CPU time until the output first matched; undefined if it never did. */
  secondsUntil(pattern: RegExp): number | undefined;
}

export function install(tarball: string, folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  const flags = ['--no-audit', '--no-fund', '--prefer-offline'];
  execFileSync('npm', ['install', ...flags, resolve(tarball)], { cwd: folder, stdio: 'ignore' });
  for (const file of ['dissent.yaml', 'raft.ts'])
    cpSync(
      join(folder, 'node_modules/dissent/examples/libraries/typescript', file),
      join(folder, file),
    );
}

/**
 * Runs Node in the project, and interrupts it once its output matches `stopsAt`. No other command
 * may run meanwhile, because its time would count.
 */
export async function runNode(
  cwd: string,
  args: readonly string[],
  stopsAt?: RegExp,
): Promise<Measured> {
  const before = descendantsCpuSeconds();
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const reads: { readonly output: string; readonly cpuSeconds: number }[] = [];
  // A command does not wait for the processes that it kills last, so they count only while alive.
  let cpuSeconds = 0;
  const sample = (): void => {
    cpuSeconds = Math.max(cpuSeconds, descendantsCpuSeconds() - before);
  };
  using _ = setInterval(sample, 100);
  const read = (text: string): void => {
    sample();
    output += text;
    reads.push({ output, cpuSeconds });
    if (!child.killed && stopsAt?.test(output)) child.kill('SIGINT');
  };
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', read);
  await once(child, 'close');
  sample();
  const secondsUntil = (pattern: RegExp) =>
    reads.find((one) => pattern.test(one.output))?.cpuSeconds;
  return { output, exitCode: child.exitCode, cpuSeconds, secondsUntil };
}

export const runDissent = (cwd: string, line: string, stopsAt?: RegExp): Promise<Measured> =>
  runNode(cwd, ['node_modules/dissent/bin/dissent.js', ...line.split(' ')], stopsAt);

export function expectExit(code: number, ran: Measured): Measured {
  if (ran.exitCode === code) return ran;
  throw new Error(`exit code ${ran.exitCode} instead of ${code}:\n${ran.output}`);
}
