/** Runs an adapter's `build` command, so that no test runs a stale program. */

import { dirname, resolve } from 'node:path';
import { BadInput, Interrupted } from '#packages/core/errors';
import { shellWord } from '#packages/core/shell-word';
import { plainLines } from '#reports/kit/text';
import type { System } from './system.ts';

export class BuildFailure extends BadInput {}

/** By the adapter's absolute path. A failure is remembered too. */
const builds = new Map<string, Promise<void>>();
let isSkipping = false;

/** For the rest of this thread. A worker calls it, because its parent has built already. */
export function skipBuilds(): void {
  isSkipping = true;
}

export function forgetBuild(file: string): void {
  builds.delete(resolve(file));
}

async function run(line: string, file: string): Promise<void> {
  const { execa } = await import('execa');
  process.stderr.write(`Building: ${plainLines(line)}\n`);
  // The build has its own process group, so that stopping it also stops the compilers.
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  using listeners = new DisposableStack();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, stop);
    listeners.defer(() => process.off(signal, stop));
  }
  // -e: a script ends at a failed command. Stdout is reserved for `--json`.
  const { failed, exitCode, signal, code } = await execa('/bin/sh', ['-ec', line], {
    cwd: dirname(file),
    stdio: ['ignore', 2, 2],
    cancelSignal: stopped.signal,
    killDescendants: true,
    reject: false,
  });
  if (stopped.signal.aborted) throw new Interrupted('interrupted during the build');
  if (!failed) return;
  const how = signal ?? code ?? `exit code ${exitCode}`;
  throw new BuildFailure(
    `${file}: the build failed with ${how}, so no test was run: ${line}\nnext: fix the error above or the adapter's \`build\`; --skip-build tests an existing program`,
  );
}

/** The build's output goes to stderr. Rejects with BuildFailure or Interrupted. */
export async function buildOnce({ build }: System, file: string): Promise<void> {
  if (build === undefined || isSkipping) return;
  const line =
    typeof build === 'string' ? build.trim() : build.map(String).map(shellWord).join(' ');
  const building = builds.get(resolve(file)) ?? run(line, file);
  builds.set(resolve(file), building);
  await building;
}
