/** Most of a short command's CPU time is the start of its process. */

import { mock } from 'node:test';
import { runCommandLine } from '#src/cli/command-line';

/**
 * Runs `dissent` in this process, so no other test may run meanwhile. Not for tests of signals or
 * the environment, nor for `--dry-run` and `--skip-build`, which last as long as the process.
 */
export async function dissentInProcess(args: readonly string[]) {
  const output = { stdout: '', stderr: '', all: '' };
  const writes = (['stdout', 'stderr'] as const).map((name) =>
    mock.method(process[name], 'write', (text: string) => {
      output[name] += text;
      output.all += text;
      return true;
    }),
  );
  const { argv } = process;
  process.argv = [...argv.slice(0, 2), ...args];
  try {
    await runCommandLine();
    return { ...output, exitCode: process.exitCode ?? 0 };
  } finally {
    process.argv = argv;
    process.exitCode = undefined;
    for (const write of writes) write.mock.restore();
  }
}
