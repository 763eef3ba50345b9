/** Runs an adapter's `build` command, so that no test runs a stale program. */

import { addAbortListener } from 'node:events';
import { dirname, resolve } from 'node:path';
import { perCommand } from '#packages/core/command-scope';
import { BadInput, Interrupted } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { plainLines } from '#reports/kit/text';
import type { SystemKind } from '../system-kind/system.ts';
import type { System } from './system.ts';

type Variables = SystemKind['buildVariables'];

export class BuildFailure extends BadInput {}

/** By the adapter's absolute path. A failure is remembered too. */
const builds = perCommand(() => new Map<string, Promise<void>>());
const settings = perCommand(() => ({ isSkipping: false }));

/** For the rest of this command. A worker calls it, because its parent has built already. */
export function skipBuilds(): void {
  settings().isSkipping = true;
}

export function forgetBuild(file: string): void {
  builds().delete(resolve(file));
}

async function run(line: string, file: string, variables: Variables): Promise<void> {
  const { execa } = await import('execa');
  const { stderr, signal: interruption } = invocation();
  stderr.write(`Building: ${plainLines(line)}\n`);
  const warn = (text: string): void => void stderr.write(`warning: ${plainLines(text)}\n`);
  const env = (await variables?.(warn)) ?? {};
  // The build has its own process group, so that stopping it also stops the compilers.
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  using listeners = new DisposableStack();
  if (interruption) listeners.use(addAbortListener(interruption, stop));
  for (const signal of interruption ? [] : ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, stop);
    listeners.defer(() => process.off(signal, stop));
  }
  // A compiler colours its output only on a terminal.
  const output = stderr === process.stderr ? 2 : 'pipe';
  // -e: a script ends at a failed command. Stdout is reserved for `--json`.
  const build = execa('/bin/sh', ['-ec', line], {
    cwd: dirname(file),
    env,
    stdio: ['ignore', output, output],
    cancelSignal: stopped.signal,
    killDescendants: true,
    reject: false,
  });
  for (const stream of [build.stdout, build.stderr]) stream?.pipe(stderr, { end: false });
  const { failed, exitCode, signal, code } = await build;
  if (stopped.signal.aborted) throw new Interrupted('interrupted during the build');
  if (!failed) return;
  const how = signal ?? code ?? `exit code ${exitCode}`;
  throw new BuildFailure(
    `${file}: the build failed with ${how}, so no test was run: ${line}\nnext: fix the error above or the adapter's \`build\`; --skip-build tests an existing program`,
  );
}

/** The build's output goes to stderr. Rejects with BuildFailure or Interrupted. */
export async function buildOnce(
  { build }: System,
  file: string,
  variables?: Variables,
): Promise<void> {
  if (build === undefined || settings().isSkipping) return;
  const line =
    typeof build === 'string' ? build.trim() : build.map(String).map(shellWord).join(' ');
  const building = builds().get(resolve(file)) ?? run(line, file, variables);
  builds().set(resolve(file), building);
  await building;
}
