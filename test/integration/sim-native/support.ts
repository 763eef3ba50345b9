/** Compiles C programs, and runs commands on Linux and in simulation. */

import { chmodSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { executableIn } from '#packages/core/executable';
import { skip } from '#test/support/skip';

export function needCompiler(context: Mocha.Context): void {
  if (process.platform !== 'linux' || process.arch !== 'x64') skip(context, 'needs x86-64 Linux');
  if (!executableIn(process.env['PATH'] ?? '', 'gcc')) skip(context, 'gcc is not installed');
}

/** Open to the unprivileged user of `runOnLinux`. */
export function sharedDirectory() {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'dissent-native-'));
  chmodSync(directory.path, 0o777);
  return directory;
}

/** `source` is relative to this directory. Returns the executable. */
export async function compile(source: string, directory: string, ...flags: string[]) {
  const file = join(directory, basename(source, '.c'));
  await execa('gcc', ['-w', '-pthread', '-o', file, join(import.meta.dirname, source), ...flags]);
  return file;
}

/** In an empty directory, and unprivileged, as a simulated node is. */
export async function runOnLinux([file, ...args]: readonly string[]) {
  using directory = sharedDirectory();
  const { stdout, stderr, exitCode } = await execa(file, args, {
    ...(process.getuid() === 0 && { uid: 65_534, gid: 65_534 }),
    cwd: directory.path,
    env: { PATH: '/usr/bin:/bin' },
    extendEnv: false,
    input: '',
    // Only ends a program that hangs, before Mocha abandons it.
    timeout: 540_000,
    reject: false,
    stripFinalNewline: false,
  });
  return { stdout, stderr, code: exitCode };
}

/**
 * A case has `words`, and optionally `seed`, `cwd`, `env`, `coversLines`, disk `troubles`, a
 * `fault`, further commands (`beside`, `afterKill`, `afterPowerLoss`) and fields of the
 * environment. A result has `stdout`, `stderr` and `diskEvents`, and either `code`, `endMs`,
 * `writtenBytes`, `hash` and `hostFiles`, or a `refusal`. `wrapper` is a program that starts the
 * simulator.
 */
export async function simulate(cases: readonly object[], env = {}, wrapper?: string) {
  const args = ['--no-warnings', join(import.meta.dirname, 'run-main.ts'), JSON.stringify(cases)];
  const [file, ...rest] = [...(wrapper ? [wrapper] : []), process.execPath, ...args];
  return JSON.parse((await execa(file, rest, { env })).stdout);
}
