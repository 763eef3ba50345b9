/**
 * Simulates each `SelfTestCase` of a JSON argument, and prints the runs as JSON. It is a process of
 * its own because the runtime replaces its globals.
 */

import { messageOf } from '#packages/core/errors';
import { environmentSchema } from '../../sim/options.ts';
import { installRuntime } from '../../sim/runtime/install.ts';
import { startNative } from '../../sim/runtime/native/start.ts';
import type { SelfTestCase, SelfTestRun } from './self-test.ts';

const host = process;

function fail(error: unknown): never {
  host.stderr.write(messageOf(error));
  return host.exit(1);
}

const runSimulation = installRuntime(fail);
const environment = environmentSchema.parse({ goroutines: { yields: 0.5 } });

const simulate = ({ words, seed }: SelfTestCase): Promise<SelfTestRun> =>
  runSimulation({ seed, environment, limitMs: 7_200_000 }, async (simulation) => {
    const program = simulation.spawn(simulation.addMachine('n1'));
    let output = '';
    program.cwd = '/';
    program.onOutput = (_, text) => {
      output += text;
    };
    startNative(program, { file: words[0], args: words, env: {}, delayMs: 1, hasInput: false });
    const code = await new Promise<number>((resolve) => {
      program.onExit = (exit) => simulation.harness.at(0, () => resolve(exit.code));
    });
    if (code !== 0) throw new Error(`${words[0]} exited with ${code}: ${output}`);
    return { output, traceHash: simulation.hash.digest() };
  });

const runs: SelfTestRun[] = [];
for (const one of JSON.parse(host.argv[2] ?? '[]')) runs.push(await simulate(one).catch(fail));
host.stdout.write(JSON.stringify(runs), () => host.exit(0));
