/**
 * Compares the simulator's speed with that of another checkout. Each side is a process of its own.
 * They take turns at the same jobs, so that a change in the machine's load affects both.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { moduleOf, subjectOf } from './checkout.ts';
import type { Done, Job } from './side.ts';

const testsPerJob = 5;

/** The tests of a hunt as the other checkout generates them: a newer checkout can run them too. */
export async function huntJobs(other: string, system: string, tests: number): Promise<Job[]> {
  const { drawTest } = await moduleOf(other, 'src/batch/hunt/strategies.ts');
  return Array.from({ length: Math.ceil(tests / testsPerJob) }, (_, job) => ({
    kind: 'hunt',
    tests: Array.from({ length: testsPerJob }, (_, i) =>
      drawTest(subjectOf(system), job * testsPerJob + i + 1),
    ),
  }));
}

export function ask<Response = Done>(side: ChildProcess, job: object): Promise<Response> {
  return new Promise((resolve, reject) => {
    const exited = (code: number | null): void => reject(new Error(`a side exited with ${code}`));
    side.once('exit', exited);
    side.once('message', (done: Response) => {
      side.off('exit', exited);
      resolve(done);
    });
    side.send(job);
  });
}

/** The cost of the jobs from this one on; from 0, that includes starting the process. */
function totalFrom(first: number, done: readonly Done[]): Done {
  return {
    virtualSeconds: done.slice(first).reduce((sum, one) => sum + one.virtualSeconds, 0),
    cpuSeconds: (done.at(-1)?.cpuSeconds ?? 0) - (done[first - 1]?.cpuSeconds ?? 0),
  };
}

const speedOf = ({ virtualSeconds, cpuSeconds }: Done): number => virtualSeconds / cpuSeconds;

const describe = ({ virtualSeconds, cpuSeconds }: Done): string =>
  `${virtualSeconds.toFixed(0)} virtual s in ${cpuSeconds.toFixed(2)} CPU s`;

/**
 * Runs the jobs on both sides. Returns a line for all of them, and one for the second half, when
 * most code is compiled.
 */
export async function compare(
  other: string,
  jobs: readonly Job[],
  ourJobs = jobs,
): Promise<readonly string[]> {
  const start = (root: string, own: readonly Job[]) => ({
    own,
    child: fork(join(import.meta.dirname, 'side.ts'), [root], { serialization: 'advanced' }),
    done: [] as Done[],
  });
  const [ours, theirs] = [
    start(join(import.meta.dirname, '..', '..'), ourJobs),
    start(other, jobs),
  ];
  try {
    for (const index of jobs.keys()) {
      const turns = index % 2 === 0 ? [ours, theirs] : [theirs, ours];
      for (const { child, own, done } of turns) done.push(await ask(child, own[index] as Job));
    }
  } finally {
    for (const { child } of [ours, theirs]) child.kill();
  }
  const line = (name: string, first: number): string => {
    const [here, there] = [totalFrom(first, ours.done), totalFrom(first, theirs.done)];
    const speedup = (speedOf(here) / speedOf(there)).toFixed(2);
    return `${name.padEnd(12)} ${speedup} times as fast (here ${describe(here)}, there ${describe(there)})`;
  };
  return [line('whole', 0), line('second half', jobs.length >> 1)];
}
