/** Tests the native simulator on this machine, with a program that needs no compiler. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { execa } from 'execa';
import { messageOf } from '#packages/core/errors';
import { isExecutable } from '#packages/core/executable';
import { epochMs } from '../../sim/runtime/kernel/start-date.ts';
import { abi } from '../../sim/runtime/native/arch/abi.ts';

export interface SelfTestCase {
  readonly words: readonly [file: string, ...args: string[]];
  readonly seed: number;
}

export interface SelfTestRun {
  readonly output: string;
  readonly traceHash: string;
}

/** `replay` is from another process. `date` uses the host's dynamic linker and libc. */
export type SelfTestRuns = Readonly<
  Record<'first' | 'replay' | 'otherSeed' | 'date', SelfTestRun | undefined>
>;

const timeoutMs = 120_000;
const sleptSeconds = 3600n;

async function simulate(cases: readonly SelfTestCase[]): Promise<SelfTestRun[]> {
  const main = fileURLToPath(import.meta.resolve('#src/run/validate/self-test-main'));
  const { stdout, stderr, failed, timedOut, signal } = await execa(
    process.execPath,
    ['--no-warnings', main, JSON.stringify(cases)],
    { reject: false, timeout: timeoutMs, killSignal: 'SIGKILL' },
  );
  if (failed)
    throw new Error(timedOut ? `no result after ${timeoutMs / 1000} s` : stderr || signal);
  return JSON.parse(stdout);
}

/** Simulates the shipped self-test program with two seeds, in a temporary folder below `parent`. */
export async function runSelfTest(parent = tmpdir()): Promise<SelfTestRuns> {
  const folder = mkdtempSync(join(parent, 'dissent-doctor-'));
  try {
    const words = [join(folder, 'self-test')] as const;
    writeFileSync(words[0], abi.shim.selfTest, { encoding: 'base64', mode: 0o755 });
    // The temporary folder may be mounted `noexec`.
    if (!isExecutable(words[0]) && parent !== homedir()) return await runSelfTest(homedir());
    const dates = existsSync('/bin/date')
      ? [{ words: ['/bin/date', '+%s'], seed: 1 } as const]
      : [];
    const [first, date] = await simulate([{ words, seed: 1 }, ...dates]);
    const [otherSeed, replay] = await simulate([2, 1].map((seed) => ({ words, seed })));
    return { first, replay, otherSeed, date };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function valuesOf(run: SelfTestRun | undefined): ReadonlyMap<string | undefined, bigint> {
  const lines = run?.output.matchAll(/^(\w+) ([0-9a-f]+)$/gm);
  return new Map(lines?.map(([, name, value]) => [name, BigInt(`0x${value}`)]));
}

/** Returns one sentence for each defect of the native simulator that these runs show. */
export function problemsIn({ first, replay, otherSeed, date }: SelfTestRuns): string[] {
  const [one, other] = [valuesOf(first), valuesOf(otherSeed)];
  const problems = {
    'a thread switch corrupts registers': one.get('corruptSteps') !== 0n,
    'the order of threads ignores the seed': one.get('order') === other.get('order'),
    'the monotonic clock is not virtual': one.get('sleptSeconds') !== sleptSeconds,
    "the CPU's counter is not virtual": one.get('counterSeconds') !== sleptSeconds,
    'the wall clock is not virtual': date !== undefined && Number(date.output) !== epochMs / 1000,
    'getrandom ignores the seed': one.get('random') === other.get('random'),
    'programs can see hardware randomness': one.get('hardwareRandom') !== 0n,
    'a replay differs from its run': !isDeepStrictEqual(first, replay),
  };
  return Object.entries(problems).flatMap(([problem, isFound]) => (isFound ? problem : []));
}

/**
 * Runs the native simulator's self-test, and returns its problems. Empty if the simulator works.
 */
export const selfTestProblems = (): Promise<string[]> =>
  runSelfTest().then(problemsIn, (error: unknown) => [
    `the self-test did not run: ${messageOf(error).split('\n')[0]}`,
  ]);
