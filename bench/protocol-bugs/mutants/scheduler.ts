/**
 * A server's message scheduler, as a child process. It reads lines `SERVER SEED MUTANT...` and
 * responds with `HARM,TRACE,REACHED...`. Seed 0 has no faults.
 */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Server } from '../plant.ts';

export interface Trial {
  /** Empty if there was none. `runaway`: the process exceeded its CPU time or memory. */
  readonly harm: string;
  /** A hash of all messages. */
  readonly trace: string;
  /** Only without mutants: those whose switch was evaluated. */
  readonly reached: readonly string[];
}

export interface Scheduler extends Disposable {
  run(server: Server, seed: number, mutants: readonly string[]): Promise<Trial>;
}

export function startScheduler(binary: string, library: string): Scheduler {
  const start = () => {
    const { stdin, stdout } = spawn(binary, [library, '--trials=true'], {
      env: {},
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    return { stdin, lines: createInterface(stdout)[Symbol.asyncIterator]() };
  };
  let child = start();
  return {
    async run(server, seed, mutants) {
      child.stdin.write(`${[server, seed, ...mutants].join(' ')}\n`);
      const { done, value } = await child.lines.next();
      if (done) child = start();
      const [harm = '', trace = '', reached = ''] = done ? ['runaway'] : value.split(',');
      return { harm, trace, reached: reached.split(' ') };
    },
    [Symbol.dispose]: () => void child.stdin.end(),
  };
}
