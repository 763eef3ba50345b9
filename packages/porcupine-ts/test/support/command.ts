import { mock } from 'node:test';
import { main } from '../../src/cli/main.ts';

/** Runs `porcupine-ts` in this process, so no other test may run meanwhile. */
export async function porcupineInProcess(args: readonly string[]) {
  const output = { stdout: '', stderr: '' };
  const writes = (['stdout', 'stderr'] as const).map((name) =>
    mock.method(process[name], 'write', (text: string) => {
      output[name] += text;
      return true;
    }),
  );
  try {
    const exitCode = await main(args);
    return { ...output, exitCode };
  } finally {
    for (const write of writes) write.mock.restore();
  }
}
